import Testing

@testable import RaftCore

/// Node 1 runs on an older copy of its store, which ends at entry 2 of term 2. It once had entry 5.
@Suite struct HealingTests {
    private static let floor = StoreFloor(index: index(5), term: term(2))

    private func restored(voters: Int = 3) -> Bench {
        var bench = Bench(voters: voters, term: 2, terms: [2])
        bench.greeted(by: 2, floor: Self.floor)
        bench.confirm()
        return bench
    }

    /// It has heard both others, and has begun term 3.
    private func catchingUp() -> Bench {
        var bench = restored()
        for voter: UInt64 in [2, 3] { bench.grantsPreVote(to: voter, term: 3, last: 2) }
        return bench
    }

    // MARK: Weaker rules that fail

    /// The unheard voter may be a candidate that holds the forgotten vote, in a term that nobody else knows.
    @Test func aMajorityOfTheVotersIsNotEnough() {
        var bench = restored(voters: 5)
        for voter: UInt64 in [2, 3, 4] { bench.grantsPreVote(to: voter, term: 3, last: 5) }
        bench.hear(2, term: 3)
        #expect(bench.node.currentTerm == term(2) && bench.node.currentLeader == nil)
        bench.grantsPreVote(to: 5, term: 10, last: 5)
        #expect(bench.node.currentTerm == term(10))
    }

    /// A voter that is still in the old term can store more, which the old leader commits with a forgotten acknowledgement.
    @Test func aPositionCountsOnlyOnceItsSenderIsInTheNewTerm() {
        var bench = catchingUp()
        let early = [bench.grantsPreVote(to: 2, term: 4, last: 5), bench.grantsVote(to: 2, term: 4, last: 5)]
        bench.grantsPreVote(to: 3, term: 4, last: 5)
        let late = [bench.grantsPreVote(to: 2, term: 5, last: 5), bench.grantsVote(to: 2, term: 5, last: 5)]
        #expect(early == [false, false] && late == [true, true])
    }

    @Test func anyNodeTellsItsPositionOnlyOnceItsTermIsDurable() {
        var bench = Bench()
        bench.fire()
        #expect(bench.takeSent().count == 2)
        bench.receive(.preVoteReply(VoteReply(refusal: .staleTerm)), term: 7, from: 2)
        bench.fire()
        #expect(bench.sent == [])
        bench.confirm()
        #expect(bench.sent.map(\.message.term) == [term(8), term(8)])
    }

    /// Half healed, it has passed its floor, so no hello would stop it.
    @Test func aRestartKeepsTheMark() throws {
        var bench = catchingUp()
        bench.append((3...6).map { command($0, 2) }, term: 4)
        let stored = try #require(bench.writes.compactMap(\.hardState).last)
        var again = Bench(term: stored.term.rawValue, votedFor: stored.votedFor?.rawValue, terms: [2, 2, 2, 2, 2])
        let isGranted = again.grantsVote(to: 3, term: 5, last: 6)
        #expect(!isGranted)
    }

    /// It would win with the vote of node 3, which lags.
    @Test(arguments: [(5, false), (2, true)] as [(UInt64, Bool)])
    func itCampaignsOnlyWithTheNewestLog(newest: UInt64, campaigns: Bool) {
        var bench = catchingUp()
        bench.grantsPreVote(to: 2, term: 4, last: newest)
        bench.grantsPreVote(to: 3, term: 4, last: 2)
        bench.fire()
        bench.receive(.preVoteReply(VoteReply()), term: 4, from: 3)
        #expect(bench.node.isCampaigning == campaigns)
    }

    /// The newest log is lost too, and nobody could match its first position.
    @Test func theLatestPositionCounts() {
        var bench = catchingUp()
        bench.grantsPreVote(to: 2, term: 4, last: 9)
        let before = bench.grantsPreVote(to: 3, term: 4, last: 5)
        bench.grantsPreVote(to: 2, term: 4, last: 3)
        let after = bench.grantsPreVote(to: 3, term: 4, last: 5)
        #expect(!before && after)
    }

    /// That leader would go by the old `match`, and tell the node to commit entries that it has not compared.
    @Test func itFollowsNoLeaderOfATermThatItHasForgotten() {
        var bench = catchingUp()
        bench.receive(.heartbeat(Heartbeat(commit: index(5), round: 9)), term: 2, from: 2)
        #expect(bench.node.currentLeader == nil && bench.node.commitIndex == .zero)
        #expect(bench.sent.to(2).last == Message(term: term(3), body: .heartbeatReply(HeartbeatReply(round: 0))))
    }

    // MARK: The end of the healing

    @Test func theMarkGoesOnceAnEntryOfTheNewTermIsDurable() {
        var bench = catchingUp()
        bench.append([command(3, 2), noop(4, 4)], term: 4)
        bench.receive(.timeoutNow, term: 4, from: 2)
        #expect(bench.node.isHealing && !bench.node.isCampaigning)
        bench.confirm()
        #expect(bench.facts.last == .healed && bench.writes.last?.hardState == HardState(term: term(4)))
    }

    @Test(arguments: [(31, false), (41, true)])
    func anOldCopyGivesUpOnlyBesideALeaderThatOutlastsALostMajority(heartbeats: Int, givesUp: Bool) {
        var bench = restored()
        bench.greeted(by: 3, floor: StoreFloor(index: index(33), term: term(2)))
        // A leader that is frozen in between has not lasted.
        for _ in 0..<2 {
            for _ in 0..<heartbeats {
                bench.receive(.heartbeat(Heartbeat(commit: .zero, round: 1)), term: 2, from: 2)
                bench.pass(heartbeatInterval)
            }
            bench.pass(electionTimeout * 2)
        }
        #expect(bench.facts.contains(.cannotHeal(.leaderWorks)) == givesUp)
        #expect(bench.sent.bodies.allSatisfy { $0.preVoteRequest?.isHealing == true })
    }

    @Test(arguments: [(1, 1, 1), (3, 4, 3), (3, 1, 4)] as [(Int, UInt64, Int)])
    func itGivesUpWhenItCannotKnowTheVoters(voters: Int, id: UInt64, named: Int) {
        var bench = Bench(voters: voters, learners: 1, id: id)
        bench.greeted(by: 2, floor: Self.floor, voters: membership(voters: named).voters)
        #expect(!bench.facts.contains(.cannotHeal(.otherVoters)), "the next start must find the mark")
        bench.confirm()
        #expect(bench.facts.contains(.cannotHeal(.otherVoters)))
    }

    @Test func aFloorFromBeforeALaterLeaderIsOnlyReported() {
        var bench = Bench(term: 3, terms: [2, 3])
        bench.greeted(by: 2, floor: Self.floor)
        #expect(!bench.node.isHealing && bench.facts == [.entriesLost(through: index(5))])
    }

    @Test func theStatusNamesWhoIsAwaitedAndWhoHasTheNewestLog() {
        var bench = restored()
        bench.grantsPreVote(to: 2, term: 3, last: 5)
        #expect(bench.node.status.healing == HealingStatus(healing: [node(1)], awaited: [node(3)], newest: node(2)))
        bench.pass(electionTimeout * 6)
        #expect(bench.node.status.healing?.awaited == [node(2), node(3)])
    }

    /// Both followers go back while their leader runs.
    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func aRestoredMajorityReturnsWithTheLeadersData(seed: UInt64) {
        var cluster = Cluster(seed: seed)
        cluster.elect(1)
        let copies = cluster.hosts.map(\.disk)
        for _ in 0..<3 { _ = cluster.propose(1) }
        cluster.beat(2)
        let committed = cluster.checker.committed
        for number: UInt64 in [2, 3] {
            cluster.putBack(copies[Int(number) - 1], at: number)
            cluster.restart(number)
        }
        cluster.run(for: .seconds(10), until: \.isLevel)
        #expect(cluster.hosts.allSatisfy { $0.node?.isHealing == false && $0.disk.entries.starts(with: committed) })
        #expect(cluster.checker.violations == [])
    }
}

extension Bench {
    /// The candidate's log ends in term 2.
    @discardableResult
    fileprivate mutating func grantsPreVote(to peer: UInt64, term: UInt64, last: UInt64) -> Bool {
        receive(.preVoteRequest(VoteRequest(lastLogIndex: index(last), lastLogTerm: Term(2))), term: term, from: peer)
        confirm()
        return takeSent().bodies.contains(.preVoteReply(VoteReply()))
    }

    fileprivate mutating func grantsVote(to peer: UInt64, term: UInt64, last: UInt64) -> Bool {
        receive(.voteRequest(VoteRequest(lastLogIndex: index(last), lastLogTerm: Term(2))), term: term, from: peer)
        confirm()
        return takeSent().bodies.contains(.voteReply(VoteReply()))
    }

    fileprivate mutating func append(_ entries: [LogEntry], term: UInt64) {
        receive(
            .append(AppendRequest(previousIndex: index(2), previousTerm: Term(2), entries: entries, commit: .zero)), term: term, from: 2)
    }
}
