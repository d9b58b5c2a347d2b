import RaftCore
import TestSupport
import Testing

@testable import ClusterHealth

/// What the loss of probers, or of their uplinks, does to targets.
@Suite(.slow) struct ProberToleranceTests {
    @Test(arguments: [(3, 1), (4, 1), (5, 1), (5, 2), (7, 2)])
    func `as many probers may stop as the leader says, and no more`(voters: Int, lacking: Int) throws {
        var cluster = ProbingCluster(voters: voters, targets: 6)
        #expect(cluster.leader.planner.tolerance == nil)
        (cluster.withoutResult, cluster.lacking) = ([1, 2], Set(0..<lacking))
        cluster.run(seconds: 30)
        let tolerance = try #require(cluster.leader.planner.tolerance)
        #expect(tolerance.dependent == (tolerance.probers == 0 ? 2 : 0))
        #expect(tolerance.indispensable == (tolerance.probers == 0 ? Array(cluster.leader.voters[lacking...]) : []))
        #expect(tolerance.lacking == (tolerance.probers == 0 ? Array(cluster.leader.voters[..<lacking]) : []))
        #expect(tolerance.examples.count == tolerance.dependent)
        for count in [tolerance.probers, tolerance.probers + 1] {
            cluster.stopped = Set((0..<voters).suffix(count))
            cluster.run(seconds: 30)
            #expect(cluster.targets(.unknown).isSuperset(of: [1, 2]) == (count > tolerance.probers), "\(count) have stopped")
        }
    }

    @Test(arguments: [1.0, 2, 4, 6, 10, 20]) func `a returning uplink waits for a slow target among quick ones`(outage: Double) {
        var cluster = ProbingCluster(
            targets: 6, phase: 5, adjust: { (_, target) in (target.probe, target.intervalMilliseconds) = (.http, 1_000) },
            response: { target, _ in (nil, target == 1 ? 4_500 : 1) })
        cluster.cutOff = [0, 1]
        cluster.run(seconds: outage)
        cluster.cutOff = []
        cluster.run(seconds: 30)
        #expect(cluster.everDown.isEmpty && cluster.targets(.up).count == 6)
    }

    /// Intervals and timeouts are in seconds. The outages reach from one probe to beyond the moment when a prober knows of its isolation.
    @Test(
        arguments: [(1.0, 0.5), (1, 3), (2, 2), (5, 1), (5, 5), (5, 9.5), (10, 9.5), (15, 4)],
        [TargetProblem.silent, TargetProblem(.unreachable)])
    func `a returning uplink takes no target down`(timing: (interval: Double, timeout: Double), failure: TargetProblem) {
        var settled = ProbingCluster(
            targets: 6, failure: failure, phase: 2 * timing.interval, moduleTimeout: .seconds(timing.timeout),
            adjust: { (_, target) in (target.module, target.intervalMilliseconds) = ("own", UInt32(timing.interval * 1_000)) })
        let cycle = timing.interval + timing.timeout
        for _ in 0..<2 {
            settled.run(seconds: timing.interval / 2)
            for eighths in 1...14 {
                var cluster = settled
                cluster.cutOff = [0, 1]
                cluster.run(seconds: cycle * Double(eighths) / 8)
                cluster.cutOff = []
                cluster.run(seconds: 3 * cycle)
                #expect(cluster.everDown.isEmpty && cluster.targets(.up).count == 6, "\(eighths) eighths of a cycle")
            }
        }
    }
}
