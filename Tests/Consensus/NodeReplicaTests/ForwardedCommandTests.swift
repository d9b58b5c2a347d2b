import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// An operator's command at a node that does not lead.
@Suite struct ForwardedCommandTests {
    /// Node a in a cluster of a, b and c that b leads.
    private struct Follower {
        var node: TestedNode
        let b: ConnectionID
        let c: ConnectionID

        init() throws {
            let others = ([("b", 2), ("c", 3)] as [(String, UInt64)]).map { name, id in
                Membership.Member(id: NodeID(id), name: name, role: .voter, address: "\(name):1", webURL: "")
            }
            node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)])
            b = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
            c = node.meet(Guests.hello("c", incarnation: 3, clusterID: TestedNode.clusterID))
            hear(term: 2, on: b)
        }

        /// A leader asserts itself.
        ///
        /// - Parameter lagging: the voters that do not keep up with it; nil if the heartbeat does not say.
        /// - Returns: the answers to the operator.
        @discardableResult
        mutating func hear(term: UInt64, on connection: ConnectionID, lagging: [NodeID]? = nil) -> [OperatorOutcome] {
            let heartbeat = Message(term: Term(term), body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
            var health: HealthAttachment = HealthAttachment()
            health.tolerance = lagging.map { FailureTolerance(ofQuorum: 0, faults: VoterFaults(lagging: $0)) }
            return node.take(.network(.frame(.raft(heartbeat, health), on: connection))).answers
        }

        /// b replies to a request.
        mutating func reply(to request: OperatorRequest, refusal: String? = nil) -> [OperatorOutcome] {
            let reply: OperatorReply = OperatorReply(sequence: request.sequence, refusal: refusal, index: .zero)
            return node.take(.network(.frame(.operatorReply(reply), on: b))).answers
        }

        /// An operator gives a command, and has two seconds.
        ///
        /// - Returns: the request that goes to b.
        mutating func forward(_ command: OperatorRequest.Command) throws -> OperatorRequest {
            let frames = node.take(.command(command, ticket: 1, within: .seconds(2))).frames(to: NodeID(2))
            return try #require(frames.compactMap { if case .operatorRequest(let request) = $0 { request } else { nil } }.first)
        }

        /// Lets time pass.
        ///
        /// - Returns: the answers to the operator.
        mutating func pass(_ duration: Duration) -> [OperatorOutcome] { node.pass(duration).answers }
    }

    private let remove = OperatorRequest.Command.changeMembership(.remove(NodeID(3)))

    @Test func aCommandHasItsWholeTimeWhileTheLeaderStands() throws {
        var follower = try Follower()
        _ = try follower.forward(remove)
        for _ in 1...6 {
            #expect(follower.pass(.milliseconds(300)) == [])
            follower.hear(term: 2, on: follower.b)
        }
        #expect(follower.pass(.milliseconds(300)) == [.unknown(OperatorWords.timeIsUp)])
    }

    /// Its connection stands, and the answer may be on its way.
    @Test func aCommandWaitsHalfASecondForALeaderThatStoodDown() throws {
        var follower = try Follower()
        _ = try follower.forward(remove)
        follower.hear(term: 3, on: follower.c)
        #expect(follower.node.node.published.status.leader == NodeID(3))
        #expect(follower.pass(.milliseconds(400)) == [])
        #expect(follower.pass(.milliseconds(200)) == [.unknown(OperatorWords.leaderLost)])
    }

    /// No other leader is known yet.
    @Test func aCommandWaitsHalfASecondForALeaderWhoseConnectionHasEnded() throws {
        var follower = try Follower()
        _ = try follower.forward(remove)
        follower.node.take(.network(.closed(follower.b)))
        #expect(follower.node.node.published.status.leader == NodeID(2))
        #expect(follower.pass(.milliseconds(400)) == [])
        #expect(follower.pass(.milliseconds(200)) == [.unknown(OperatorWords.leaderLost)])
    }

    @Test func theAnswerOfALeaderThatStoodDownCounts() throws {
        var follower = try Follower()
        let request = try follower.forward(remove)
        follower.hear(term: 3, on: follower.c)
        let reply = Frame.operatorReply(OperatorReply(sequence: request.sequence, refusal: nil, index: LogIndex(8)))
        #expect(follower.node.take(.network(.frame(reply, on: follower.b))).contains(.respondToCommand(ticket: 1, .done(LogIndex(8)))))
        #expect(follower.pass(.milliseconds(600)) == [], "it is answered once")
    }

    /// The former leader need not say so: its successor does.
    @Test(arguments: [nil, NodeID(3), NodeID(7)] as [NodeID?])
    func aHandoverIsDoneOnceTheRightNodeLeads(target: NodeID?) throws {
        var follower = try Follower()
        _ = try follower.forward(.transferLeadership(target))
        let answers: [OperatorOutcome] = follower.hear(term: 3, on: follower.c) + follower.pass(.milliseconds(600))
        #expect(answers == [target == NodeID(7) ? .unknown(OperatorWords.leaderLost) : .done(nil)])
    }

    @Test(arguments: [true, false]) func aHandoverWhoseReplyIsLostWaitsForALateWinner(wins: Bool) throws {
        var follower = try Follower()
        _ = try follower.forward(.transferLeadership(NodeID(3)))
        follower.node.take(.network(.closed(follower.b)))
        #expect(follower.pass(.milliseconds(1_500)) == [])
        if wins { #expect(follower.hear(term: 3, on: follower.c) == [.done(nil)]) }
        #expect(follower.pass(.seconds(1)) == (wins ? [] : [.unknown(OperatorWords.leaderLost)]))
    }

    @Test func aHandoverIsNotDoneWhenTheLeaderHasOnlySteppedDown() throws {
        var follower = try Follower()
        let request: OperatorRequest = try follower.forward(.transferLeadership(NodeID(3)))
        #expect(follower.reply(to: request) == [])
        let answers: [OperatorOutcome] = follower.hear(term: 3, on: follower.b) + follower.pass(.milliseconds(600))
        #expect(answers == [.refused("c did not take over, and b was elected instead")])
    }

    @Test(arguments: [true, false]) func aHandoverToTheLeaderNeedsItsReply(responds: Bool) throws {
        var follower = try Follower()
        let request: OperatorRequest = try follower.forward(.transferLeadership(NodeID(2)))
        let stays = "b is not a voter in contact with the leader: see 'quorum-exporter members list'"
        if responds { #expect(follower.reply(to: request, refusal: stays) == [.done(nil)]) }
        #expect(follower.pass(.seconds(3)).map { $0 == .done(nil) } == (responds ? [] : [false]))
    }

    @Test func aHandoverToALeaderThatIsHandingOverIsRefused() throws {
        var follower = try Follower()
        let request: OperatorRequest = try follower.forward(.transferLeadership(NodeID(2)))
        let words = "leadership is being handed over already"
        #expect(follower.reply(to: request, refusal: words) == [.refused(words)])
    }

    @Test(arguments: [true, false]) func aHandoverWaitsForTheVotersThatKeptUpAsLongAsItMay(follows: Bool) throws {
        var follower = try Follower()
        follower.hear(term: 2, on: follower.b, lagging: [])
        _ = try follower.forward(.transferLeadership(nil))
        for _ in 1...3 { #expect(follower.hear(term: 3, on: follower.c, lagging: [NodeID(2)]) + follower.pass(.milliseconds(600)) == []) }
        #expect(follower.hear(term: 3, on: follower.c, lagging: follows ? [] : [NodeID(2)]) == (follows ? [.done(nil)] : []))
        #expect(follower.pass(.milliseconds(300)) == (follows ? [] : [.done(nil)]))
    }

    @Test(
        arguments: [
            ("reworded", .alreadyMember, "c:1", true), ("c is a member already", nil, "c:1", false),
            ("reworded", .alreadyMember, "alias:1", false), ("c is a member already", .other, "c:1", false),
            ("c is a voter already", nil, "c:1", false),
        ] as [(String, RefusalCode?, String, Bool)])
    func aNodeThatHasJoinedMeanwhileCountsAsAdded(words: String, code: RefusalCode?, address: String, isAdded: Bool) throws {
        var follower = try Follower()
        let wanted = Membership.Member(id: NodeID(3), name: "c", role: .learner, address: address, webURL: "")
        var reply = OperatorReply(sequence: try follower.forward(.changeMembership(.add(wanted))).sequence, refusal: words, index: .zero)
        reply.code = code
        let expected: OperatorOutcome = isAdded ? .done(nil) : .refused(words, code: code ?? .other)
        let effects = follower.node.take(.network(.frame(.operatorReply(reply), on: follower.b)))
        #expect(effects.contains(.respondToCommand(ticket: 1, expected)))
    }

    @Test(arguments: RefusalCode.allCases) func aCodeTravelsBesideItsWords(code: RefusalCode) throws {
        for outcome in [OperatorOutcome.refused("words", code: code), .unavailable("words", code: code)] {
            let reply: OperatorReply = try #require(outcome.reply(to: OperatorRequest(sequence: 1, command: remove)))
            #expect(try FrameCoding.decode(FrameCoding.encode(.operatorReply(reply))) == .operatorReply(reply))
            #expect(OperatorOutcome(reply) == outcome)
        }
    }
}

extension [NodeEffect] {
    fileprivate var answers: [OperatorOutcome] { compactMap { if case .respondToCommand(_, let outcome) = $0 { outcome } else { nil } } }
}
