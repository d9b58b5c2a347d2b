import RaftCore
import Testing

@testable import ClusterHealth

/// Seed 75 of the simulator: at a long interval, a rack is found one target after the other.
@Suite struct LongIntervalEventTests {
    private func outages(_ cluster: ProbingCluster) -> [UInt32] {
        cluster.leader.view.roster.events.filter { $0.kind == .down }.map(\.count)
    }

    @Test(arguments: [10, 15, 60] as [UInt32], [TargetProblem.refused, .silent])
    func `a rack is one event, and a later death another`(seconds: UInt32, failure: TargetProblem) {
        var cluster = ProbingCluster(targets: 12, failure: failure) { $1.intervalMilliseconds = seconds * 1_000 }
        cluster.run(seconds: Double(seconds) * 2)
        cluster.dead = [1, 4, 7, 10]
        cluster.run(seconds: Double(seconds) * 2 + 30)
        #expect(outages(cluster) == [4])
        cluster.dead.insert(2)
        cluster.run(seconds: Double(seconds) + 15)
        #expect(outages(cluster) == [4, 1])
    }

    /// Seed 1870 of the simulator.
    @Test func `a target that has responded since another one failed is an event of its own`() {
        var cluster = ProbingCluster(targets: 12, moduleTimeout: .seconds(30)) { number, target in
            if number == 1 { target.module = "slow" } else { target.intervalMilliseconds = 10_000 }
        }
        cluster.dead = [1]
        for _ in 0..<120 where outages(cluster).isEmpty { cluster.run(seconds: 1) }
        cluster.dead = [1, 2]
        cluster.run(seconds: 30)
        #expect(outages(cluster) == [1, 1])
    }

    @Test func `at the default interval, deaths five seconds apart stay two events`() {
        var cluster = ProbingCluster(targets: 12, failure: .refused)
        for target in [1, 2] {
            cluster.dead.insert(target)
            cluster.run(seconds: 5)
        }
        cluster.run(seconds: 10)
        #expect(outages(cluster) == [1, 1])
    }
}
