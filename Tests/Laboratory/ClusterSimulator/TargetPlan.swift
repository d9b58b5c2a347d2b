import ClusterHealth
import RaftCore

/// The targets of a run, and the faults that meet them.
///
/// Drawn by itself, so that the rest of the run's plan is the same with and without servers.
struct TargetPlan: Sendable {
    /// 0 when the cluster watches nothing.
    let count: Int
    let racks: Int
    /// The machines have files that list the servers. Otherwise an operator applies the lists.
    let hasFiles: Bool
    /// Whether the nodes run with `--watch.protect`.
    private(set) var protectsFiles: Bool = false
    let timing: TargetSetTiming
    let faults: [RunPlan.FaultPlan]
    /// How each server is probed; empty when all are plain TCP targets.
    private(set) var kinds: [Kind] = []
    private(set) var probers: ProberChoice = .all
    /// Whether the lists give servers the label `quorum_alert_for`.
    private(set) var hasOwnHolds: Bool = false
    /// The timeout of the module `slow`, which is twice as long in the module file of one machine.
    private var slowTimeout = Duration.zero
    private var oddMachine = -1

    /// Whom the lists name as probers.
    enum ProberChoice: Sendable {
        case all
        /// Sets of any size.
        case drawn
        /// A third of the servers is public, a third private to two machines, and a third to another one.
        case sites
    }

    struct Kind: Sendable {
        var module = ""
        var intervalMilliseconds: UInt32 = 0
        var timeoutMilliseconds: UInt32 = 0
    }

    var isOn: Bool { count > 0 }
    /// Between two probes of a server from one prober, in nanoseconds.
    var interval: Int64 { timing.interval.wholeNanoseconds }

    /// So low that the faults of one run reach them.
    var thresholds: WarningThresholds {
        var thresholds: WarningThresholds = WarningThresholds()
        (thresholds.slowAbove, thresholds.partialAfter) = (timing.connectTimeout / 8, timing.interval * 4)
        return thresholds
    }

    /// The kinds that come and go.
    private static let passing: [FaultKind] = [
        .serverDead, .rackDead, .halfDeafProber, .answersLost, .answersLate, .listChanged, .listApplied, .oldList, .deafProber,
        .serversAside,
        .sourcePolled, .noResults, .maintenancePlanned,
    ]

    init(_ plan: RunPlan) throws {
        var random = RandomSource(seed: plan.seed &* 0x2545_F491 &+ 0x7A26E7)
        // A list would not fit into entries that are hardly larger than a round.
        let isScheduled = plan.scenario?.needsTargets == true
        let isOn = (random.number(below: 2) == 0 || isScheduled) && !plan.isCalm && !plan.hasSmallBytes
        let hasSites: Bool = plan.scenario == .privateNetworks
        count = isOn ? random.element(of: hasSites ? [9, 12] : [3, 4, 5, 6, 8, 8, 12, 20]) : 0
        probers = hasSites ? .sites : isOn && plan.scenario == nil && plan.seed % 5 < 2 ? .drawn : .all
        hasOwnHolds = plan.seed % 7 < 4
        // A rack that dies needs two targets beside the one that some probers cannot reach.
        let killsRack = plan.scenario?.killsRack == true
        racks = 1 + Int(random.number(below: UInt64(max(1, count / (killsRack ? 3 : 2)))))
        hasFiles = random.number(below: 3) > 0 || plan.scenario == .lostList
        protectsFiles = plan.scenario == nil && plan.seed % 11 < 6
        // As much faster than in production as the heartbeats, as far as that is allowed.
        let interval = max(TargetSetTiming.range.lowerBound.wholeNanoseconds, plan.timing.heartbeat * 25)
        timing = try TargetSetTiming(interval: .nanoseconds(interval), second: .nanoseconds(plan.timing.heartbeat * 10))
        faults = TargetPlan.passing.compactMap { kind in
            // Maintenance hides no other fault, so every run with targets can have it.
            guard random.number(below: 2) == 0 || kind == .serversAside, isOn else { return nil }
            return RunPlan.FaultPlan(
                kind: kind, meanInterval: random.logarithmic(from: interval / 2, to: interval * 8),
                meanDuration: random.logarithmic(from: interval / 4, to: interval * 8))
        }
        guard random.number(below: 2) == 0 || isScheduled else { return }
        let milliseconds = UInt32(interval / RunPlan.millisecond)
        let choice = [
            Kind(), Kind(module: "slow"), Kind(module: "slow"), Kind(module: "default"), Kind(timeoutMilliseconds: milliseconds / 2),
            Kind(module: "slow", timeoutMilliseconds: milliseconds), Kind(intervalMilliseconds: milliseconds * 2),
            Kind(intervalMilliseconds: milliseconds * 4),
        ]
        // Most real lists have one common kind and a few others.
        let (common, other) = (random.element(of: choice), random.element(of: choice))
        kinds = (0..<count).map { _ in random.element(of: [common, common, common, common, common, common, other, Kind()]) }
        slowTimeout = timing.interval * random.element(of: [1, 3, 8, 8])
        oddMachine = Int(random.number(below: 16))
        guard killsRack else { return }
        // Targets wait only for those with the same timing.
        let kind = plan.scenario == .slowRack ? choice[choice.count - 1] : random.element(of: Array(choice.dropLast()))
        for server in 0..<count where rack(of: server) == 0 { kinds[server] = kind }
        oddMachine = -1
    }

    func rack(of server: Int) -> Int { server * racks / count }

    /// What a machine's module file says; nil for a module without a timeout.
    func timeout(of module: String, on slot: Int) -> Duration? { module == "slow" ? slowTimeout * (slot == oddMachine ? 2 : 1) : nil }

    func timing(of target: Target, on slot: Int) -> TargetTiming {
        TargetTiming(of: target, moduleTimeout: timeout(of: target.module, on: slot), defaults: timing)
    }
}
