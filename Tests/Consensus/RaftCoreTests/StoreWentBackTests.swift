import Testing

@testable import RaftCore

/// A member returns with an older copy of its store, which is whole, and lacks entries that it has acknowledged.
@Suite struct StoreWentBackTests {
    /// Node 1 leads nodes 2 and 3, which have acknowledged everything; then node 3 comes back with its first entry only.
    private func leaderOfAMemberThatWentBack() throws -> Bench {
        var bench = Bench()
        bench.lead(with: [2])
        for _ in 0..<20 { _ = try bench.propose([UInt8](repeating: 1, count: 1_000)) }
        bench.confirm()
        bench.acknowledge([2, 3])
        bench.answerHeartbeat([2, 3])
        #expect(bench.node.status.failureTolerance == 1)
        bench.sent = []
        bench.facts = []
        bench.peerConnected(3)
        _ = try bench.propose()
        return bench
    }

    /// Lets time pass while node 3 answers: each append that follows an entry it has lost is rejected. Returns those it was sent.
    private func converse(_ bench: inout Bench, for beats: Int) -> [AppendRequest] {
        var received: [AppendRequest] = []
        for _ in 0..<beats {
            bench.confirm()
            bench.acknowledge([2])
            bench.answerHeartbeat([2, 3])
            for _ in 0..<100 {
                let appends = bench.takeSent().to(3).compactMap(\.body.append)
                if appends.isEmpty { break }
                received += appends
                for append in appends {
                    let reply = AppendReply.rejected(rejected: append.previousIndex, hint: index(1), hintTerm: term(1))
                    bench.receive(.appendReply(reply), term: bench.node.currentTerm.rawValue, from: 3)
                }
            }
            bench.pass(heartbeatInterval)
        }
        return received
    }

    @Test func aMemberThatLostWhatItAcknowledgedIsNamedAndAskedSeldom() throws {
        var bench = try leaderOfAMemberThatWentBack()
        let appends = converse(&bench, for: 100)
        #expect(bench.node.isLeader)
        #expect((3...25).contains(appends.count), "\(appends.count) appends in ten seconds")
        #expect(appends.count { !$0.entries.isEmpty } <= 2, "then it is only asked, and sent no entries")
        let named = bench.facts.filter { if case .storeWentBack = $0 { true } else { false } }
        #expect(named == [.storeWentBack(node(3), acknowledged: index(22), last: index(1))], "once")
    }

    @Test func itIsNoSpareAndNothingIsCommittedOnItsWord() throws {
        var bench = try leaderOfAMemberThatWentBack()
        _ = converse(&bench, for: 20)
        #expect(bench.node.status.failureTolerance == 0)
        #expect(throws: TransferRefusal.noSuchVoter) { try bench.transfer(to: 3) }
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.remove(node(2))) }
        bench.sent = []
        bench.answerHeartbeat([3])
        #expect(bench.sent.to(3).compactMap(\.body.heartbeat).allSatisfy { $0.commit == .zero })
    }

    /// The member still responds, but nothing can be committed before a new term compares the logs again.
    @Test func aLeaderWhoseMajorityNeedsItStepsDown() throws {
        var bench = try leaderOfAMemberThatWentBack()
        _ = converse(&bench, for: 20)
        for _ in 0..<12 {
            bench.answerHeartbeat([3])
            bench.pass(heartbeatInterval)
        }
        #expect(!bench.node.isLeader)
    }

    /// A peer with denials gets only empty appends, and outside the probing nothing would bound their number.
    @Test func anOlderAcknowledgementDoesNotEndTheProbingAfterADenial() {
        var progress = Progress(next: index(6))
        _ = progress.acknowledged(through: index(5))
        progress.sent(through: index(7), bytes: 1, now: .start)
        progress.reconnected()
        progress.sent(through: index(7), bytes: 1, now: .start)
        #expect(progress.rejected(at: index(5), resume: index(4)) == .denial)
        _ = progress.acknowledged(through: index(3))
        #expect(!progress.maySend(limits: RaftConfiguration.Limits()))
        _ = progress.acknowledged(through: index(5))
        #expect(progress.maySend(limits: RaftConfiguration.Limits()) && progress.trustedMatch == index(5))
    }

    /// Nothing is in flight then, so only a further proposal would show that the peer lacks entries.
    @Test func anOlderAcknowledgementThatEndsTheProbingSkipsNoEntry() {
        var progress = Progress(next: index(8))
        progress.sent(through: index(7), bytes: 0, now: .start)
        _ = progress.acknowledged(through: index(6))
        #expect(progress.next == index(7))
    }

    @Test func aLateDenialIsForgottenOnceTheMemberShowsThatItHasTheEntry() throws {
        var bench = try leaderOfAMemberThatWentBack()
        let late = Message.Body.appendReply(.rejected(rejected: index(22), hint: index(1), hintTerm: term(1)))
        for _ in 0..<2 { bench.receive(late, term: bench.node.currentTerm.rawValue, from: 3) }
        bench.confirm()
        bench.acknowledge([2, 3])
        bench.receive(late, term: bench.node.currentTerm.rawValue, from: 3)
        #expect(!bench.facts.contains { if case .storeWentBack = $0 { true } else { false } })
        #expect(bench.node.status.failureTolerance == 1)
    }
}
