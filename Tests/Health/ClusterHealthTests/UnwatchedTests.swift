import ClusterHealth
import HealthFixtures
import RaftCore
import Testing

/// Times without a view, as the view remembers them.
@Suite struct UnwatchedTests {
    private func gap(_ from: Int64, _ to: Int64) -> Unwatched? {
        Unwatched(from: WallTime(milliseconds: from), to: WallTime(milliseconds: to))
    }

    @Test func `a time that does not go forward is none`() {
        #expect(gap(5, 5) == nil && gap(6, 5) == nil)
        #expect(gap(-5, 5)?.milliseconds == 10)
        #expect(gap(.min, .max)?.milliseconds == .max)
    }

    @Test func `a round's time without a view is kept and counted, the latest ones by themselves`() {
        var view = Fixture.allUp(voters: 3)
        for turn in 1...100 as ClosedRange<Int64> {
            var round = Fixture.round(view, at: UInt64(turn) * 1_000, reports: NodeMap())
            round.unwatched = gap(turn * 1_000, turn * 1_000 + turn)
            _ = view.apply(round)
        }
        #expect(view.unwatchedMilliseconds == 5_050)
        #expect(view.unwatched.count == ClusterHealthView.maximumUnwatched)
        #expect(view.unwatched.last == gap(100_000, 100_100))
        var round = Fixture.round(view, at: 200_000, reports: NodeMap())
        round.unwatched = gap(.min, .max)
        _ = view.apply(round)
        #expect(view.unwatchedMilliseconds == .max, "never round to the beginning")
    }
}
