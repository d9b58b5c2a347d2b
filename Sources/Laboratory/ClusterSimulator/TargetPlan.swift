import ClusterHealth
import RaftCore

/// The watched servers of a run, and the faults that meet them.
///
/// Drawn by itself, so that the rest of the run's plan is the same with and without servers.
struct TargetPlan: Sendable {
    /// 0 when the cluster watches nothing.
    let count: Int
    let racks: Int
    /// The machines have files that list the servers. Otherwise an operator applies the lists.
    let hasFiles: Bool
    let timing: RosterTiming
    let faults: [RunPlan.FaultPlan]

    var isOn: Bool { count > 0 }
    /// Between two probes of a server from one place, in nanoseconds.
    var interval: Int64 { timing.interval.wholeNanoseconds }

    /// The kinds that come and go.
    private static let passing: [FaultKind] = [
        .serverDead, .rackDead, .halfDeafPlace, .answersLost, .answersLate, .listChanged, .listApplied, .oldList, .deafPlace, .serversAside,
        .sourcePolled,
    ]

    init(_ plan: RunPlan) throws {
        var random = RandomSource(seed: plan.seed &* 0x2545_F491 &+ 0x7A26E7)
        // A list would not fit into entries that are hardly larger than a round.
        let isOn = random.number(below: 2) == 0 && !plan.isCalm && !plan.hasSmallBytes
        count = isOn ? random.element(of: [3, 4, 5, 6, 8, 8, 12, 20]) : 0
        racks = 1 + Int(random.number(below: UInt64(max(1, count / 2))))
        hasFiles = random.number(below: 3) > 0
        // As much faster than in production as the heartbeats, as far as that is allowed.
        let interval = max(RosterTiming.range.lowerBound.wholeNanoseconds, plan.timing.heartbeat * 25)
        timing = try RosterTiming(interval: .nanoseconds(interval))
        faults = TargetPlan.passing.compactMap { kind in
            guard random.number(below: 2) == 0, isOn else { return nil }
            return RunPlan.FaultPlan(
                kind: kind, meanInterval: random.logarithmic(from: interval / 2, to: interval * 8),
                meanDuration: random.logarithmic(from: interval / 4, to: interval * 8))
        }
    }
}
