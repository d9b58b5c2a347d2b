import Testing

@testable import RaftCore

/// Node 4 is not in the configuration of the node under test, and claims to lead a later term.
@Suite struct NonMemberTests {
    private static let heartbeat = Message.Body.heartbeat(Heartbeat(commit: .zero, round: 1))
    private static let claims: [Message.Body] = [
        heartbeat, .timeoutNow, .append(AppendRequest(previousIndex: index(1), previousTerm: term(1), entries: [], commit: .zero)),
        .snapshotChunk(
            SnapshotChunk(
                position: LogPosition(index: index(9), term: term(1)), membership: membership(voters: 4), membershipIndex: index(2),
                checksum: 0, totalBytes: 2, offset: 0, bytes: [0])),
    ]

    @Test(arguments: claims, [false, true]) func `it is ignored for one election timeout`(claim: Message.Body, leads: Bool) {
        var bench = Bench()
        if leads { bench.lead(with: [2]) } else { bench.hear(2, term: 1) }
        let (before, deadline) = (bench.node.inspection, bench.node.nextDeadline)
        bench.freeze(electionTimeout - .milliseconds(1))
        bench.receive(claim, term: 7, from: 4)
        #expect(bench.node.inspection == before)
        #expect(bench.node.nextDeadline == deadline)
        #expect(bench.sent.isEmpty)
        bench.freeze(.milliseconds(1))
        bench.receive(claim, term: 7, from: 4)
        #expect(bench.node.currentTerm >= term(7))
    }

    @Test func `a lagging follower joins a new voter that the leader has handed over to`() throws {
        let entries = log(membership(voters: 3)) + [LogEntry(index: index(2), term: term(1), content: .membership(membership(voters: 4)))]
        var (lagging, successor) = (Bench(), Bench(id: 4, entries: entries))
        lagging.hear(2, term: 1)
        successor.receive(.timeoutNow, term: 1, from: 2)
        successor.confirm()
        for voter: UInt64 in [2, 3] { successor.receive(.voteReply(VoteReply()), term: 2, from: voter) }
        successor.confirm()
        var followed: [NodeID?] = []
        for _ in 0..<20 {
            for message in successor.takeSent().to(1) { lagging.receive(message.body, term: message.term.rawValue, from: 4) }
            lagging.confirm()
            for message in lagging.takeSent().to(4) { successor.receive(message.body, term: message.term.rawValue, from: 1) }
            followed.append(lagging.node.currentLeader)
            successor.answerHeartbeat([2, 3])
            lagging.pass(heartbeatInterval)
            successor.pass(heartbeatInterval)
        }
        #expect(followed.firstIndex(of: node(4)) == 10)
        #expect(lagging.node.membership == membership(voters: 4))
        #expect(successor.node.isLeader && successor.node.currentTerm == term(2))
    }
}
