import ClusterHealth
import RaftCore

/// When the last applied round was current, by this process's monotonic clock. Readers count the age of a node's copy from it.
///
/// A follower that was cut off or paused applies old rounds first, so a round is dated by its distance from the previous one on the
/// leader's clocks. Those clocks can drift or lose time. But a backlog arrives faster than it was proposed, so rounds that keep the
/// leader's pace count from their arrival again.
///
/// `LastView` allows for drift in each distance instead. That would make the last sixteenth of a long backlog look new.
struct RoundDate: Equatable, Sendable {
    let at: MonotonicInstant
    private let clusterTime: ClusterTime
    private let wallTime: WallTime
    private let arrival: MonotonicInstant
    /// How many more rounds must keep the leader's pace before they count from their arrival.
    private let roundsOwed: Int

    private static let roundsToSettle: Int = 3

    /// - Parameter previous: nil when no earlier round is known, or when this node has proposed the round at `arrival`.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, arrival: MonotonicInstant, after previous: RoundDate?) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        self.arrival = arrival
        guard let previous else {
            at = arrival
            roundsOwed = RoundDate.roundsToSettle
            return
        }
        // Cluster time stands still through a restart, and a wall clock may be set back. So the longer distance counts.
        let distance: Int64 = max(
            Int64(clamping: clusterTime.millisecondsSince(previous.clusterTime)), wallTime.milliseconds &- previous.wallTime.milliseconds)
        let waited: Int64 = (arrival - previous.arrival).wholeNanoseconds / 1_000_000
        let keepsPace: Bool = distance >= waited - waited / 8 && distance < waited + waited / 2
        let isLate: Bool = distance < (arrival - previous.at).wholeNanoseconds / 1_000_000
        roundsOwed = keepsPace ? max(0, previous.roundsOwed - 1) : RoundDate.roundsToSettle
        at = isLate && roundsOwed > 0 ? previous.at + .milliseconds(distance) : arrival
    }
}
