import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// The only initial member starts without a store, and `--cluster.join` names the further nodes `b` and `c`.
@Suite struct FurtherNodeTests {
    private let peers = ["b:1", "c:1"].map { PeerEndpoint(name: nil, address: $0) }

    /// The node after `b` has responded without a cluster.
    private func started() throws -> TestedNode {
        var node = try TestedNode(.bootstrapping(initialNames: ["a"], mayJoin: true), firstPeers: peers)
        #expect(node.hellos.last?.clusterID == nil)
        #expect(node.hellos.last?.bootstrapped == true, "other founders must not count on it")
        node.take(.portsOpened)
        _ = node.meet(Guests.hello("b", incarnation: 2))
        node.pass(.seconds(600))
        return node
    }

    private func awaited(by node: TestedNode) -> [String]? {
        if case .bootstrapping(let bootstrap) = node.node.waiting { bootstrap.awaitedAddresses } else { nil }
    }

    @Test(arguments: [nil, Rejection.Reason.certificateMismatch, .otherCluster, .unknownMember, .stopping])
    func `it waits for a node that is off, or whose refusal says nothing about a cluster`(reason: Rejection.Reason?) throws {
        var node = try started()
        if let reason { node.take(.network(.refusedByPeer(peers[1], Rejection(reason: reason, text: "no")))) }
        node.pass(.seconds(600))
        #expect(awaited(by: node) == ["c:1"])
        #expect(node.hellos.last?.clusterID == nil)
    }

    @Test(arguments: [false, true]) func `it bootstraps once the last node has responded without a cluster`(isAlsoAlone: Bool) throws {
        var node = try started()
        var hello = Guests.hello("c", incarnation: 3)
        hello.bootstrapped = isAlsoAlone
        _ = node.meet(hello)
        #expect(node.node.waiting == nil)
        #expect(node.hellos.last?.clusterID == TestedNode.clusterID)
    }

    @Test(arguments: [false, true]) func `it joins the cluster of the last node`(refuses: Bool) throws {
        var node = try started()
        if refuses {
            node.take(.network(.refusedByPeer(peers[1], Rejection(reason: .nameTaken, text: ""))))
        } else {
            _ = node.meet(Guests.hello("c", incarnation: 3, clusterID: ClusterID(high: 2, low: 2)))
        }
        #expect(node.node.waiting == .joining(refusal: nil))
    }
}
