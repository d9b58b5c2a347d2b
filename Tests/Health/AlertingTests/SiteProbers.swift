import ClusterHealth
import ProbeScheduling
import RaftCore

/// Production's three probers of a `Site`, and the leader's planner that makes verdicts of their reports.
struct SiteProbers {
    private var probers: [Prober] = (0..<3).map { _ in Prober(timing: .standard, startedAt: MonotonicInstant(nanoseconds: 0)) }
    var planner: TargetVerdictPlanner = TargetVerdictPlanner(leadingSince: MonotonicInstant(nanoseconds: 0))
    /// The probes that will time out.
    private var unanswered: [(prober: Int, target: TargetID, at: MonotonicInstant)] = []
    private var order: Order = Order()

    private struct Order: Equatable {
        var ids: [TargetID] = []
        var targets: [Target] = []
        var maintained: [TargetID] = []
    }

    /// Follows the view, sends the probes that are due, and reports to the planner.
    mutating func probe(_ site: Site, as view: ClusterHealthView, holds: PageHolds, at now: MonotonicInstant, wall: WallTime) {
        follow(view, at: now, wall: wall)
        let requests = ExtraProbes(of: view, holds: holds)
        for turn in probers.indices { probers[turn].ask(requests, at: now) }
        for probe in unanswered where probe.at <= now { probers[probe.prober].ended(probe.target, .silent, at: now) }
        unanswered.removeAll { $0.at <= now }
        for turn in probers.indices {
            for id in probers[turn].takeDue(at: now, wall: wall) {
                guard let target = order.ids.firstIndex(of: id).map({ order.targets[$0] }) else { continue }
                let problem: TargetProblem? = site.problem(of: site.host(of: target))
                if problem == .silent {
                    unanswered.append((turn, id, now + TargetTiming(of: target, defaults: .standard).timeout))
                } else {
                    probers[turn].ended(id, problem, at: now)
                }
            }
            planner.received(probers[turn].report(observer: NodeID(UInt64(turn + 1)), at: now), at: now)
        }
    }

    private mutating func follow(_ view: ClusterHealthView, at now: MonotonicInstant, wall: WallTime) {
        let targetSet: TargetSet = view.targetSet
        let new = Order(
            ids: targetSet.rows.map(\.id), targets: targetSet.targets,
            maintained: view.clusterTime.map(targetSet.targetsInMaintenance) ?? [])
        guard new != order else { return }
        order = new
        for turn in probers.indices {
            probers[turn].watch(
                new.ids, timings: new.targets.map { TargetTiming(of: $0, defaults: .standard) },
                settings: ProberTiming(.standard, for: new.targets) { _ in nil }, maintained: new.maintained,
                knownThrough: targetSet.lastID,
                turn: turn, of: probers.count, at: now, wall: wall)
        }
    }
}
