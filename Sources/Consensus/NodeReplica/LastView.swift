import ClusterHealth
import RaftCore

/// When a view last existed, by this process's monotonic clock.
///
/// The arrival of a round is only an upper bound. A stalled connection or a paused process delivers old rounds after the outage that
/// followed them, and they would hide it. So a round is also dated by its distance from the previous one on the leader's clocks.
struct LastView: Equatable, Sendable {
    let at: MonotonicInstant
    private let clusterTime: ClusterTime
    private let wallTime: WallTime
    /// How many more rounds must arrive in step with the leader's clocks before `at` is reliable.
    private let roundsOwed: Int

    /// This node's clock may run faster than the leader's by one part in so many without an error that adds up.
    private static let driftDivisor: Int64 = 16

    /// The first round of a process has no previous one. A leader whose disk hangs delivers its old rounds at once, and one more later.
    private static let roundsToSettle: Int = 2

    /// Whether `at` says more than the wall clocks do.
    var isReliable: Bool { roundsOwed == 0 }

    /// A round that this node has proposed.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, proposedAt: MonotonicInstant) {
        (self.clusterTime, self.wallTime, at, roundsOwed) = (clusterTime, wallTime, proposedAt, 0)
    }

    /// - Parameter previous: nil when no earlier round is known.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, arrival: MonotonicInstant, after previous: LastView?) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        guard let previous else {
            (at, roundsOwed) = (arrival, LastView.roundsToSettle)
            return
        }
        // Cluster time stands still through a restart, and a wall clock may be set back. So the longer distance counts.
        let distance: Int64 = max(
            Int64(clamping: clusterTime.millisecondsSince(previous.clusterTime)), wallTime.milliseconds &- previous.wallTime.milliseconds)
        let waited: Int64 = (arrival - previous.at).wholeNanoseconds / 1_000_000
        // Both clocks are rounded down to a millisecond.
        at = distance < waited ? min(arrival, previous.at + .milliseconds(distance + distance / LastView.driftDivisor + 1)) : arrival
        roundsOwed = max(0, previous.roundsOwed - (waited > distance / 2 ? 1 : 0))
    }
}
