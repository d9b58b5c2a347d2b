import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// Each job takes three election timeouts.
@Suite struct JobTests {
    private var cluster: VirtualCluster
    private let leader: NodeID

    init() throws {
        cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(4))
        leader = try #require(cluster.leader)
        cluster.jobDelay = .seconds(3)
    }

    private mutating func apply(_ names: Range<Int>, ticket: UInt64, at node: NodeID? = nil) {
        let list = TargetList(names.map { Target(name: "t\($0)", address: "t\($0):80") })
        cluster.tell(node ?? leader, .changeTargetSet(.apply(list, at: "m1"), ticket: ticket))
    }

    private mutating func allHave(_ count: Int, within seconds: Int) -> Bool {
        cluster.run(for: .seconds(seconds)) {
            $0.nodes.values.allSatisfy { !$0.isRunning || $0.snapshot.view.targetSet.rows.count == count }
        }
    }

    @Test mutating func `only a long list waits for jobs, and it costs no election`() {
        let term = cluster.nodes[leader]?.snapshot.status.term
        apply(0..<5, ticket: 1)
        let short = allHave(5, within: 1)
        apply(0..<600, ticket: 2)
        let (early, late) = (allHave(600, within: 2), allHave(600, within: 10))
        #expect(short && !early && late)
        #expect(cluster.nodes.values.allSatisfy { $0.snapshot.status.term == term } && cluster.divergences.isEmpty)
    }

    @Test mutating func `lists that come during a job follow in their order`() {
        apply(0..<600, ticket: 1)
        apply(300..<1_000, ticket: 2)
        apply(500..<1_300, ticket: 3)
        let arrived = [600, 700, 800].map { allHave($0, within: 15) }
        #expect(arrived == [true, true, true] && cluster.divergences.isEmpty)
        #expect(cluster.nodes[leader]?.snapshot.view.targetSet.targets.map(\.name).sorted() == (500..<1_300).map { "t\($0)" }.sorted())
    }

    @Test mutating func `the draft of an abandoned list does not serve the next one`() {
        apply(0..<600, ticket: 1)
        _ = cluster.run(for: .seconds(1))
        cluster.tell(leader, .requestAbandoned(ticket: 1))
        apply(0..<700, ticket: 2)
        let arrived = allHave(700, within: 15)
        #expect(arrived)
    }

    @Test mutating func `a successor that is still applying a list goes on from it`() {
        apply(0..<600, ticket: 1)
        _ = cluster.run(for: .seconds(4))
        cluster.kill(leader)
        _ = cluster.run(for: .seconds(1)) { $0.leader != nil }
        apply(0..<601, ticket: 2, at: cluster.leader)
        let arrived = [600, 601].map { allHave($0, within: 15) }
        #expect(arrived == [true, true] && cluster.divergences.isEmpty)
    }
}
