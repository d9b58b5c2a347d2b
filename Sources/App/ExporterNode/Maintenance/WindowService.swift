import ClusterHealth
import Findings
import Lifecycle
import MaintenanceCalendar
import NodeReplica
import RaftCore
import WireFormat

/// Keeps the next occurrences of the recurring windows in the replicated schedule. The leader begins and ends them from there.
///
/// The service also runs without a maintenance file, to withdraw the windows once no member has such a file.
struct WindowService: Service {
    let file: ActiveWindows
    let driver: NodeDriver
    let findings: FindingBoard

    /// The windows' next occurrences, computed from one read of the file and one set of targets. They are reused until one of them
    /// ends, for at most a day.
    private struct Occurrences {
        let plans: [MaintenancePlan]
        let inputs: Inputs
        let period: Range<WallTime>
    }

    /// The targets count, because their keys are masked in a window's reason.
    private struct Inputs: Equatable {
        let reading: Int
        let lastTarget: TargetID
        let list: ListDigest?
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var known: Occurrences?
            await repeatUntilCancelled(pause: .seconds(1)) {
                let snapshot: ReplicaSnapshot = driver.snapshot
                let now: WallTime = driver.wall
                var refusal: String?
                if isAsked(snapshot) {
                    let targetSet: TargetSet = snapshot.view.targetSet
                    let inputs: Inputs = Inputs(reading: file.readings, lastTarget: targetSet.lastID, list: targetSet.list?.digest)
                    if known?.inputs != inputs || known?.period.contains(now) != true { known = occurrences(inputs, targetSet, at: now) }
                    refusal = await send(known?.plans ?? [], to: targetSet.schedule, at: now)
                }
                let lines: [String] = refusal.map { ["the maintenance windows do not take effect: \($0)"] } ?? []
                findings.report([Finding(.windowIgnored, lines: lines, names: [findings.member])], from: "windows")
            }
        }
    }

    /// Whether this node should send its maintenance windows to the leader. The leader accepts windows from only one node, the view's
    /// `windowsOwner`. If that node has no maintenance file, it would withdraw all windows, so it waits until no member has such a file.
    private func isAsked(_ snapshot: ReplicaSnapshot) -> Bool {
        snapshot.caughtUp && snapshot.status.leader.flatMap(snapshot.view.windowsOwner) == snapshot.status.id
            && (file.content != nil || snapshot.view.windowHolders.isEmpty)
    }

    private func occurrences(_ inputs: Inputs, _ targetSet: TargetSet, at now: WallTime) -> Occurrences {
        let plans: [MaintenancePlan] = (file.content?.windows ?? []).flatMap { window in
            window.plans(at: now, reason: targetSet.masking(reasonOfWindow: window.reason))
        }
        // Recompute after a day at the latest, because the planning horizon moves even if no occurrence ends.
        let end: WallTime = plans.map(\.end).reduce(WallTime(milliseconds: now.milliseconds + 86_400_000), min)
        return Occurrences(plans: plans, inputs: inputs, period: now..<max(now, end))
    }

    /// Asks the leader to replace the schedule's recurring windows by `plans`, unless that would change nothing.
    ///
    /// - Returns: why the cluster refuses the plans, or nil if it does not.
    private func send(_ plans: [MaintenancePlan], to schedule: MaintenanceSchedule, at now: WallTime) async -> String? {
        guard schedule.replacingWindows(by: plans, at: now) != schedule,
            case .refused(let reason, _) = await driver.request(.changeTargetSet(.windows(plans)), within: .seconds(5))
        else { return nil }
        return reason
    }
}
