import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// Seed 700 of the simulator: a node that had just started took old rounds for new ones, and hid a time without a view.
@Suite struct FirstRoundsTests {
    /// Of rounds that were proposed a second apart, and arrive at these milliseconds.
    private func lastView(arrivals: [Int64]) -> LastView? {
        arrivals.enumerated().reduce(nil) { previous, round in
            LastView(
                ClusterTime(milliseconds: UInt64(1_000 * round.offset)), WallTime(milliseconds: Int64(1_000 * round.offset)),
                arrival: MonotonicInstant(nanoseconds: 1_000_000 * round.element), after: previous)
        }
    }

    @Test(arguments: [[60_000], [60_000, 60_000, 60_001, 60_002], [60_000, 60_000, 60_900]] as [[Int64]])
    func `the first rounds of a process may be of any age`(arrivals: [Int64]) {
        #expect(lastView(arrivals: arrivals)?.isReliable == false)
    }

    @Test func `rounds that arrive in step date the view, and a late one after them does not move it`() {
        #expect(lastView(arrivals: [0, 990, 2_010])?.isReliable == true)
        let late = lastView(arrivals: [0, 1_000, 2_000, 60_000])
        #expect(late?.isReliable == true && late?.at == MonotonicInstant(nanoseconds: 3_063_000_000))
    }
}
