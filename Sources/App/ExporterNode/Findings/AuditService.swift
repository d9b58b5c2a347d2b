import ClusterHealth
import Findings
import Lifecycle
import MaintenanceCalendar
import NodeReplica
import ProbeKinds
import ProbeRuntime
import RaftCore
import TargetAudits
import TargetProbes
import ViewDocuments

/// Detects the findings about the active targets, from whichever source. That takes a pass over all of them.
struct AuditService: Service {
    let driver: NodeDriver
    let modules: ActiveModules
    let windows: ActiveWindows
    let watcher: TargetWatcher
    let thresholds: ThresholdCheck
    let findings: FindingBoard

    /// A finding is reported at the second look, because a list and a file that change together arrive one after the other.
    private static let interval: Duration = .seconds(2)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var inputs: ([Target], [Int], [String], Bool?) = ([], [], [], nil)
            var found: [Finding?] = []
            while !Task.isCancelled {
                let (snapshot, former): (ReplicaSnapshot, [Finding?]) = (driver.snapshot, found)
                if case let view = snapshot.view, snapshot.caughtUp {
                    let now: ([Target], [Int], [String], Bool?) = (
                        view.roster.targets, [modules.readings, windows.readings], view.membership?.voterNames ?? [],
                        view.roster.list?.isByHand
                    )
                    // Arrays that share their storage compare in constant time.
                    if now != inputs { found = audit(view) }
                    inputs = now
                    let unknown: [Finding?] = Self.unknownTargets(view, measurements: watcher.measurements)
                    findings.report(found.filter { new in former.contains { $0?.kind == new?.kind } } + unknown, from: "targets")
                }
                do { try await Task.sleep(for: Self.interval) } catch { return }
            }
        }
    }

    private func audit(_ view: ClusterHealthView) -> [Finding?] {
        let targets: [Target] = view.roster.targets
        let audit: TargetAudit = TargetAudit(targets: targets, modules: modules.current, thresholds: thresholds)
        return audit.findings(unread: view.roster.list?.isByHand == true ? view.roster.listedTargets : []) + [
            TargetAudit.brokenDependencies(among: targets),
            Finding(.windowIgnored, lines: windows.content?.unmatched(among: targets) ?? [], names: [findings.member]),
            Finding(.advice, lines: targets.strangeProbers(besides: view.membership?.voterNames ?? [])),
        ]
    }

    /// One finding for each cause. Too few probers have alerts of their own.
    static func unknownTargets(_ view: ClusterHealthView, measurements: ProbeMeasurements?) -> [Finding?] {
        let roster: Roster = view.roster
        guard let time = view.clusterTime, !roster.isBlind, case let overview = RosterOverview(roster, at: time),
            overview.count(.unknown) > 0, let measurements
        else { return [] }
        let withoutProbers: Set<Int> = Set(view.proberLosses.flatMap(\.positions))
        var found: [UnknownCause: Finding] = [:]
        for (position, row) in roster.rows.enumerated()
        where overview.states[position] == .unknown && !row.isMissing && !withoutProbers.contains(position) {
            guard let result = measurements.result(of: row.id), let timing = measurements.timing(of: row.id) else { continue }
            let haveAllProbed: Bool = .milliseconds(time.millisecondsSince(row.since)) > timing.interval * 2 + timing.timeout
            guard let cause = result.obstacle.map(UnknownCause.init) ?? (haveAllProbed ? .votes : nil) else { continue }
            var finding: Finding =
                found[cause] ?? Finding(.targetsUnknown, of: cause.rawValue, count: 0, cause: result.obstacle?.description)
            finding.count += 1
            if finding.names.count < 3 { finding.names.append(roster.targets[position].name) }
            found[cause] = finding
        }
        return UnknownCause.allCases.map { found[$0] }
    }
}

extension UnknownCause {
    fileprivate init(_ obstacle: ProbeObstacle) {
        switch obstacle {
        case .overloaded, .shortage: self = .overload
        case .resolver: self = .resolver
        case .icmpNotPermitted: self = .ping
        case .noCertificateAuthorities: self = .certificates
        case .module: self = .module
        case .token: self = .token
        case .stopped, .other: self = .other
        }
    }
}
