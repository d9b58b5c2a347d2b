import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// How old a follower takes its copy of the view to be.
@Suite struct RoundDateTests {
    /// The age of each round at its arrival. The leader's clocks both read `proposed`, and all times are milliseconds.
    private func ages(_ rounds: [(proposed: Int64, arrival: Int64)]) -> [Int64] {
        var last: RoundDate?
        return rounds.map { round in
            let arrival = MonotonicInstant(nanoseconds: round.arrival * 1_000_000)
            let date = RoundDate(
                ClusterTime(milliseconds: UInt64(round.proposed)), WallTime(milliseconds: round.proposed), arrival: arrival, after: last)
            last = date
            return (arrival - date.at).wholeNanoseconds / 1_000_000
        }
    }

    @Test(arguments: [Int64(0), 20, 500]) func aBacklogIsOldUntilItsEnd(pause: Int64) {
        let timely: [(Int64, Int64)] = (0..<10).map { (turn: Int64) in (turn * 1_000, turn * 1_000) }
        let backlog: [(Int64, Int64)] = (0..<40).map { (turn: Int64) in (10_000 + turn * 1_000, 70_000 + turn * pause) }
        let found: [Int64] = ages(timely + backlog + [(90_000, 90_000)])
        #expect(found.prefix(10).allSatisfy { $0 == 0 })
        #expect(Array(found[10..<50]) == backlog.map { $0.1 - $0.0 })
        #expect(found.last == 0)
    }

    @Test func theEndOfAnHoursBacklogIsOldToo() {
        #expect(ages([(0, 0), (3_590_000, 3_600_000), (3_600_000, 3_600_000)]) == [0, 10_000, 0])
    }

    @Test func driftDoesNotAddUp() {
        #expect(ages((0...1_000).map { (turn: Int64) in (turn * 990, turn * 1_000) }).allSatisfy { $0 <= 20 })
    }

    /// The others have restarted, and their wall clocks have lost that minute too.
    @Test func roundsThatKeepThePaceAreNewWhateverTheLeadersClocksSay() {
        let found: [Int64] = ages([(0, 0)] + (1...6).map { (turn: Int64) in (turn * 1_000, 60_000 + turn * 1_000) })
        #expect(found.suffix(3) == [0, 0, 0])
    }

    @Test func aFollowerThatReturnsNeverTakesAnOldRoundForANewOne() throws {
        var cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(10))
        let follower: NodeID = try #require(cluster.nodes.nodes.first { $0 != cluster.leader })
        // It has stored a round then, and learns only after its return that the round is committed.
        let stored: LogIndex = try #require(cluster.nodes[follower]?.replica.raft.lastLogIndex)
        #expect(cluster.run(for: .seconds(2)) { $0.nodes[follower]?.replica.raft.lastLogIndex != stored })
        cluster.cut = cluster.nodes.nodes.flatMap { [($0, follower), (follower, $0)] }
        _ = cluster.run(for: .seconds(30))
        let applied: LogIndex = try #require(cluster.nodes[follower]?.snapshot.appliedIndex)
        cluster.cut = []
        #expect(cluster.run(for: .seconds(5)) { $0.nodes[follower]?.snapshot.appliedIndex != applied })
        #expect(cluster.nodes[follower]?.snapshot.appliedIndex == applied.next)
        #expect(try cluster.now - #require(cluster.nodes[follower]?.snapshot.lastRoundAt) > .seconds(25))
        _ = cluster.run(for: .seconds(2))
        #expect(try cluster.now - #require(cluster.nodes[follower]?.snapshot.lastRoundAt) < .milliseconds(1_500))
    }
}
