import Testing

@testable import RaftCore

/// A leader that disappears without closing its connections.
@Suite struct SilentLeaderTests {
    private let level = VoteRequest(lastLogIndex: index(1), lastLogTerm: term(1))

    /// The time from the last heartbeat of node 1 to the next leader, and the number of terms that it took.
    private func failover(voters: Int, seed: UInt64, _ prepare: (inout Cluster) -> Void = { _ in }) -> (time: Duration, terms: UInt64) {
        var cluster = Cluster(voters: voters, seed: seed)
        cluster.elect(1)
        cluster.beat()
        let (began, former) = (cluster.now, cluster.hosts[0].disk.hardState.term)
        prepare(&cluster)
        cluster.crash(1)
        let isElected = cluster.run(for: electionTimeout * 10) { $0.leader != nil }
        #expect(isElected, "seed \(seed)")
        let newest = cluster.hosts.map(\.disk.hardState.term).max() ?? former
        return (cluster.now - began, newest.rawValue - former.rawValue)
    }

    @Test(arguments: 2...7) func turnsAreApartAndLieBetweenOneAndTwoTimeouts(voters: Int) {
        for leader in 1...UInt64(voters) {
            let waits = (1...UInt64(voters)).filter { $0 != leader }.map { id in
                var bench = Bench(voters: voters, id: id, seed: leader * 8 + id)
                bench.hear(leader, term: 1)
                return bench.node.nextDeadline - bench.now
            }
            #expect(waits.allSatisfy { $0 > electionTimeout && $0 < electionTimeout * 2 })
            #expect(zip(waits, waits.dropFirst()).allSatisfy { $1 - $0 > electionTimeout / 10 })
        }
    }

    @Test(arguments: [3, 5, 7]) func oneElectionRightAfterTheTimeoutReplacesIt(voters: Int) {
        for seed in 1...20 as ClosedRange<UInt64> {
            let (time, terms) = failover(voters: voters, seed: seed)
            #expect(time > electionTimeout && time < electionTimeout * 1.15 && terms == 1, "seed \(seed): \(time), \(terms) terms")
        }
    }

    @Test func aFirstFollowerThatIsDeadOrBehindCostsOneTurn() {
        for seed in 1...20 as ClosedRange<UInt64> {
            let dead = failover(voters: 5, seed: seed) { $0.crash(2) }
            let behind = failover(voters: 3, seed: seed) { cluster in
                cluster.isolate(2)
                _ = cluster.propose(1)
                cluster.settle()
                cluster.cut = []
            }
            #expect([dead, behind].allSatisfy { $0.time < electionTimeout * 1.4 && $0.terms == 1 }, "seed \(seed): \(dead), \(behind)")
        }
    }

    /// The other voters wait for any time between one and two election timeouts.
    @Test(arguments: [1, 2]) func aFollowerThatIgnoresTurnsSeldomSplitsTheVote(position: Int) {
        let splits = (0..<100).count { step in
            let outcome = failover(voters: 3, seed: UInt64(step)) { cluster in
                let deadline = cluster.now + electionTimeout + electionTimeout * step / 100
                cluster.hosts[position].node?.electionDeadline = deadline
            }
            return outcome.terms > 1
        }
        #expect(splits <= 3)
    }

    @Test func grantedPreVotesPostponeATurnButNotBeyondTwoTimeouts() {
        var bench = Bench(voters: 3, id: 3)
        bench.hear(1, term: 1)
        let (heard, turn) = (bench.now, bench.node.nextDeadline)
        bench.receive(.preVoteRequest(level), term: 2, from: 2)
        #expect(bench.node.nextDeadline == turn, "it was refused")
        bench.freeze(electionTimeout)
        for _ in 0..<7 {
            bench.freeze(electionTimeout / 10)
            bench.receive(.preVoteRequest(level), term: 2, from: 2)
            #expect((electionTimeout * 1.75..<electionTimeout * 2).contains(bench.node.nextDeadline - heard))
        }
    }
}
