import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// What the view remembers of handovers and of sleep.
@Suite struct LeadershipHistoryTests {
    private var cluster: VirtualCluster

    init() throws {
        cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(10))
    }

    private var views: [ClusterHealthView] { cluster.nodes.values.filter(\.isRunning).map(\.snapshot.view) }

    @Test mutating func `a handover counts once on all nodes, and a crash does not`() throws {
        for ticket in UInt64(1)...2 {
            cluster.tell(try #require(cluster.leader), .transferLeadership(nil, ticket: ticket))
            _ = cluster.run(for: .seconds(4))
            #expect(views.map(\.handovers) == [ticket, ticket, ticket])
        }
        cluster.kill(try #require(cluster.leader))
        _ = cluster.run(for: .seconds(4))
        #expect(cluster.leader != nil && views.map(\.handovers) == [2, 2])
        #expect(views.map(\.unplannedElections) == [1, 1], "neither the bootstrap nor a handover counts")
    }

    @Test(arguments: [false, true]) mutating func `a jump of two days is unwatched only if the kernel reports a sleep`(slept: Bool) {
        cluster.wallAhead = 172_800_000
        for node in cluster.nodes.nodes where slept { cluster.tell(node, .slept(.seconds(172_800))) }
        _ = cluster.run(for: .seconds(10))
        #expect(views.allSatisfy { $0.unwatchedMilliseconds / 10_000 == (slept ? 17_280 : 0) }, "\(views.map(\.unwatched))")
    }
}
