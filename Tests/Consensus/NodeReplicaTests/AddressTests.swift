import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// The table "Which address counts" of docs/membership.md. An operator has added the member as `d.example:1`.
@Suite struct AddressTests {
    /// Each row says whether the node's address wins: when it is alone, when the leader has reached it there, and otherwise.
    private static let table: [(own: String, isGuessed: Bool, wins: [Bool])] = [
        ("d:1", false, [true, true, true]), ("d.example:2", false, [true, true, true]), ("10.0.0.4:1", false, [true, true, true]),
        ("d:1", true, [true, false, false]), ("d:2", true, [true, false, false]), ("d.example:2", true, [true, true, false]),
        ("10.0.0.4:1", true, [true, true, false]), ("[fd00::4]:1", true, [true, true, false]), ("", false, [false, false, false]),
    ]

    @Test(arguments: [true, false], [true, false]) func eachSourceWinsAsTheTableSays(provesNames: Bool, isTaken: Bool) {
        for row in Self.table {
            var hello = Guests.hello("d", incarnation: 9)
            (hello.listenAddress, hello.isAddressGuessed) = (row.own, row.isGuessed)
            for (column, wins) in row.wins.enumerated() {
                let rule = AddressRule(provesNames: provesNames, isAlone: column == 0, isTaken: isTaken, isReached: column == 1)
                let expected: String = wins && provesNames && !isTaken ? row.own : "d.example:1"
                #expect(rule.address(stored: "d.example:1", hello: hello) == expected, "\(row), \(rule)")
            }
        }
    }

    @Test(arguments: [true, false], ["d", "e"])
    func onlyAProvenLearnerIsDialledWhereItsRequestSays(provesNames: Bool, name: String) throws {
        let others: [Membership.Member] = [
            Membership.Member(id: NodeID(2), name: "b", role: .learner, address: "b:1", webURL: ""),
            Membership.Member(id: NodeID(9), name: "d", role: .learner, address: "d.example:1", webURL: ""),
        ]
        let stored = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)
        var node = try TestedNode(stored: [stored], provesNames: provesNames)
        node.pass(.seconds(3))
        let follower = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let request = JoinRequest(sequence: 1, incarnation: NodeID(9), name: name, address: "other:1", webURL: "")
        node.take(.network(.frame(.joinRequest(request), on: follower)))
        node.pass(.seconds(3))
        #expect(node.dials.contains("other:1") == (provesNames && name == "d"))
        #expect(node.node.published.status.membership == stored, "a request alone stores nothing")
    }

    /// The other voters are b and d. Nobody leads.
    private func follower(provesNames: Bool, storing address: String = "d.example:1") throws -> TestedNode {
        let others: [Membership.Member] = [
            Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: ""),
            Membership.Member(id: NodeID(9), name: "d", role: .voter, address: address, webURL: ""),
        ]
        let stored: Membership = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)
        return try TestedNode(stored: [stored], provesNames: provesNames)
    }

    @Test(arguments: [true, false], ["d.example:1", "d2:1"]) func onlyAProvenMoveIsPassedOn(provesNames: Bool, address: String) throws {
        var node: TestedNode = try follower(provesNames: provesNames)
        var hello: Hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        hello.listenAddress = address
        node.take(.network(.greeted(ConnectionID(99), Guests.inbound(hello))))
        node.pass(.seconds(5))
        _ = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let told: Frame = .moves([Move(member: NodeID(9), address: address)])
        #expect(node.pass(.seconds(2)).frames(to: NodeID(2)).contains(told) == (provesNames && address == "d2:1"))
        node.take(.network(.closed(ConnectionID(99))))
        #expect(!node.pass(.seconds(5)).frames(to: NodeID(2)).contains(told))
    }

    @Test(arguments: [true, false], [("b", 2), ("guest", 5)] as [(String, UInt64)])
    func onlyAProvenMemberIsBelievedAboutAMove(provesNames: Bool, sender: (name: String, id: UInt64)) throws {
        var node: TestedNode = try follower(provesNames: provesNames)
        let connection: ConnectionID = node.meet(Guests.hello(sender.name, incarnation: sender.id, clusterID: TestedNode.clusterID))
        let moves: [Move] = [Move(member: NodeID(9), address: "d2:1"), Move(member: NodeID(4), address: "stranger:1")]
        node.take(.network(.frame(.moves(moves), on: connection)))
        #expect(node.dials.contains("d2:1") == (provesNames && sender.name == "b"))
        #expect(node.dials.contains("d.example:1") && !node.dials.contains("stranger:1"))
    }

    @Test func aURLTakesTheStoredHostUnlessThatIsLoopback() {
        for host in ["d.example", "10.0.0.4", "[fd00::4]", "127.example"] {
            #expect(AddressRule.url("http://d:80", withHostOf: "\(host):1") == "http://\(host):80")
        }
        for host in ["localhost", "d.localhost", "127.0.1.1", "[::1]", "d"] {
            #expect(AddressRule.url("http://D:80", withHostOf: "\(host):1") == "http://D:80")
        }
    }
}
