import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// A node that was away while its cluster changed.
@Suite struct AbsentNodeTests {
    /// The entries that the node lacks come in large frames. Other nodes that are no members could fill the memory with such frames.
    @Test func theLeaderMaySendLargeFramesThoughItWasTakenInMeanwhile() throws {
        let others = ([("b", 2), ("c", 3)] as [(String, UInt64)]).map { name, id in
            Membership.Member(id: NodeID(id), name: name, role: .voter, address: "\(name):1", webURL: "")
        }
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)])
        let hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        let first = node.meet(hello)
        #expect(node.effects.contains(.accept(first, isTrusted: false)))
        let heartbeat = Message(term: Term(2), body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        #expect(node.take(.network(.frame(.raft(heartbeat, nil), on: first))).contains(.trust(first)))
        #expect(node.node.published.status.leader == NodeID(9))
        node.take(.network(.closed(first)))
        let second = node.meet(hello)
        #expect(node.effects.contains(.accept(second, isTrusted: true)), "it has connected again")
        let guest = node.meet(Guests.hello("e", incarnation: 8, clusterID: TestedNode.clusterID))
        #expect(node.effects.contains(.accept(guest, isTrusted: false)))
    }
}
