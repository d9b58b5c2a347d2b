import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// How a follower dates the rounds that it applies. All times are milliseconds.
@Suite struct LastViewTests {
    private func date(_ rounds: [(cluster: UInt64, wall: Int64, arrival: Int64)]) -> Int64 {
        var last: LastView?
        for times in rounds {
            last = LastView(
                ClusterTime(milliseconds: times.cluster), WallTime(milliseconds: times.wall),
                arrival: MonotonicInstant(nanoseconds: times.arrival * 1_000_000), after: last)
        }
        return (last?.at.nanoseconds ?? -1) / 1_000_000
    }

    @Test func aLateRoundKeepsItsAgeAndATimelyOneIsFreshAgain() {
        #expect((1_000...1_100).contains(date([(0, 0, 0), (1_000, 1_000, 60_000)])))
        #expect(date([(0, 0, 0), (1_000, 1_000, 60_000), (61_000, 61_000, 61_000)]) == 61_000)
    }

    @Test func driftDoesNotAddUp() {
        let rounds = (0...1_000).map { (turn: Int64) in (cluster: UInt64(turn * 990), wall: turn * 990, arrival: turn * 1_000) }
        #expect(date(rounds) == 1_000_000)
    }

    @Test func oneClockThatStandsOrJumpsAgesNoRound() {
        #expect(date([(0, 0, 0), (0, 60_000, 60_000)]) == 60_000)
        #expect(date([(0, 0, 0), (1_000, -60_000, 1_000)]) == 1_000)
        #expect(date([(0, .min, 0), (.max, .max, 1_000)]) == 1_000)
    }
}
