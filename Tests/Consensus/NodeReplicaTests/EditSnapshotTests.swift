import RaftCore
import Testing

@testable import ClusterHealth
@testable import NodeReplica

@Suite struct EditSnapshotTests {
    @Test func `edits of a long list cause a snapshot, so that a restart need not replay them, and maintenance does not`() throws {
        var cluster = try VirtualCluster(count: 1)
        let id = NodeID(1)
        var targets = (0..<3_000).map { Target(name: "t\($0)", address: "t\($0):22") }
        func ask(_ command: TargetSetCommand) {
            cluster.tell(id, .changeTargetSet(command, ticket: 0))
            _ = cluster.run(for: .milliseconds(300))
        }
        var snapshots: UInt64? { cluster.nodes[id]?.snapshot.status.counters.snapshotsTaken }
        _ = cluster.run(for: .seconds(3))
        ask(.apply(TargetList(targets), at: "m1"))
        let end = try #require(cluster.nodes[id]?.snapshot.view.clusterTime).milliseconds + 3_600_000
        for target in targets.prefix(30) {
            ask(.maintain([target.name], Membership.Maintenance(endMilliseconds: end, reason: "work")))
        }
        #expect(snapshots == 0)
        for edit in 1...30 {
            targets[0].labels = [Target.Label(name: "edit", value: "\(edit)")]
            ask(.apply(TargetList(targets), at: "m1"))
        }
        #expect(snapshots == 1)
        cluster.kill(id)
        try cluster.restart(id, number: 2)
        _ = cluster.run(for: .seconds(3))
        let restored = try #require(cluster.nodes[id]?.snapshot.view.targetSet)
        #expect(restored.targets.first { $0.name == "t0" }?.labels == targets[0].labels && restored.maintained.count == 30)
    }
}
