import ClusterHealth
import Logging
import MaintenanceCalendar
import NodeReplica
import RaftCore
import ServiceLifecycle
import WireFormat

/// Keeps the next occurrences of the recurring windows in the replicated schedule. The leader begins and ends them from there.
///
/// It also runs without a file, to withdraw the windows when no member has one any more.
struct WindowService: Service {
    let file: ActiveWindows
    let driver: NodeDriver
    let logger: Logger

    /// The occurrences of one reading of the file, for as long as none of them has ended.
    private struct Occurrences {
        let plans: [MaintenancePlan]
        let reading: Int
        let period: Range<WallTime>
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var (known, refusal): (Occurrences?, String?) = (nil, nil)
            while !Task.isCancelled {
                let (snapshot, now): (ReplicaSnapshot, WallTime) = (driver.snapshot, SystemClock.wall())
                if snapshot.caughtUp,
                    Self.speaks(snapshot.status.id, leader: snapshot.status.leader, snapshot.view, hasFile: file.content != nil)
                {
                    if known?.reading != file.readings || known?.period.contains(now) != true { known = occurrences(at: now) }
                    let latest: String? = await send(known?.plans ?? [], to: snapshot.view.roster.schedule, at: now)
                    if let latest, latest != refusal { logger.error("the maintenance windows do not take effect: \(latest)") }
                    refusal = latest
                }
                do { try await Task.sleep(for: .seconds(1)) } catch { return }
            }
        }
    }

    /// Whether a node's file counts. That is the leader's, or else that of the first member that is up and has one.
    static func speaks(_ node: NodeID, leader: NodeID?, _ view: ClusterHealthView, hasFile: Bool) -> Bool {
        guard let leader else { return false }
        let holders: [(id: NodeID, value: MemberRow)] = view.rows.filter { $0.value.sample?.windowsDigest != nil }
        if node == leader { return hasFile || holders.isEmpty }
        return hasFile && !holders.contains { $0.id == leader } && holders.first { $0.value.isUp == true }?.id == node
    }

    private func occurrences(at now: WallTime) -> Occurrences {
        let reading: Int = file.readings
        let plans: [MaintenancePlan] = file.content?.windows.flatMap { $0.plans(at: now) } ?? []
        // The horizon moves, too.
        let end: WallTime = plans.map(\.end).reduce(WallTime(milliseconds: now.milliseconds + 86_400_000), min)
        return Occurrences(plans: plans, reading: reading, period: now..<max(now, end))
    }

    /// - Returns: why the cluster refuses them.
    private func send(_ plans: [MaintenancePlan], to schedule: MaintenanceSchedule, at now: WallTime) async -> String? {
        guard schedule.replacingWindows(by: plans, at: now) != schedule,
            case .refused(let reason) = await driver.request(.changeRoster(.windows(plans)), within: .seconds(5))
        else { return nil }
        return reason
    }
}
