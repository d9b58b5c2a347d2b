import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// Decisions of a node around its replica: joining, forwarding, and its end.
@Suite struct NodeTests {
    private let guest = Guests.hello("d", incarnation: 9)
    private let alone = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])

    private func member(_ id: UInt64, _ name: String, _ role: Membership.Role = .voter) -> Membership.Member {
        Membership.Member(id: NodeID(id), name: name, role: role, address: "\(name):1", webURL: "")
    }

    private func join(_ hello: Hello, sequence: UInt64 = 1) -> Frame {
        .joinRequest(
            JoinRequest(
                sequence: sequence, incarnation: hello.incarnation, name: hello.memberName, address: hello.listenAddress, webURL: ""))
    }

    /// It was taken in and removed before it knew of either. The leader starts again, and applies both changes in one step.
    @Test func aRemovedNodeThatStillAsksIsNotTakenInByALeaderThatStartedAgain() throws {
        let both = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(9, "d")])
        var node = try TestedNode(stored: [alone, both, alone])
        node.pass(.seconds(3))
        #expect(node.node.published.status.role == .leader)
        let effects = node.take(.network(.greeted(ConnectionID(90), Guests.inbound(guest))))
        guard case .refuse(ConnectionID(90), let refusal)? = effects.first else {
            Issue.record("\(effects)")
            return
        }
        #expect(refusal.cause == .removed)
        #expect(node.node.published.status.membership == alone)
        let another = Guests.hello("e", incarnation: 8)
        node.take(.network(.frame(join(another), on: node.meet(another))))
        #expect(node.node.published.status.membership?.member(NodeID(8)) == member(8, "e", .learner), "any other node is")
    }

    /// It connects while nobody leads. As the leader, this node knows for certain that it was removed.
    @Test func aRemovedNodeIsNotDialledBackByTheLeader() throws {
        let both = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(9, "d")])
        var node = try TestedNode(stored: [alone, both, alone])
        node.take(.network(.greeted(ConnectionID(90), Guests.inbound(guest))))
        #expect(node.dials == ["d:1"])
        node.pass(.seconds(3))
        #expect(node.node.published.status.role == .leader)
        #expect(node.dials == [])
    }

    /// All machines may have the same flags, and this one comes late. Meanwhile an operator takes it in, which comes to nothing. Leaders
    /// would turn it away as a removed node if it did not say that it wants to join.
    @Test func anInitialMemberThatFindsTheClusterFoundedWithoutItAsksToJoin() throws {
        let others = [member(2, "b"), member(3, "c")]
        let peers = others.map { PeerEndpoint(name: $0.name, address: $0.address) }
        var node = try TestedNode(.bootstrapping(initialNames: ["a", "b", "c"], mayJoin: true), firstPeers: peers)
        let leader = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let both = Membership(clusterID: TestedNode.clusterID, members: others + [member(7, "a", .learner)])
        let entry = LogEntry(index: LogIndex(1), term: Term(1), content: .membership(both))
        let append = AppendRequest(previousIndex: .zero, previousTerm: .zero, entries: [entry], commit: .zero)
        node.take(.network(.frame(.raft(Message(term: Term(1), body: .append(append)), nil), on: leader)))
        #expect(node.hellos.last?.clusterID == TestedNode.clusterID)
        #expect(node.hellos.last?.asksToJoin == true)
        let asked = node.pass(.seconds(4)).frames(to: NodeID(2)).contains { if case .joinRequest = $0 { true } else { false } }
        #expect(asked)
    }

    /// It has no list of initial members. The others have one, and must not count on it from the first moment on.
    @Test func aNodeThatFoundsAClusterOfItselfSaysSoBeforeItHasDone() throws {
        let lone = try TestedNode(.bootstrapping(initialNames: ["a"], mayJoin: false))
        #expect(lone.hellos.last?.clusterID == TestedNode.clusterID)
        let one = try TestedNode(.bootstrapping(initialNames: ["a", "b"], mayJoin: false))
        #expect(one.hellos.last?.clusterID == nil)
    }

    /// It has greeted them as a node without a cluster. One of them may found a cluster too, and count this node in.
    @Test func aFounderPartsFromWhomItHasNotFoundedTheClusterWith() throws {
        let peers = [PeerEndpoint(name: "b", address: "b:1")]
        var node = try TestedNode(.bootstrapping(initialNames: ["a", "b"], mayJoin: false), firstPeers: peers)
        node.take(.portsOpened)
        let stranger = node.meet(Guests.hello("d", incarnation: 9))
        let founder = node.meet(Guests.hello("b", incarnation: 2))
        #expect(node.effects.contains(.close(stranger, saying: nil)))
        #expect(!node.effects.contains(.close(founder, saying: nil)))
        #expect(node.hellos.last?.clusterID == TestedNode.clusterID)
    }

    @Test func aNodeThatBelongsToNoClusterStopsAtOnce() throws {
        var waiting = try TestedNode(.bootstrapping(initialNames: ["a", "b"], mayJoin: false))
        #expect(waiting.take(.stopping).contains(.stopAnnounced))
        var member = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b")])])
        #expect(!member.take(.stopping).contains(.stopAnnounced), "it tells its leader first")
    }

    @Test func aMemberInWhosePlaceAnotherStoreAnswersIsKnownUntilItIsBack() throws {
        let trio = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b"), member(3, "c")])
        var node = try TestedNode(stored: [trio])
        _ = node.meet(Guests.hello("c", incarnation: 3, clusterID: TestedNode.clusterID))
        _ = node.meet(Guests.hello("d", incarnation: 9))
        #expect(node.node.membersWithoutTheirStore == [])
        node.take(.network(.greeted(ConnectionID(90), Guests.inbound(Guests.hello("b", incarnation: 8)))))
        node.pass(.seconds(60))
        #expect(node.node.membersWithoutTheirStore == [NodeID(2)], "it is still there")
        node.take(.network(.closed(ConnectionID(90))))
        node.pass(.seconds(5))
        #expect(node.node.membersWithoutTheirStore == [NodeID(2)], "it may be about to greet again")
        node.pass(.seconds(10))
        #expect(node.node.membersWithoutTheirStore == [], "nobody knows what became of it")
        _ = node.meet(Guests.hello("b", incarnation: 8))
        #expect(node.node.membersWithoutTheirStore == [NodeID(2)])
        _ = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        #expect(node.node.membersWithoutTheirStore == [])
    }

    /// Its last entry removes c. But c may lead, and know only an old address of this node.
    @Test func aMemberIsDialledUntilItsRemovalIsCommitted() throws {
        let trio = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b"), member(3, "c")])
        var node = try TestedNode(stored: [trio, Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b")])])
        #expect(node.dials == ["b:1", "c:1"])
        let leader = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let heartbeat = Message(term: Term(1), body: .heartbeat(Heartbeat(commit: LogIndex(2), round: 1)))
        node.take(.network(.frame(.raft(heartbeat, nil), on: leader)))
        #expect(node.dials == ["b:1"])
    }

    /// Without certificates, any process that reaches the port could join, get a vote, and leave.
    @Test(arguments: [false, true])
    func onlyCertificatesGiveAGuestAVoteWithoutAnOperator(provesNames: Bool) throws {
        let learner = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(9, "d", .learner)])
        var node = try TestedNode(stored: [alone, learner], provesNames: provesNames)
        node.pass(.seconds(3))
        let connection = node.meet(guest)
        // It answers heartbeats and appends, so that it is level.
        var frames: [Frame] = []
        for _ in 1...60 {
            frames += node.pass(.milliseconds(50)).frames(to: NodeID(9))
            frames = frames.compactMap(\.answer).flatMap { node.take(.network(.frame($0, on: connection))).frames(to: NodeID(9)) }
        }
        let replies = node.take(.network(.frame(join(guest), on: connection))).joinReplies(to: NodeID(9))
        if provesNames {
            #expect(node.node.published.status.membership?.member(NodeID(9))?.role == .voter)
        } else {
            guard case .refused(let reason, retry: true)? = replies.first?.outcome else {
                Issue.record("\(replies)")
                return
            }
            #expect(reason.contains("quorum-exporter members promote d"))
            #expect(node.node.published.status.membership?.member(NodeID(9))?.role == .learner)
        }
    }

    @Test func aNodeThatIsToldThatItWasRemovedEnds() throws {
        var node = try TestedNode(.joining, firstPeers: [PeerEndpoint(name: nil, address: "b:1")])
        let (b, c) = (node.meet(Guests.hello("b", incarnation: 2)), node.meet(Guests.hello("c", incarnation: 3)))
        let asked = node.pass(.milliseconds(600)).frames(to: NodeID(2))
        guard case .joinRequest(let request)? = asked.first else {
            Issue.record("\(asked)")
            return
        }
        let reply = Frame.joinReply(JoinReply(sequence: request.sequence, outcome: .removed("gone")))
        node.take(.network(.frame(reply, on: c)))
        #expect(!node.node.hasEnded, "another node than the one that was asked")
        #expect(node.take(.network(.frame(reply, on: b))).last == .end(.removed))
        #expect(node.node.hasEnded)
        #expect(node.take(.portsOpened).isEmpty, "nothing comes behind the end")
    }

    /// The connection that a crashed process has left may still be there when its successor connects.
    @Test func aNewerConnectionOfANodeReplacesTheOlderOne() throws {
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, member(2, "b")])])
        let older = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID, boot: 20))
        let hello = Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID, boot: 21)
        let effects = node.take(.network(.greeted(ConnectionID(90), Guests.inbound(hello))))
        guard case .close(older, let rejection?)? = effects.first else {
            Issue.record("\(effects)")
            return
        }
        #expect(rejection.reason == .nameTaken && rejection.text.contains("another process claims to be \"b\""))
        #expect(effects.contains(.accept(ConnectionID(90), isTrusted: true)))
        #expect(node.take(.network(.closed(older))).isEmpty, "its end is no news")
    }

    /// A member passes a request on to its leader, and the answer back.
    @Test func aRequestToJoinTravelsThroughAnyMember() throws {
        let members = [TestedNode.own, member(2, "b"), member(3, "c")]
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: members)])
        let leader = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let other = node.meet(Guests.hello("c", incarnation: 3, clusterID: TestedNode.clusterID))
        let heartbeat = Message(term: Term(2), body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        node.take(.network(.frame(.raft(heartbeat, nil), on: leader)))
        #expect(node.node.published.status.leader == NodeID(2))
        let connection = node.meet(guest)
        let passedOn = node.take(.network(.frame(join(guest, sequence: 5), on: connection))).frames(to: NodeID(2))
        guard case .joinRequest(let request)? = passedOn.first else {
            Issue.record("\(passedOn)")
            return
        }
        #expect(request.incarnation == NodeID(9))
        let reply = Frame.joinReply(JoinReply(sequence: request.sequence, outcome: .refused("full", retry: false)))
        #expect(node.take(.network(.frame(reply, on: other))).joinReplies(to: NodeID(9)).isEmpty, "only the leader answers")
        let answers = node.take(.network(.frame(reply, on: leader))).joinReplies(to: NodeID(9))
        #expect(answers == [JoinReply(sequence: 5, outcome: .refused("full", retry: false))])
    }

    @Test func aCommandIsForwardedToTheLeaderOnceAndItsOutcomeUnknownWhenTheLeaderIsLost() throws {
        let members = [TestedNode.own, member(2, "b"), member(3, "c")]
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: members)])
        let leader = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let heartbeat = Message(term: Term(2), body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        node.take(.network(.frame(.raft(heartbeat, nil), on: leader)))
        func remove(_ ticket: UInt64) -> NodeInput {
            .command(.changeMembership(.remove(NodeID(3))), ticket: ticket, within: .seconds(60))
        }
        guard case .operatorRequest(let request)? = node.take(remove(1)).frames(to: NodeID(2)).first else {
            Issue.record("not forwarded")
            return
        }
        let reply = OperatorReply(sequence: request.sequence, refusal: nil, index: LogIndex(8))
        #expect(node.take(.network(.frame(.operatorReply(reply), on: leader))) == [.respondToCommand(ticket: 1, .done(LogIndex(8)))])
        node.take(remove(2))
        node.take(.network(.closed(leader)))
        let answers = node.pass(.milliseconds(600))
        #expect(answers.contains(.respondToCommand(ticket: 2, .unknown(OperatorWords.leaderLost))))
        #expect(answers.frames(to: NodeID(2)).isEmpty || !answers.frames(to: NodeID(2)).contains { $0.isCommand }, "it is not repeated")
    }
}

extension Frame {
    fileprivate var isCommand: Bool { if case .operatorRequest = self { true } else { false } }

    /// The answer of a follower that has everything.
    fileprivate var answer: Frame? {
        guard case .raft(let message, let health) = self else { return nil }
        switch message.body {
        case .heartbeat(let heartbeat):
            return .raft(Message(term: message.term, body: .heartbeatReply(HeartbeatReply(round: heartbeat.round))), health?.onlyClock)
        case .append(let request):
            let last = LogIndex(request.previousIndex.rawValue + UInt64(request.entries.count))
            return .raft(Message(term: message.term, body: .appendReply(.accepted(match: last))), nil)
        default: return nil
        }
    }
}
