import Testing

@testable import RaftCore

/// Node 1 runs on an older copy of its store, while node 2 leads.
@Suite struct HealingBesideLeaderTests {
    /// The copy ends at entry 2 of term 2.
    private func restored(voters: Int = 3, floor: UInt64 = 5) -> Bench {
        var bench = Bench(voters: voters, term: 2, terms: [2])
        bench.greeted(by: 2, floor: StoreFloor(index: index(floor), term: term(2)))
        bench.confirm()
        return bench
    }

    /// The unheard voter is a candidate of a later term, and holds the forgotten vote.
    @Test func itWaitsForTheReplyOfEveryVoter() {
        var bench = restored(voters: 5)
        bench.isRefused(by: [2, 3, 4], term: 2)
        bench.hearsLeader(of: 2, heartbeats: 600)
        #expect(bench.outcomes == [] && bench.node.currentTerm == term(2))
        #expect(bench.node.status.healing == HealingStatus(healing: [node(1)], awaited: [node(5)], newest: node(1), hasLeader: true))
        bench.isRefused(by: [5], term: 9)
        bench.hearsLeader(of: 2, heartbeats: 1)
        #expect(bench.outcomes == [.healsBesideLeader] && bench.node.currentTerm == term(10))
    }

    @Test(arguments: [(32, .healsBesideLeader), (33, .cannotHeal(.leaderWorks))] as [(UInt64, RaftFact)])
    func itHealsWithinThirtyEntriesOfTheHighestFloor(floor: UInt64, outcome: RaftFact) {
        var bench = restored()
        bench.greeted(by: 3, floor: StoreFloor(index: index(floor), term: term(2)))
        bench.greeted(by: 2, floor: StoreFloor(index: index(5), term: term(2)))
        bench.isRefused(by: [2, 3], term: 2)
        bench.hearsLeader(of: 2)
        #expect(bench.outcomes == [outcome])
    }

    /// Otherwise a disk that takes no write would cost an election at each start.
    @Test func theVotersHearOfTheNewTermOnlyOnceItIsDurable() {
        var bench = restored()
        bench.isRefused(by: [2, 3], term: 2)
        bench.hearsLeader(of: 2, heartbeats: 45)
        #expect(bench.outcomes == [.healsBesideLeader] && bench.takeSent().bodies.allSatisfy { $0.preVoteRequest != nil })
        bench.confirm()
        let news = Message(term: term(3), body: .heartbeatReply(HeartbeatReply(round: 0)))
        #expect(bench.sent.to(2).contains(news) && bench.sent.to(3).contains(news))
    }

    /// The log has 100 entries of term 2, and then so many of term 4.
    @Test(
        arguments: [
            // One healing of the other copy is forgiven, and so is one lost election at any time.
            (0, 4, 4, true), (9, 5, 9, true),
            // This copy has healed in term 4, and the other one has healed since.
            (9, 6, 6, false), (59, 6, 6, false), (61, 6, 6, true),
            // This copy has caused two elections, and stored nothing of them.
            (0, 6, 6, false),
        ] as [(Int, UInt64, UInt64, Bool)])
    func twoCopiesDoNotHealInTurn(later: Int, floorTerm: UInt64, leaderTerm: UInt64, heals: Bool) {
        let terms: [UInt64] = Array(repeating: 2, count: 99) + Array(repeating: 4, count: later)
        var bench = Bench(term: terms.last ?? 0, terms: terms)
        bench.greeted(by: 2, floor: StoreFloor(index: index(UInt64(110 + later)), term: term(floorTerm)))
        bench.confirm()
        bench.isRefused(by: [2, 3], term: leaderTerm)
        bench.hearsLeader(of: leaderTerm)
        #expect(bench.outcomes == [heals ? .healsBesideLeader : .cannotHeal(.leaderWorks)])
    }

    @Test(arguments: [3, 5], 1...10 as ClosedRange<UInt64>)
    func eachLossOfTheLastWritesCostsOneElection(voters: Int, seed: UInt64) {
        var cluster = Cluster(voters: voters, seed: seed)
        cluster.elect(1)
        for losses in 1...5 {
            let follower: UInt64 = cluster.leader == 2 ? 3 : 2
            let copy = cluster.hosts[Int(follower) - 1].disk
            for _ in 0..<3 { _ = cluster.propose(cluster.leader ?? 1) }
            cluster.beat(2)
            cluster.putBack(copy, at: follower)
            cluster.restart(follower)
            cluster.run(for: .seconds(12))
            #expect(cluster.isLevel && cluster.hosts.allSatisfy { $0.node?.isHealing == false })
            #expect(cluster.checker.leaders.count == 1 + losses)
        }
        #expect(cluster.checker.violations == [])
    }

    /// Each copy gets the address in turn, in a new process, and keeps it for some seconds.
    @Test(arguments: [3, 5], [4_050, 4_500, 5_000, 6_000, 8_000])
    func twoCopiesUnderASupervisorCostAtMostThreeElections(voters: Int, milliseconds: Int) {
        var cluster = Cluster(voters: voters)
        cluster.elect(1)
        for _ in 0..<70 { _ = cluster.propose(1) }
        cluster.beat(2)
        var other = cluster.hosts[2].disk
        _ = cluster.propose(1)
        cluster.beat(2)
        var floor = cluster.floor(of: 3)
        var healings = 0
        for _ in 0..<20 {
            healings += cluster.hosts[2].facts.count { $0 == .healsBesideLeader }
            let stopped = cluster.hosts[2].disk
            floor = floor.raised(by: stopped.end.index > floor.index ? StoreFloor(index: stopped.end.index, term: stopped.end.term) : nil)
            cluster.putBack(other, at: 3)
            cluster.hosts[2].floor = floor
            cluster.restart(3)
            cluster.run(for: .milliseconds(milliseconds))
            other = stopped
        }
        #expect((1...3).contains(healings), "\(healings)")
    }
}

extension Bench {
    fileprivate var outcomes: [RaftFact] { facts.filter { $0 == .healsBesideLeader || $0 == .cannotHeal(.leaderWorks) } }

    fileprivate mutating func isRefused(by voters: [UInt64], term: UInt64) {
        for voter in voters { receive(.preVoteReply(VoteReply(refusal: .leaderAlive)), term: term, from: voter) }
    }

    /// By default, just long enough to show that the leader works without this node.
    fileprivate mutating func hearsLeader(of term: UInt64, heartbeats: Int = 41) {
        for _ in 0..<heartbeats {
            receive(.heartbeat(Heartbeat(commit: .zero, round: 1)), term: term, from: 2)
            pass(heartbeatInterval)
        }
    }
}
