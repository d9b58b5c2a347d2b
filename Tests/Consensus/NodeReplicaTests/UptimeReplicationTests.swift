import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

@Suite struct UptimeReplicationTests {
    /// A snapshot of an earlier version has the view without its history.
    @Test(arguments: [false, true]) func nodesAgreeAgainAfterOneHasLostTheHistory(isLeader: Bool) throws {
        var cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(30))
        let victim = try #require(cluster.nodes.nodes.first { ($0 == cluster.leader) == isLeader })
        let digest = cluster.nodes[victim].map { SnapshotCoding.digest(of: $0.replica.view, at: .zero) }
        cluster.damageView(of: victim) { $0.uptime = nil }
        #expect(cluster.nodes[victim].map { SnapshotCoding.digest(of: $0.replica.view, at: .zero) } == digest)
        _ = cluster.run(for: .seconds(3))
        let repaired = try #require(cluster.nodes[victim]?.replica.view.uptime)
        let isKept = repaired.nodes.totals(of: victim.rawValue, last: .max).up > 20_000
        #expect(isKept != isLeader)
        _ = cluster.run(for: .seconds(5))
        let agree = cluster.run(for: .seconds(2)) { all in
            all.nodes.values.allSatisfy { $0.replica.view == all.nodes[victim]?.replica.view }
        }
        #expect(agree && cluster.nodes[victim]?.replica.view.uptime?.installedAt == repaired.installedAt)
    }
}
