import RaftCore
import Testing

@testable import ClusterHealth
@testable import ProbeScheduling

/// Real probers and a leader's planner at the default interval.
@Suite struct WarningTests {
    private let failure = TargetProblem(status: 500)

    @Test func `a slow target is flagged within two minutes, and outlasts restarts and an outage`() {
        var cluster = ProbingCluster(targets: 4)
        cluster.response = { target, _ in (nil, target == 1 ? 3_000 : 1) }
        cluster.run(seconds: 120)
        #expect(cluster.warnings == [1: .slow] && cluster.targets(.up).count == 4)
        for prober in 0..<3 { cluster.start(prober) }
        cluster.changeLeader()
        cluster.dead = [1]
        cluster.run(seconds: 60)
        #expect(cluster.targets(.down) == [1])
        cluster.dead = []
        cluster.run(seconds: 120)
        #expect(cluster.warnings == [1: .slow] && cluster.warningRounds == 1)
        cluster.response = { _, _ in (nil, 1) }
        cluster.run(seconds: 75)
        #expect(cluster.warnings == [:])
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `a quarter of failures is flagged within five minutes, and stays so`(seed: UInt64) {
        var (cluster, lots) = (ProbingCluster(targets: 3), SeededLots(seed: seed))
        cluster.response = { [failure] target, _ in (target == 2 && lots.draw(250) ? failure : nil, 1) }
        cluster.run(seconds: 300)
        #expect(cluster.warnings == [2: .unreliable])
        cluster.run(seconds: 600)
        #expect(cluster.warningRounds == 1)
        cluster.response = { _, _ in (nil, 1) }
        cluster.run(seconds: 310)
        #expect(cluster.warnings == [:])
    }

    /// Seed 1795 of the simulator. `x` is a failure, and `e` one that the prober's isolation excuses.
    @Test(arguments: [("xxexx.xxx", false), ("e.xxx.xxx", false), ("xxe.xx.exx", true)])
    func `an excused failure neither splits a run nor is one`(probes: String, raises: Bool) {
        var quality = TargetQuality()
        let now = MonotonicInstant(nanoseconds: 0)
        for probe in probes {
            let facts = ProbeFacts(duration: .milliseconds(1))
            quality.record(facts, isSuccess: probe == ".", isRegular: true, isExcused: probe == "e", isLost: false, at: now)
        }
        #expect(quality.opinion(stage: nil, at: now).raises.contains(.unreliable) == raises)
    }

    @Test func `a warning ends after ten minutes down`() {
        var cluster = ProbingCluster(targets: 4)
        cluster.response = { target, _ in (nil, target == 1 ? 3_000 : 1) }
        cluster.run(seconds: 60)
        cluster.dead = [1]
        cluster.run(seconds: 590)
        #expect(cluster.warnings == [1: .slow])
        cluster.run(seconds: 30)
        #expect(cluster.warnings == [:])
    }

    @Test func `two restarts of a target, and what a minority sees, raise nothing`() {
        var cluster = ProbingCluster(targets: 4, failure: .refused)
        var lots = SeededLots(seed: 1)
        cluster.response = { [failure] target, prober in prober == 0 && target == 2 ? (lots.draw(200) ? failure : nil, 3_000) : (nil, 1) }
        for dead in [[1], [], [1], []] as [Set<Int>] {
            cluster.dead = dead
            cluster.run(seconds: 50)
        }
        #expect(cluster.everDown == [1] && cluster.warningRounds == 0)
    }

    @Test func `uplinks that come and go make no target unreliable`() {
        var cluster = ProbingCluster(targets: 12)
        for _ in 0..<5 {
            for cutOff in [[0, 1], []] as [Set<Int>] {
                cluster.cutOff = cutOff
                cluster.run(seconds: 20)
                #expect(cluster.warnings == [:])
            }
        }
    }

    @Test func `a target that one prober has lost for five minutes is partial, also while that one restarts`() {
        var cluster = ProbingCluster(targets: 4)
        cluster.response = { target, prober in target == 3 && prober == 2 ? (.silent, 1_250) : (nil, 1) }
        cluster.run(seconds: 295)
        #expect(cluster.warnings == [:])
        cluster.run(seconds: 20)
        cluster.stopped = [2]
        cluster.run(seconds: 90)
        cluster.start(2)
        cluster.run(seconds: 60)
        #expect(cluster.warnings == [3: .partial])
        cluster.response = { _, _ in (nil, 1) }
        cluster.run(seconds: 15)
        #expect(cluster.warnings == [:])
    }

    @Test func `a new target about which its two probers disagree is partial, until they agree`() {
        var cluster = ProbingCluster(
            voters: 2, targets: 4, response: { target, prober in target == 3 && prober == 1 ? (.silent, 1_250) : (nil, 1) })
        cluster.run(seconds: 280)
        #expect(cluster.warnings == [:] && cluster.targets(.unknown) == [3])
        cluster.run(seconds: 30)
        #expect(cluster.warnings == [3: .partial] && cluster.targets(.unknown) == [3])
        cluster.response = { _, _ in (nil, 1) }
        cluster.run(seconds: 75)
        #expect(cluster.warnings == [:] && cluster.targets(.up).count == 4 && cluster.everDown.isEmpty)
    }

    @Test(arguments: [3, 30]) func `an isolated prober is named within 30 s, and makes no target partial`(targets: Int) {
        var cluster = ProbingCluster(targets: targets)
        cluster.cutOff = [2]
        cluster.run(seconds: 30)
        #expect(cluster.leader.view.targetSet.warnings.probers[cluster.leader.voters[2]] == .isolated)
        cluster.run(seconds: 330)
        cluster.cutOff = []
        cluster.run(seconds: 30)
        #expect(cluster.leader.view.targetSet.warnings == ClusterWarnings() && cluster.warningRounds == 2)
    }

    @Test func `a prober that stops reporting is named within 30 s`() {
        var cluster = ProbingCluster(targets: 3)
        cluster.stopped = [1]
        cluster.run(seconds: 30)
        #expect(cluster.leader.view.targetSet.warnings.probers[cluster.leader.voters[1]] == .notReady)
        cluster.start(1)
        cluster.run(seconds: 30)
        #expect(cluster.leader.view.targetSet.warnings == ClusterWarnings())
    }

    @Test func `no prober is named when all targets are dead`() {
        var cluster = ProbingCluster(targets: 20)
        for dead in [Set(1...20), []] {
            cluster.dead = dead
            cluster.run(seconds: 60)
        }
        #expect(cluster.warningRounds == 0)
    }

    @Test func `a lasting overload is reported, and one pause is not`() {
        var world = ProbedWorld(count: 4)
        world.run(seconds: 10)
        for (pause, isOverloaded) in [false, false, true].enumerated() {
            world.freeze(seconds: 6)
            world.run(seconds: 1)
            #expect(world.report.isOverloaded == isOverloaded, "pause \(pause)")
        }
        world.run(seconds: 21)
        #expect(!world.report.isOverloaded)
    }

    @Test func `maintenance hides a warning`() throws {
        var cluster = ProbingCluster(targets: 3)
        cluster.response = { _, _ in (nil, 3_000) }
        cluster.run(seconds: 60)
        try cluster.leader.change(.maintain(["t1"], Membership.Maintenance(endMilliseconds: 1_000_000, reason: "disk")))
        let overview = TargetSetOverview(cluster.leader.view.targetSet, at: ClusterTime(milliseconds: 80_000))
        #expect(overview.warnings == [[], .slow, .slow])
    }

    @Test func `visits make a target neither slow nor unreliable`() {
        var (quality, facts, now) = (TargetQuality(), ProbeFacts(duration: .seconds(9)), MonotonicInstant(nanoseconds: 0))
        (facts.isTrial, facts.needsFallback) = (true, true)
        for turn in 0..<60 {
            now = now + .seconds(60)
            quality.record(facts, isSuccess: turn % 2 == 0, isRegular: true, isExcused: false, isLost: false, at: now)
        }
        #expect(quality.opinion(stage: nil, at: now).raises == .fallback)
    }
}

extension ProbingCluster {
    fileprivate var warnings: [Int: TargetWarnings] {
        Dictionary(uniqueKeysWithValues: leader.view.targetSet.warnings.targets.map { (Int($0.target.rawValue), $0.kinds) })
    }
}
