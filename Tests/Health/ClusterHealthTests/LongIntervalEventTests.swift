import RaftCore
import Testing

@testable import ClusterHealth

/// Seed 75 of the simulator: at a long interval, a rack is found one target after the other.
@Suite struct LongIntervalEventTests {
    private func outages(_ cluster: ProbingCluster) -> [UInt32] {
        cluster.leader.view.targetSet.events.filter { $0.kind == .down }.map(\.count)
    }

    @Test(arguments: [10, 15, 60] as [UInt32], [TargetProblem.refused, .silent])
    func `a rack is one event, and a later death another`(seconds: UInt32, failure: TargetProblem) {
        var cluster = ProbingCluster(targets: 12, failure: failure) { $1.intervalMilliseconds = seconds * 1_000 }
        cluster.run(seconds: Double(seconds) * 2)
        cluster.dead = [1, 4, 7, 10]
        cluster.run(seconds: Double(seconds) * 2 + 30)
        #expect(outages(cluster) == [4])
        cluster.run(seconds: 60)
        cluster.dead.insert(2)
        cluster.run(seconds: Double(seconds) + 15)
        #expect(outages(cluster) == [4, 1])
    }
}
