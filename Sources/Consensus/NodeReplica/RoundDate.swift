import ClusterHealth
import RaftCore

/// When the last applied round was current, by this process's monotonic clock. Readers measure the age of this node's view from it.
///
/// A follower that was cut off or paused first applies a backlog of old rounds. So a round is dated from the previous round, by adding the
/// time that passed between the two on the leader. Those dates cannot be used for ever, because the leader's clocks can drift or lose time.
/// Once rounds arrive at the pace at which they were proposed, the backlog is over, and they are dated by their arrival again.
///
/// `LastView` handles drift differently: it adds a sixteenth to each interval. With that method, the dates would reach the present too
/// early, and the last sixteenth of a long backlog would look new.
struct RoundDate: Equatable, Sendable {
    let at: MonotonicInstant
    private let clusterTime: ClusterTime
    private let wallTime: WallTime
    private let arrival: MonotonicInstant
    /// How many more rounds must arrive at the leader's pace before rounds are dated by their arrival again.
    private let roundsOwed: Int

    private static let roundsToSettle: Int = 3

    /// - Parameter previous: the date of the round before. Nil if none is known, or if this node proposed the round itself at `arrival`.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, arrival: MonotonicInstant, after previous: RoundDate?) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        self.arrival = arrival
        guard let previous else {
            at = arrival
            roundsOwed = RoundDate.roundsToSettle
            return
        }
        // Cluster time stands still during a restart, and a wall clock may be set back. So use the longer of the two intervals.
        let distance: Int64 = max(
            Int64(clamping: clusterTime.millisecondsSince(previous.clusterTime)), wallTime.milliseconds &- previous.wallTime.milliseconds)
        let waited: Int64 = (arrival - previous.arrival).wholeNanoseconds / 1_000_000
        let keepsPace: Bool = distance >= waited - waited / 8 && distance < waited + waited / 2
        let isLate: Bool = distance < (arrival - previous.at).wholeNanoseconds / 1_000_000
        roundsOwed = keepsPace ? max(0, previous.roundsOwed - 1) : RoundDate.roundsToSettle
        at = isLate && roundsOwed > 0 ? previous.at + .milliseconds(distance) : arrival
    }
}
