import Testing

@testable import RaftCore

/// Proof that a node leads, by a round sent after the request (§8; thesis §6.4).
@Suite struct ProofTests {
    private func leader(voters: Int = 3, learners: Int = 0) -> Bench {
        var bench = Bench(voters: voters, learners: learners)
        bench.lead(with: Array((1...UInt64(voters)).dropFirst()))
        return bench
    }

    private func reply(_ round: UInt64) -> Message.Body { .heartbeatReply(HeartbeatReply(round: round)) }

    @Test func aRequestSendsARoundAtOnceAndAMajorityOfAnswersProvesIt() throws {
        var bench = leader(voters: 5)
        bench.acknowledge([2, 3])
        bench.sent = []
        let id = try bench.requestLeadershipCheck()
        #expect(bench.sent.bodies.compactMap(\.heartbeat?.round) == [2, 2, 2, 2])
        bench.receive(reply(2), term: 2, from: 2)
        #expect(bench.leadershipChecks == [])
        bench.receive(reply(2), term: 2, from: 2)
        #expect(bench.leadershipChecks == [], "one voter answers twice")
        bench.receive(reply(2), term: 2, from: 3)
        #expect(bench.leadershipChecks == [LeadershipCheckResult(id: id, result: .confirmed(readIndex: index(2), term: term(2)))])
    }

    @Test func answersToRoundsSentBeforeTheRequestProveNothing() throws {
        var bench = leader()
        bench.pass(heartbeatInterval)
        _ = try bench.requestLeadershipCheck()
        bench.receive(reply(1), term: 2, from: 2)
        bench.receive(reply(2), term: 2, from: 3)
        #expect(bench.leadershipChecks == [])
        bench.receive(reply(3), term: 2, from: 3)
        #expect(bench.leadershipChecks.count == 1)
    }

    /// A round of term 1, answered by a follower of term 2 before this node came to lead term 2, says nothing of a round of term 2 with
    /// the same number.
    @Test func anAnswerToARoundOfAnEarlierTermProvesNothing() throws {
        var follower = Bench(id: 2, term: 2, votedFor: 1)
        follower.receive(.heartbeat(Heartbeat(commit: .zero, round: 2)), term: 1, from: 1)
        let answer = try #require(follower.takeSent().first)
        var bench = leader()
        bench.acknowledge([2, 3])
        _ = try bench.requestLeadershipCheck()
        #expect(bench.node.role.leading?.round == 2 && answer.message.term == bench.node.term)
        bench.receive(answer.message.body, term: 2, from: 2)
        #expect(bench.leadershipChecks == [] && bench.facts.isEmpty)
        bench.receive(reply(2), term: 2, from: 2)
        #expect(bench.leadershipChecks.count == 1)
    }

    @Test func aLaterRoundProvesEarlierRequestsTogether() throws {
        var bench = leader()
        _ = try bench.requestLeadershipCheck()
        _ = try bench.requestLeadershipCheck()
        bench.pass(heartbeatInterval)
        bench.answerHeartbeat([3])
        #expect(bench.leadershipChecks.map(\.id) == [LeadershipCheckID(1), LeadershipCheckID(2)])
    }

    @Test func requestsBetweenTwoLooksShareOneRound() throws {
        var bench = leader()
        let before = bench.node.role.leading?.round ?? 0
        for _ in 0..<10 { _ = try bench.node.requestLeadershipCheck(now: bench.now) }
        _ = try bench.requestLeadershipCheck()
        #expect(bench.node.role.leading?.round == before + 1)
    }

    @Test func learnersStrangersAndOtherTermsProveNothing() throws {
        var bench = leader(voters: 3, learners: 2)
        _ = try bench.requestLeadershipCheck()
        for peer in [4, 5, 9] as [UInt64] { bench.receive(reply(2), term: 2, from: peer) }
        bench.receive(reply(2), term: 1, from: 2)
        #expect(bench.leadershipChecks == [])
        #expect(bench.node.isLeader)
    }

    @Test func anAnswerOfAHigherTermEndsLeadershipAndSaysSo() throws {
        var bench = leader()
        let ids = [try bench.requestLeadershipCheck(), try bench.requestLeadershipCheck()]
        bench.receive(reply(2), term: 3, from: 2)
        #expect(bench.leadershipChecks == ids.map { LeadershipCheckResult(id: $0, result: .leadershipLost) })
        #expect(throws: LeadershipCheckRefusal.notLeader) { try bench.requestLeadershipCheck() }
    }

    @Test func theReadIndexIsAtLeastTheTermsFirstEntry() throws {
        var bench = Bench(term: 3, terms: [2, 3, 3])
        bench.lead(with: [2])
        _ = try bench.requestLeadershipCheck()
        bench.answerHeartbeat([2])
        #expect(
            bench.leadershipChecks.map(\.result) == [.confirmed(readIndex: index(5), term: term(4))],
            "nothing before tells what is committed")
        #expect(bench.node.commitIndex == .zero)
        bench.acknowledge([2])
        _ = try bench.propose()
        bench.confirm()
        bench.acknowledge([2])
        _ = try bench.requestLeadershipCheck()
        bench.answerHeartbeat([2])
        #expect(bench.leadershipChecks.last?.result == .confirmed(readIndex: index(6), term: term(4)))
    }

    @Test func theReadIndexIsThatOfTheRequestNotOfTheAnswer() throws {
        var bench = leader()
        bench.acknowledge([2])
        _ = try bench.requestLeadershipCheck()
        _ = try bench.propose()
        bench.confirm()
        bench.acknowledge([2])
        bench.answerHeartbeat([2])
        #expect(bench.leadershipChecks.map(\.result) == [.confirmed(readIndex: index(2), term: term(2))])
    }

    @Test func oneVoterAloneIsItsOwnProof() throws {
        var bench = leader(voters: 1)
        _ = try bench.requestLeadershipCheck()
        #expect(bench.leadershipChecks.count == 1)
    }

    @Test func requestsAreBoundedAndRefusedByWhoDoesNotLead() throws {
        var follower = Bench()
        #expect(throws: LeadershipCheckRefusal.notLeader) { try follower.requestLeadershipCheck() }
        var bench = leader()
        for _ in 0..<RaftNode.maximumLeadershipChecks { _ = try bench.requestLeadershipCheck() }
        #expect(throws: LeadershipCheckRefusal.tooManyWaiting) { try bench.requestLeadershipCheck() }
        bench.answerHeartbeat([2])
        #expect(bench.leadershipChecks.count == RaftNode.maximumLeadershipChecks)
        _ = try bench.requestLeadershipCheck()
    }

    /// The old leader is cut off and does not know; another one leads and has committed more.
    @Test func aDeposedLeaderProvesNothing() {
        var cluster = Cluster()
        cluster.elect(1)
        cluster.isolate(1)
        cluster.run(for: electionTimeout * 0.95)
        #expect(cluster.hosts[0].node?.isLeader == true)
        let isTaken = cluster.requestLeadershipCheck(1)
        #expect(isTaken)
        cluster.run(for: electionTimeout * 5) { $0.leader.map { leader in leader != 1 } ?? false }
        #expect(cluster.hosts[0].leadershipChecks.map(\.result) == [.leadershipLost])
        #expect(cluster.checker.violations == [])
    }
}
