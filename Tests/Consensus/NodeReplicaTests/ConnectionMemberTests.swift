import RaftCore
import Testing

@testable import NodeReplica

@Suite struct ConnectionMemberTests {
    /// Only members may ask for measurements.
    @Test func aNodeThatWantsToJoinIsNoMember() throws {
        let peer = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, peer])])
        let member = tested.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let guest = tested.meet(Guests.hello("x", incarnation: 9, clusterID: nil))
        try #require(tested.node.neighbours[guest] != nil)
        #expect([member, guest].map(tested.node.member(on:)) == [peer.id, nil])
    }
}
