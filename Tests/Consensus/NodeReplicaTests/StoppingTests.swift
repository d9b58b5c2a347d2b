import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// A process that was told to stop waits until the others know, and no longer.
@Suite struct StoppingTests {
    private static let b = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")

    /// Node a, which b has elected.
    private struct Leader {
        var node: TestedNode
        /// From b.
        let connection: ConnectionID

        /// - Parameter isFollowed: whether b has answered since the election.
        init(isFollowed: Bool) throws {
            node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, StoppingTests.b])])
            connection = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
            var frames: [Frame] = []
            for _ in 1...400 where isFollowed || node.node.published.status.role != .leader {
                let replies = frames.compactMap(\.reply)
                frames = node.pass(.milliseconds(10)).frames(to: StoppingTests.b.id)
                for reply in replies {
                    frames += node.take(.network(.frame(reply, on: connection))).frames(to: StoppingTests.b.id)
                }
            }
            try #require(node.node.published.status.role == .leader)
        }
    }

    private func warnings(_ effects: [NodeEffect]) -> [String] {
        effects.compactMap { if case .tell(.warning, let line) = $0 { line } else { nil } }
    }

    /// A learner cannot take over.
    @Test(arguments: [false, true])
    func theOnlyVoterStopsAtOnce(hasLearner: Bool) throws {
        let learner = Membership.Member(id: NodeID(3), name: "c", role: .learner, address: "c:1", webURL: "")
        let members = [TestedNode.own] + (hasLearner ? [learner] : [])
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: members)])
        node.pass(.seconds(3))
        #expect(node.node.published.status.role == .leader)
        let effects = node.take(.stopping)
        #expect(effects.contains(.stopAnnounced))
        #expect(warnings(effects) == [], "nothing is wrong")
    }

    @Test func aLeaderThatNobodyAnswersSaysSoAndStopsAtOnce() throws {
        var leader = try Leader(isFollowed: false)
        let effects = leader.node.take(.stopping)
        #expect(effects.contains(.stopAnnounced))
        #expect(warnings(effects) == ["cannot hand over leadership: no other voter responds"])
    }

    /// An operator has moved leadership a moment before.
    @Test func aLeaderThatHandsOverAlreadyStopsAtOnce() throws {
        var leader = try Leader(isFollowed: true)
        let moving = leader.node.take(.command(.transferLeadership(StoppingTests.b.id), ticket: 1, within: .seconds(5)))
        #expect(!moving.contains { if case .respondToCommand = $0 { true } else { false } }, "it is under way")
        let effects = leader.node.take(.stopping)
        #expect(effects.contains(.stopAnnounced))
        #expect(warnings(effects) == [])
    }

    @Test func aLeaderStopsOnceItsSuccessorKnows() throws {
        var leader = try Leader(isFollowed: true)
        leader.node.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
        #expect(!leader.node.take(.stopping).contains(.stopAnnounced), "it hands over first")
        let term = Term(leader.node.node.published.status.term.rawValue + 1)
        let heartbeat = Message(term: term, body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        #expect(leader.node.take(.network(.frame(.raft(heartbeat, nil), on: leader.connection))).contains(.stopAnnounced))
    }
}

extension Frame {
    /// The answer of a voter that has everything and elects whoever asks; nil for an order to take over.
    fileprivate var reply: Frame? {
        guard case .raft(let message, let health) = self else { return nil }
        let body: Message.Body
        switch message.body {
        case .preVoteRequest: body = .preVoteReply(VoteReply())
        case .voteRequest: body = .voteReply(VoteReply())
        case .heartbeat(let heartbeat): body = .heartbeatReply(HeartbeatReply(round: heartbeat.round))
        case .append(let request):
            body = .appendReply(.accepted(match: LogIndex(request.previousIndex.rawValue + UInt64(request.entries.count))))
        default: return nil
        }
        return .raft(Message(term: message.term, body: body), health?.onlyClock)
    }
}
