import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// A node whose store is an older copy must not vote: it may have voted already.
@Suite struct FloorTests {
    private func member(_ id: UInt64, _ name: String) -> Membership.Member {
        Membership.Member(id: NodeID(id), name: name, role: .voter, address: "\(name):1", webURL: "")
    }

    /// Node a of three, whose log has two entries of term 1.
    private func node() throws -> TestedNode {
        let trio = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b"), member(3, "c")])
        return try TestedNode(stored: [trio, trio])
    }

    private func hello(floor index: UInt64, term: UInt64 = 1) -> Hello {
        var hello = Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID)
        hello.floors[TestedNode.own.id] = StoreFloor(index: LogIndex(index), term: Term(term))
        hello.voters = ids([1, 2, 3])
        return hello
    }

    private func campaigns(_ effects: [NodeEffect]) -> Bool {
        effects.frames(to: NodeID(2)).contains {
            if case .raft(let message, _) = $0, case .preVoteRequest = message.body { true } else { false }
        }
    }

    @Test func aNodeNeitherCampaignsNorVotesBeforeItHasHeardFromAMajority() throws {
        var node = try node()
        #expect(!campaigns(node.pass(.seconds(10))))
        let request = VoteRequest(lastLogIndex: LogIndex(9), lastLogTerm: Term(1), leaderCrashed: false, transfer: false)
        let connection = node.meet(hello(floor: 2))
        #expect(campaigns(node.pass(.seconds(3))))
        let answer = node.take(.network(.frame(.raft(Message(term: Term(9), body: .voteRequest(request)), nil), on: connection)))
        #expect(!answer.frames(to: NodeID(2)).isEmpty)
    }

    @Test(arguments: [(3, 1), (2, 2)] as [(UInt64, UInt64)])
    func aStoreBelowItsFloorEndsTheNode(index: UInt64, term: UInt64) throws {
        var node = try node()
        _ = node.meet(hello(floor: index, term: term))
        guard case .end(.storeWentBack("a", let loss))? = node.effects.last else {
            Issue.record("\(String(describing: node.effects.last))")
            return
        }
        #expect(loss.contains(index == 3 ? "ended at entry 3, and now ends at 2" : "knew term 2, and now knows 1"))
        #expect(NodeFailure.storeWentBack("a", loss).exitStatus == NodeFailure.finalExitStatus)
        #expect("\(NodeFailure.storeWentBack("a", loss))".contains("quorum-exporter members remove a"))
    }

    /// The voters in its own configuration may be gone for good, and replaced while it was away. And the configuration that another node
    /// names may be one that came to nothing.
    @Test(arguments: [([1, 2, 3, 4, 5], [1, 2, 3]), ([1, 2, 3], [1, 2, 3, 4, 5])] as [([UInt64], [UInt64])])
    func anyNamedConfigurationSaysWhoIsAMajority(own: [UInt64], named: [UInt64]) throws {
        var node = try TestedNode(stored: [cluster(own)])
        var hello = hello(floor: 1)
        hello.voters = ids(named)
        _ = node.meet(hello)
        #expect(campaigns(node.pass(.seconds(5))))
    }

    @Test func twoOfFiveAreNoMajority() throws {
        var node = try TestedNode(stored: [cluster([1, 2, 3, 4, 5])])
        var hello = hello(floor: 1)
        hello.voters = ids([1, 2, 3, 4, 5])
        _ = node.meet(hello)
        #expect(!campaigns(node.pass(.seconds(5))))
    }

    /// The node itself is number 1.
    private func ids(_ numbers: [UInt64]) -> [NodeID] { numbers.map { $0 == 1 ? TestedNode.own.id : NodeID($0) }.sorted() }

    private func cluster(_ numbers: [UInt64]) -> Membership {
        let others = numbers.dropFirst().map { member($0, "m\($0)") }
        return Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)
    }
}
