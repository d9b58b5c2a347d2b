import ClusterHealth
import CommandParsing
import ProbeScheduling
import RaftCore

/// Counts false warnings: three real probers and a leader's planner, in virtual time.
struct BenchWarningsCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "bench-warnings", abstract: "Simulates targets that fail now and then. Exits with 1 if any gets a warning.")

    @Option(help: "Targets, 1 to 20,000.") var targets: Int = 10_000
    @Option(help: "Simulated hours, 1 to 1,000.") var hours: Int = 24
    @Option(help: "Failed probes in a thousand, 0 to 1,000.") var failures: Int = 5

    func validate() throws {
        try require("--targets", targets, in: 1...TargetList.maximumTargets)
        try require("--hours", hours, in: 1...1_000)
        try require("--failures", failures, in: 0...1_000)
    }

    func run() throws {
        var cluster: VirtualCluster = VirtualCluster(targets: targets)
        var flagged: Set<TargetID> = []
        for _ in 0..<hours * 3_600 * 2 / 5 {
            cluster.advance(by: .milliseconds(2_500), failuresInAThousand: UInt64(failures))
            flagged.formUnion(cluster.view.targetSet.warnings.targets.map(\.target))
        }
        print("\(cluster.probes) probes, \(cluster.failed) failed; \(flagged.count) of \(targets) targets had a warning")
        if !flagged.isEmpty { throw ExitCode.failure }
    }
}

private struct VirtualCluster {
    private(set) var view: ClusterHealthView = ClusterHealthView()
    private(set) var (probes, failed): (Int, Int) = (0, 0)
    private let voters: [NodeID] = [NodeID(1), NodeID(2), NodeID(3)]
    private var now: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    private var probers: [Prober] = []
    private var planner: TargetVerdictPlanner
    private var random: RandomSource = RandomSource(seed: 1)

    init(targets: Int) {
        planner = TargetVerdictPlanner(leadingSince: now)
        let members: [Membership.Member] = voters.map { Membership.Member(id: $0, name: "\($0)", role: .voter, address: "", webURL: "") }
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        var change: TargetSetChange = TargetSetChange()
        change.added = (0..<targets).map { Target(name: "t\($0)", address: "t\($0):80") }
        apply(TargetSetRound(change: change))
        for turn in voters.indices {
            var prober: Prober = Prober(timing: .standard, startedAt: now)
            prober.watch(
                view.targetSet.rows.map(\.id), knownThrough: view.targetSet.lastID, turn: turn, of: voters.count, at: now, wall: wall)
            probers.append(prober)
        }
    }

    private var wall: WallTime { WallTime(milliseconds: now.nanoseconds / 1_000_000) }
    private var time: ClusterTime { ClusterTime(milliseconds: UInt64(wall.milliseconds)) }

    /// Probes in 25 steps, and then reports and plans.
    mutating func advance(by duration: Duration, failuresInAThousand: UInt64) {
        for _ in 0..<25 {
            now = now + duration / 25
            for number in probers.indices {
                while probers[number].nextDue <= now {
                    for target in probers[number].takeDue(at: now, wall: wall) {
                        let fails: Bool = random.next() % 1_000 < failuresInAThousand
                        (probes, failed) = (probes + 1, failed + (fails ? 1 : 0))
                        probers[number].ended(target, fails ? TargetProblem(status: 500) : nil, at: now)
                    }
                }
            }
        }
        for (prober, voter) in zip(probers, voters) { planner.received(prober.report(observer: voter, at: now), at: now) }
        if let part = planner.plan(view, time: time, at: now) { apply(part) }
    }

    private mutating func apply(_ part: TargetSetRound) {
        var round: HealthRound = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = part
        _ = view.apply(round)
    }
}
