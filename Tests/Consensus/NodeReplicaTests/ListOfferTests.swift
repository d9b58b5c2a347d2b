import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// A follower uploads its list only when the leader lacks it, and only once.
@Suite struct ListOfferTests {
    /// Node a, which has caught up with its leader b.
    private struct Follower {
        var node: TestedNode
        private let connection: ConnectionID
        private let append: Frame
        private var seen: Int = 0

        init() throws {
            let leader: Membership.Member = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
            node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [leader, TestedNode.own])])
            connection = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
            var round: HealthRound = HealthRound(
                clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
            round.samples[leader.id] = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "")
            let entry: LogEntry = LogEntry(index: LogIndex(2), term: Term(2), content: .command(HealthRoundCoding.encode(round)))
            let request = AppendRequest(previousIndex: LogIndex(1), previousTerm: Term(1), entries: [entry], commit: LogIndex(2))
            append = .raft(Message(term: Term(2), body: .append(request)), nil)
            _ = requests(within: 1)
        }

        /// Those sent since the last call, while the leader stays in contact.
        mutating func requests(within seconds: Int = 0) -> [OperatorRequest] {
            for _ in 0..<seconds * 4 {
                node.take(.network(.frame(append, on: connection)))
                node.pass(.milliseconds(250))
            }
            defer { seen = node.effects.count }
            return Array(node.effects[seen...]).frames(to: NodeID(2)).compactMap {
                if case .operatorRequest(let sent) = $0 { sent } else { nil }
            }
        }

        mutating func answer(_ request: OperatorRequest?, _ outcome: OperatorOutcome) throws {
            let asked: OperatorRequest = try #require(request)
            let reply: OperatorReply = try #require(outcome.reply(to: asked))
            node.take(.network(.frame(try FrameCoding.decode(FrameCoding.encode(.operatorReply(reply))), on: connection)))
        }

        mutating func hear(uploader: NodeID?) throws {
            var health: HealthAttachment = HealthAttachment(tolerance: FailureTolerance(ofQuorum: 0, faults: VoterFaults()))
            health.uploader = uploader
            let frame: Frame = .raft(Message(term: Term(2), body: .heartbeat(Heartbeat(commit: LogIndex(2), round: 1))), health)
            node.take(.network(.frame(try FrameCoding.decode(FrameCoding.encode(frame)), on: connection)))
        }

        /// The leader answers a ping, which has travelled behind all that was sent before it.
        mutating func pong() { node.take(.network(.contact(connection, roundTrip: .milliseconds(1)))) }
    }

    private static func list(_ count: Int) -> TargetList { TargetList((0..<count).map { Target(name: "t\($0)", address: "t\($0):80") }) }
    private func offer(_ list: TargetList) -> OperatorRequest.Command { .changeTargetSet(.offer(list.digest, of: TestedNode.own.id)) }
    private func upload(_ list: TargetList) -> OperatorRequest.Command { .changeTargetSet(.file(list, of: TestedNode.own.id, name: "a")) }

    @Test func aShortListIsUploadedAsSoonAsTheLeaderAsks() throws {
        var follower: Follower = try Follower()
        let list: TargetList = Self.list(2)
        follower.node.take(.ownList(list))
        let first: [OperatorRequest] = follower.requests()
        #expect(first.map(\.command) == [offer(list)])
        try follower.answer(first.first, OperatorOutcome(.listNeeded))
        #expect(follower.requests().map(\.command) == [upload(list)])
        #expect(follower.node.node.ownListRefusal == nil)
    }

    @Test(arguments: [true, false]) func aLongListWaitsForTheLeadersOwnFiles(leaderGetsIt: Bool) throws {
        var follower: Follower = try Follower()
        let list: TargetList = Self.list(2_000)
        follower.node.take(.ownList(list))
        let first: [OperatorRequest] = follower.requests()
        try follower.answer(first.first, OperatorOutcome(.listNeeded))
        #expect(follower.requests(within: 2).isEmpty)
        let second: [OperatorRequest] = follower.requests(within: 2)
        #expect(second.map(\.command) == [offer(list)])
        try follower.hear(uploader: TestedNode.own.id)
        try follower.answer(second.first, leaderGetsIt ? .done(nil) : OperatorOutcome(.listNeeded))
        #expect(follower.requests(within: 4).map(\.command) == (leaderGetsIt ? [] : [upload(list)]))
    }

    @Test func aLongListWaitsForItsTurn() throws {
        var follower: Follower = try Follower()
        let list: TargetList = Self.list(2_000)
        follower.node.take(.ownList(list))
        var sent: [OperatorRequest] = follower.requests()
        for uploader in [nil, NodeID(3), nil, TestedNode.own.id] {
            #expect(sent.map(\.command) == [offer(list)])
            try follower.hear(uploader: uploader)
            try follower.answer(sent.first, OperatorOutcome(.listNeeded))
            sent = follower.requests(within: 4)
        }
        #expect(sent.map(\.command) == [upload(list)])
    }

    @Test func aListThatHasChangedMeanwhileIsOfferedFirst() throws {
        var follower: Follower = try Follower()
        follower.node.take(.ownList(Self.list(2)))
        follower.node.take(.ownList(Self.list(3)))
        let first: [OperatorRequest] = follower.requests()
        try follower.answer(first.first, OperatorOutcome(.listNeeded))
        #expect(follower.requests().map(\.command) == [offer(Self.list(3))])
    }
}
