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

    /// This node's clock may run faster than the leader's by one part in so many without an error that adds up.
    private static let driftDivisor: Int64 = 16

    /// - Parameter previous: nil when `arrival` is exact, or no earlier round is known.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, arrival: MonotonicInstant, after previous: LastView?) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        at = previous?.date(clusterTime, wallTime, arrival: arrival) ?? arrival
    }

    private func date(_ time: ClusterTime, _ wall: WallTime, arrival: MonotonicInstant) -> MonotonicInstant {
        // Cluster time stands still through a restart, and a wall clock may be set back. So the longer distance counts.
        let distance = max(
            Int64(clamping: time.millisecondsSince(clusterTime)), wall.milliseconds &- wallTime.milliseconds)
        guard distance < (arrival - at).wholeNanoseconds / 1_000_000 else { return arrival }
        // Both clocks are rounded down to a millisecond.
        return min(arrival, at + .milliseconds(distance + distance / LastView.driftDivisor + 1))
    }
}
