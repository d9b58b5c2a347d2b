import ClusterHealth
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

    @Test(arguments: [(33, 1), (2, 5)] as [(UInt64, UInt64)])
    func aStoreFarBelowItsFloorEndsTheNodeBesideAWorkingLeader(index: UInt64, term: UInt64) throws {
        var node = try node()
        let leader = node.meet(hello(floor: index, term: term))
        node.pass(.seconds(60))
        #expect(!node.node.hasEnded && node.node.published.status.healing?.healing == [TestedNode.own.id])
        let heartbeat = Message(term: Term(term), body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        for _ in 0..<50 {
            node.take(.network(.frame(.raft(heartbeat, nil), on: leader)))
            node.pass(.milliseconds(100))
        }
        let end = try #require(failure(of: node))
        #expect(end == .storeWentBack("a", .leaderWorks) && end.exitStatus == 3)
    }

    @Test(arguments: [(3, .storeWentBack("a", .nameTaken)), (2, nil)] as [(UInt64, NodeFailure?)])
    func ofTwoProcessesWithOneNameOnlyThatOnTheOlderCopyEnds(floor: UInt64, expected: NodeFailure?) throws {
        var node = try node()
        _ = node.meet(hello(floor: floor))
        let rejection = Rejection(reason: .nameTaken, text: "")
        node.take(.network(.refusedByPeer(PeerEndpoint(name: "c", address: "c:1"), rejection)))
        #expect(failure(of: node) == nil, "c has never accepted it")
        node.take(.network(.refusedByPeer(try #require(Guests.outbound(hello(floor: floor)).dialled), rejection)))
        #expect(failure(of: node) == expected)
    }

    /// The first two may have been restored together.
    @Test func theLastVoterGetsAMomentToTellItsFloors() throws {
        var node = try node()
        _ = node.meet(hello(floor: 2))
        #expect(!campaigns(node.pass(.milliseconds(700))))
        _ = node.meet(Guests.hello("c", incarnation: 3, clusterID: TestedNode.clusterID))
        #expect(campaigns(node.pass(.milliseconds(100))))
    }

    @Test func otherVotersInAnEarlierHelloPreventTheHealing() throws {
        var node = try node()
        var earlier = Guests.hello("c", incarnation: 3, clusterID: TestedNode.clusterID)
        earlier.voters = ids([1, 2, 3, 4])
        _ = node.meet(earlier)
        _ = node.meet(hello(floor: 3))
        #expect(failure(of: node) == .storeWentBack("a", .otherVoters))
    }

    @Test func afterARestartEachHelloHasTheFloorsOfTheLog() throws {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 1, settings: VerdictSettings())
        round.floors[NodeID(2)] = StoreFloor(index: LogIndex(1), term: Term(1))
        var node = try TestedNode(stored: [cluster([1, 2, 3])], rounds: [round])
        node.pass(.seconds(5))
        #expect(!node.hellos.isEmpty && node.hellos.allSatisfy { $0.floors == round.floors })
    }

    /// The log's last round has floor 3, and need not be committed. The round before it is, and has floor 2.
    @Test(arguments: [(1, true), (2, false), (nil, false)] as [(UInt64?, Bool)])
    func aSnapshotWithALowerFloorReplacesCommittedEntries(floor: UInt64?, isReported: Bool) throws {
        let rounds: [HealthRound] = (1...3).map { (number: UInt64) in
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 1, settings: VerdictSettings())
            round.floors[TestedNode.own.id] = StoreFloor(index: LogIndex(number), term: Term(1))
            return round
        }
        var node = try TestedNode(stored: [cluster([1, 2, 3])], rounds: rounds)
        var hello = hello(floor: 1)
        hello.memberName = "m2"
        let leader = node.meet(hello)
        var view = ClusterHealthView()
        view.apply(cluster([1, 2, 3]))
        var round: HealthRound = rounds[0]
        round.floors[TestedNode.own.id] = floor.map { StoreFloor(index: LogIndex($0), term: Term(1)) }
        _ = view.apply(round)
        let snapshot = Snapshot(
            position: LogPosition(index: LogIndex(900), term: Term(2)), membership: cluster([1, 2, 3]), membershipIndex: LogIndex(1),
            bytes: SnapshotCoding.encode(view))
        let chunk = SnapshotChunk(
            position: snapshot.position, membership: snapshot.membership, membershipIndex: snapshot.membershipIndex,
            checksum: snapshot.checksum, totalBytes: snapshot.bytes.count, offset: 0, bytes: snapshot.bytes)
        let effects = node.take(.network(.frame(.raft(Message(term: Term(2), body: .snapshotChunk(chunk)), nil), on: leader)))
        #expect(node.node.replica.raft.lastLogIndex == LogIndex(900))
        let beforeWrite = effects.prefix { if case .write = $0 { false } else { true } }
        #expect(beforeWrite.contains { if case .keepReplacedHistory = $0 { true } else { false } } == isReported)
    }

    private func failure(of node: TestedNode) -> NodeFailure? { if case .end(let failure)? = node.effects.last { failure } else { nil } }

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
