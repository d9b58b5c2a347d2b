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

    @Test func aURLTakesTheStoredHostUnlessThatIsLoopback() {
        for host in ["d.example", "10.0.0.4", "[fd00::4]", "127.example"] {
            #expect(AddressRule.url("http://d:80", withHostOf: "\(host):1") == "http://\(host):80")
        }
        for host in ["localhost", "d.localhost", "127.0.1.1", "[::1]", "d"] {
            #expect(AddressRule.url("http://D:80", withHostOf: "\(host):1") == "http://D:80")
        }
    }
}
