import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// Targets, seen by whole replicas.
@Suite struct TargetSetTests {
    private let list = TargetList((1...5).map { Target(name: "t\($0)", address: "t\($0):80") })

    /// Three nodes that watch the list, with a leader.
    private func cluster() throws -> VirtualCluster {
        var cluster = try VirtualCluster(count: 3)
        #expect(cluster.run(for: .seconds(10)) { $0.leader != nil && $0.nodes.values.allSatisfy { $0.snapshot.caughtUp } })
        let leader = try #require(cluster.leader)
        cluster.tell(leader, .changeTargetSet(.apply(list, at: "m1"), ticket: 1))
        #expect(cluster.run(for: .seconds(1)) { $0.nodes.values.allSatisfy { $0.snapshot.view.targetSet.rows.count == 5 } })
        #expect(cluster.nodes[leader]?.outcomes[1] != nil)
        return cluster
    }

    private func report(_ cluster: inout VirtualCluster, lost: [UInt32] = []) {
        for node in cluster.nodes.nodes where cluster.nodes[node]?.isRunning == true {
            let exceptions = lost.map { TargetException(target: TargetID($0), stage: .lost, problem: .refused, silenceTenths: 80) }
            let report = TargetReport(observer: node, isFit: true, knownThrough: TargetID(5), exceptions: exceptions)
            cluster.tell(node, .targetsObserved(report))
        }
    }

    private func states(_ cluster: VirtualCluster, of node: NodeID) -> [Bool?] {
        cluster.nodes[node]?.snapshot.view.targetSet.rows.map(\.isUp) ?? []
    }

    @Test func allNodesAgreeOnTheStatesOfTargets() throws {
        var cluster = try cluster()
        report(&cluster)
        #expect(
            cluster.run(for: .seconds(1)) { cluster in
                cluster.nodes.nodes.allSatisfy { states(cluster, of: $0) == [true, true, true, true, true] }
            })
        report(&cluster, lost: [2, 4])
        #expect(
            cluster.run(for: .seconds(1)) { cluster in
                cluster.nodes.nodes.allSatisfy { states(cluster, of: $0) == [true, false, true, false, true] }
            })
        #expect(cluster.divergences.isEmpty)
    }

    private func newestRevision(_ cluster: VirtualCluster) -> UInt64? {
        cluster.leader.flatMap { leader in cluster.nodes[leader]?.snapshot.view.targetSet.revision }
    }

    @Test func aNewLeaderGoesOnWithTheSameStates() throws {
        var cluster = try cluster()
        report(&cluster, lost: [2])
        #expect(cluster.run(for: .seconds(1)) { cluster in cluster.nodes.nodes.allSatisfy { states(cluster, of: $0).contains(false) } })
        let former = try #require(cluster.leader)
        cluster.kill(former)
        #expect(cluster.run(for: .seconds(5)) { $0.leader != nil && $0.leader != former })
        let revision = newestRevision(cluster)
        report(&cluster, lost: [2])
        #expect(!cluster.run(for: .seconds(2)) { newestRevision($0) != revision })
        report(&cluster, lost: [2, 3])
        #expect(
            cluster.run(for: .seconds(1)) { cluster in cluster.leader.map { states(cluster, of: $0) } == [true, false, false, true, true] })
        try cluster.restart(former, number: 2)
        #expect(cluster.run(for: .seconds(5)) { cluster in states(cluster, of: former) == [true, false, false, true, true] })
        #expect(cluster.divergences.isEmpty)
    }

    @Test func theTargetSetSurvivesSnapshots() throws {
        var limits = RaftConfiguration.Limits()
        limits.compactEntries = 10
        limits.tailEntries = 2
        var cluster = try VirtualCluster(count: 3, limits: limits)
        #expect(cluster.run(for: .seconds(10)) { $0.leader != nil })
        let leader = try #require(cluster.leader)
        cluster.tell(leader, .changeTargetSet(.apply(list, at: "m1"), ticket: 1))
        let follower = try #require(cluster.nodes.nodes.first { $0 != leader })
        #expect(cluster.run(for: .seconds(2)) { $0.nodes[follower]?.snapshot.view.targetSet.rows.count == 5 })
        cluster.kill(follower)
        _ = cluster.run(for: .seconds(60))
        try cluster.restart(follower, number: 2)
        #expect(cluster.run(for: .seconds(5)) { $0.nodes[follower]?.snapshot.caughtUp == true })
        #expect(cluster.nodes[follower]?.snapshot.status.snapshotIndex ?? .zero > .zero)
        #expect(cluster.nodes[follower]?.snapshot.view.targetSet == cluster.nodes[leader]?.snapshot.view.targetSet)
        #expect(cluster.divergences.isEmpty)
    }

    @Test func aListThatNoMemberCouldReadNeverEntersTheLog() throws {
        var cluster = try cluster()
        let leader = try #require(cluster.leader)
        var target = Target(name: "t6", address: "t6:80")
        target.labels = [Target.Label(name: String(repeating: "n", count: 300), value: "v")]
        cluster.tell(leader, .changeTargetSet(.apply(TargetList([target]), at: "m1"), ticket: 7))
        cluster.tell(leader, .changeTargetSet(.maintain(["t5"], nil), ticket: 8))
        #expect(cluster.run(for: .seconds(1)) { $0.nodes[leader]?.outcomes[8] != nil })
        guard case .targetSetRefused(.unreadable)? = cluster.nodes[leader]?.outcomes[7] else {
            Issue.record("\(String(describing: cluster.nodes[leader]?.outcomes[7]))")
            return
        }
        #expect(cluster.divergences.isEmpty)
        #expect(cluster.nodes[leader]?.snapshot.view.targetSet.rows.count == 5)
    }

    @Test func aFollowerRefusesToChangeTheTargetSet() throws {
        var cluster = try cluster()
        let follower = try #require(cluster.nodes.nodes.first { $0 != cluster.leader })
        cluster.tell(follower, .changeTargetSet(.apply(TargetList([]), at: "m1"), ticket: 7))
        #expect(cluster.nodes[follower]?.outcomes[7] == .targetSetRefused(.notLeader))
    }
}
