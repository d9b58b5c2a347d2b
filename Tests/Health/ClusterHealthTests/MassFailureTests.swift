import RaftCore
import TestSupport
import Testing

@testable import ClusterHealth

/// Targets that all probers lose are down. Probers that lose their own uplink cause no "down".
@Suite(.slow) struct MassFailureTests {
    private static let failures = [TargetProblem.silent, TargetProblem(.unreachable)]

    @Test(arguments: [1, 10, 18, 19, 20], [1, 2, 3, 5])
    func anyShareOfTheTargetsIsDownAsFastAsOne(count: Int, voters: Int) {
        for failure in MassFailureTests.failures {
            var cluster = ProbingCluster(voters: voters, targets: 20, failure: failure)
            cluster.dead = Set(1...count)
            // The worst case for one target: a majority's turns, the second probe, and its timeout.
            cluster.run(seconds: voters < 3 ? 9 : 7.25)
            #expect(cluster.targets(.down) == cluster.dead)
            cluster.run(seconds: 20)
            #expect(cluster.everDown == cluster.dead && cluster.targets(.up).count == 20 - count && !cluster.wasBlind)
        }
    }

    @Test(arguments: [false, true])
    func aNodeThatDiesWithAllTargetsDelaysNothing(wasLeader: Bool) {
        var cluster = ProbingCluster(targets: 20)
        (cluster.dead, cluster.stopped) = (Set(1...20), [2])
        if wasLeader { cluster.changeLeader() }
        cluster.run(seconds: 9)
        #expect(cluster.targets(.down) == cluster.dead)
    }

    @Test(arguments: 1...8, [false, true])
    func aNodeThatDiesJustAfterAllTargetsDelaysLittle(seconds: Int, wasLeader: Bool) {
        var cluster = ProbingCluster(targets: 20)
        cluster.dead = Set(1...20)
        cluster.run(seconds: Double(seconds))
        cluster.stopped = [2]
        if wasLeader { cluster.changeLeader() }
        cluster.run(seconds: 12)
        #expect(cluster.targets(.down) == cluster.dead && !cluster.wasBlind)
    }

    @Test(arguments: [5, 20], [1.0, 30])
    func uplinksMayReturnWhileTheGoodProberIsAway(targets: Int, seconds: Double) {
        var cluster = ProbingCluster(targets: targets)
        cluster.cutOff = [0, 1]
        cluster.run(seconds: 30)
        cluster.stopped = [2]
        for (cutOff, seconds) in [([0, 1], 10), ([], seconds), ([0, 1], seconds == 1 ? 30 : 0)] {
            cluster.cutOff = Set(cutOff)
            cluster.run(seconds: seconds)
        }
        #expect(cluster.everDown.isEmpty)
    }

    @Test func anOutageStaysDownThroughRestartsAndLeaderChanges() {
        var cluster = ProbingCluster(targets: 20)
        cluster.dead = Set(1...20)
        for prober in 0..<3 {
            cluster.run(seconds: 20)
            cluster.stopped = [prober]
            cluster.changeLeader()
            cluster.run(seconds: 20)
            cluster.start(prober)
        }
        #expect(cluster.targets(.down) == cluster.dead && !cluster.wasBlind)
    }

    /// Long and short losses follow each other, and the uplinks return one after the other.
    @Test(arguments: [(20, 0), (20, 12), (20, 19), (5, 0), (5, 3)], failures)
    func probersWithoutAnUplinkCauseNoFalseDown(targets: (all: Int, dead: Int), failure: TargetProblem) {
        for phase in 0..<5 {
            var cluster = ProbingCluster(targets: targets.all, failure: failure, phase: Double(phase))
            cluster.dead = Set((1...targets.all).prefix(targets.dead))
            cluster.run(seconds: 10)
            for (cutOff, seconds) in [([0, 1], 4.0), ([], 11), ([0, 1], 26), ([], 12), ([0], 8), ([0, 1], 20), ([1], 3), ([], 60)] {
                cluster.cutOff = Set(cutOff)
                cluster.run(seconds: seconds)
            }
            #expect(cluster.everDown == cluster.dead && cluster.targets(.up).count == targets.all - targets.dead, "phase \(phase)")
        }
    }

    @Test func aTargetThatOnlyAMinorityReachesIsDown() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        for (silence, down) in [(150, []), (160, ["t1"])] as [(UInt32, [String])] {
            for prober in 0...1 { cluster.report(prober, [cluster.lost("t1", .silent, silence: silence)]) }
            #expect(cluster.decide() == down)
        }
    }

    @Test(arguments: [(1.0, 1.0), (7, 5), (12, 60), (30, 60)], [0, 12, 19])
    func theOneGoodProberMayRestart(seconds: (before: Double, away: Double), dead: Int) {
        for wasLeader in [false, true] {
            var cluster = ProbingCluster(targets: 20)
            cluster.dead = Set((1...20).prefix(dead))
            cluster.run(seconds: 10)
            cluster.cutOff = [0, 1]
            cluster.run(seconds: seconds.before)
            cluster.stopped = [2]
            if wasLeader { cluster.changeLeader() }
            cluster.run(seconds: seconds.away)
            cluster.start(2)
            cluster.run(seconds: 20)
            #expect(cluster.everDown == cluster.dead)
        }
    }

    /// Seed 1715 of the simulator.
    @Test func theWaitForTheGoodProberIsForOneIsolation() {
        var cluster = ProbingCluster(targets: 20)
        cluster.cutOff = [0, 1]
        cluster.run(seconds: 20)
        cluster.stopped = [2]
        cluster.run(seconds: 10)
        cluster.cutOff = []
        cluster.run(seconds: 40)
        cluster.dead = Set(1...20)
        cluster.run(seconds: 20)
        #expect(cluster.targets(.down).count == 20)
    }

    @Test func theWaitForTheGoodProberEnds() {
        var cluster = ProbingCluster(targets: 20)
        cluster.cutOff = [0, 1]
        cluster.run(seconds: 30)
        cluster.stopped = [2]
        cluster.run(seconds: 130)
        #expect(cluster.targets(.unknown).count == 20)
        cluster.run(seconds: 2)
        #expect(cluster.targets(.down).count == 20)
    }

    @Test func targetsThatReturnOneByOneAreUpOneByOne() {
        var cluster = ProbingCluster(targets: 20)
        cluster.dead = Set(1...20)
        cluster.run(seconds: 20)
        for target in 1...20 {
            cluster.dead.remove(target)
            cluster.run(seconds: 9)
            #expect(cluster.targets(.down) == cluster.dead)
        }
        #expect(!cluster.wasBlind && cluster.leader.view.targetSet.rows.allSatisfy { $0.timesDown == 1 })
    }

    @Test func aLeaderThatKnowsOnlyFitReportsMarksNothingDown() {
        var cluster = ProbingCluster(targets: 20)
        cluster.ignoresProvisional = true
        cluster.cutOff = [0, 1, 2]
        cluster.run(seconds: 30)
        #expect(cluster.everDown.isEmpty && cluster.wasBlind)
    }

    @Test func probesWithoutAResultMakeOnlyTheirTargetsUnknown() {
        var cluster = ProbingCluster(targets: 20)
        (cluster.withoutResult, cluster.dead) = ([1, 2], [2, 3])
        cluster.run(seconds: 7.25)
        #expect(cluster.targets(.down) == [3])
        cluster.run(seconds: 15)
        #expect(cluster.targets(.unknown) == [1, 2])
        let revision = cluster.leader.view.targetSet.revision
        cluster.run(seconds: 15)
        #expect(cluster.leader.view.targetSet.revision == revision)
        cluster.withoutResult = []
        cluster.run(seconds: 9)
        #expect(cluster.targets(.down) == [2, 3] && cluster.targets(.up).count == 18)
    }
}
