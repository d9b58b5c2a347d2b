import Testing

@testable import RaftCore

/// Links that are long or narrow.
@Suite struct SlowLinkTests {
    private func leader() -> Bench {
        var bench = Bench()
        bench.lead(with: [2])
        bench.acknowledge([2])
        return bench
    }

    private func follower() -> Bench {
        var bench = Bench()
        bench.hear(2, term: 2)
        return bench
    }

    private func refusal(of bench: inout Bench) -> VoteRefusal? {
        bench.sent = []
        bench.receive(.preVoteRequest(VoteRequest(lastLogIndex: index(9), lastLogTerm: term(2))), term: 3, from: 3)
        return bench.takeSent().to(3).compactMap { if case .preVoteReply(let reply) = $0.body { reply.refusal } else { nil } }.first
    }

    @Test(arguments: [(1, 1_000), (125, 1_000), (300, 2_400), (5_000, 3_000)])
    func silenceMayLastEightRoundTripsUpToThreeTimeouts(roundTrip: Int, limit: Int) {
        var (leading, following) = (leader(), follower())
        leading.node.measured(roundTrip: .milliseconds(roundTrip))
        following.node.measured(roundTrip: .milliseconds(roundTrip))
        following.hear(2, term: 2)
        leading.pass(.milliseconds(limit - 1))
        following.pass(.milliseconds(limit - 1))
        #expect(leading.node.isLeader && following.sent.isEmpty && refusal(of: &following) == .leaderAlive)
        leading.pass(.milliseconds(1))
        following.pass(.milliseconds(1))
        #expect(!leading.node.isLeader && refusal(of: &following) == nil)
    }

    @Test func aFollowerThatReceivesALargeMessageStaysLoyalAndSaysSo() {
        var bench = follower()
        for _ in 0..<10 {
            bench.receiving(from: 2)
            #expect(bench.takeSent().bodies == [.heartbeatReply(HeartbeatReply(round: 0))])
            bench.pass(electionTimeout * 2)
            #expect(bench.sent.isEmpty && refusal(of: &bench) == .leaderAlive)
        }
        bench.pass(electionTimeout * 2)
        #expect(bench.node.currentLeader == nil, "the transfer has stopped")
    }

    @Test func aFollowerThatAbandonsItsLeaderVotesForOthersAndKeepsItsQuorumMeanwhile() {
        var bench = follower()
        bench.receiving(from: 2)
        bench.node.abandonLeader(now: bench.now)
        bench.sent = []
        bench.receiving(from: 2)
        #expect(bench.takeSent().to(2).contains { $0.body == .heartbeatReply(HeartbeatReply(round: 0)) })
        #expect(bench.node.currentLeader == nil && refusal(of: &bench) == nil)
        bench.hear(2, term: 2)
        #expect(refusal(of: &bench) == .leaderAlive, "the message has arrived")
    }

    @Test func aFollowerThatHasAbandonedItsLeaderBlamesTheLink() {
        var bench = follower()
        bench.node.abandonLeader(now: bench.now)
        bench.lead(with: [3])
        #expect(bench.node.electionCause == .slowLink)
    }

    @Test func afterATransferTheUsualTimeoutHolds() {
        var bench = follower()
        bench.receiving(from: 2)
        bench.hear(2, term: 2)
        bench.pass(electionTimeout * 3 / 2)
        #expect(bench.node.currentLeader == nil)
    }

    @Test func aLargeMessageOfAnotherNodeIsNoSignOfTheLeader() {
        var bench = follower()
        bench.receiving(from: 3)
        #expect(bench.sent.isEmpty)
        bench.pass(electionTimeout * 3 / 2)
        #expect(bench.node.currentLeader == nil)
    }

    @Test(arguments: [false, true]) func aTransferKeepsTheLeaderButProvesNothingAndIsNotRepeated(isUpload: Bool) throws {
        var bench = leader()
        _ = try bench.propose()
        _ = try bench.requestLeadershipCheck()
        bench.sent = []
        for _ in 0..<10 {
            if isUpload { bench.receiving(from: 2) } else { bench.receive(.heartbeatReply(HeartbeatReply(round: 0)), term: 2, from: 2) }
            bench.pass(electionTimeout * 2)
        }
        #expect(bench.node.isLeader && bench.leadershipChecks.isEmpty)
        #expect(bench.sent.to(2).compactMap(\.body.append).isEmpty)
        bench.pass(electionTimeout)
        #expect(!bench.node.isLeader, "the transfer has stopped")
    }

    @Test func lateAnswersToEarlierHeartbeatsRepeatNothing() throws {
        var bench = leader()
        let round = try #require(bench.node.role.leading?.round)
        _ = try bench.propose()
        bench.sent = []
        bench.pass(heartbeatInterval * 9)
        bench.receive(.heartbeatReply(HeartbeatReply(round: round)), term: 2, from: 2)
        #expect(bench.sent.to(2).compactMap(\.body.append).isEmpty)
    }
}
