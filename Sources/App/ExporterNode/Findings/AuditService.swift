import ClusterHealth
import Findings
import Lifecycle
import MaintenanceCalendar
import NodeReplica
import ProbeKinds
import RaftCore
import TargetAudits
import TargetProbes
import ViewDocuments

/// Checks all active targets for problems, whether they come from a list or from Prometheus, and reports those problems as findings.
struct AuditService: Service {
    let driver: NodeDriver
    let modules: ActiveModules
    let windows: ActiveWindows
    let watcher: TargetWatcher
    let thresholds: ThresholdCheck
    let findings: FindingBoard

    /// The interval between two checks. A finding of `audit` is reported only if the previous check had one of the same kind. When a user
    /// changes the target list together with a file such as the module file, the changes arrive one after the other, and may not match for
    /// a moment.
    private static let interval: Duration = .seconds(2)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var inputs: ([Target], [Int], [String], Bool?, [MaintenancePlan]) = ([], [], [], nil, [])
            var found: [Finding?] = []
            await repeatUntilCancelled(pause: Self.interval) {
                let snapshot: ReplicaSnapshot = driver.snapshot
                let former: [Finding?] = found
                if case let view = snapshot.view, snapshot.caughtUp {
                    let now: ([Target], [Int], [String], Bool?, [MaintenancePlan]) = (
                        view.targetSet.targets, [modules.readings, windows.readings], view.membership?.voterNames ?? [],
                        view.targetSet.list?.isByHand, view.targetSet.schedule.plans
                    )
                    // This comparison is usually cheap, because arrays that share their storage compare in constant time.
                    if now != inputs { found = audit(view) }
                    inputs = now
                    let unknown: [Finding?] = TargetAudit.unknownTargets(view, measurements: watcher.measurements)
                    findings.report(found.filter { new in former.contains { $0?.kind == new?.kind } } + unknown, from: "targets")
                    findings.report(TargetAudit.refusedLogins(view.targetSet, measurements: watcher.measurements), from: "logins")
                }
            }
        }
    }

    private func audit(_ view: ClusterHealthView) -> [Finding?] {
        let targets: [Target] = view.targetSet.targets
        let audit: TargetAudit = TargetAudit(targets: targets, modules: modules.current, thresholds: thresholds)
        return audit.findings(unread: view.targetSet.list?.isByHand == true ? view.targetSet.listedTargets : []) + [
            TargetAudit.brokenDependencies(among: targets),
            TargetAudit.publishedSecrets(among: view.targetSet.listedTargets),
            TargetAudit.strandedPlans(in: view.targetSet),
            Finding(.windowIgnored, lines: windows.content?.unmatched(among: targets) ?? [], names: [findings.member]),
            Finding(.advice, lines: targets.strangeProbers(besides: view.membership?.voterNames ?? [])),
        ]
    }
}
