import ClusterHealth
import RaftCore

/// When the last applied round was current, by this process's monotonic clock. Readers measure the age of this node's view from it.
///
/// A follower that was cut off or paused first applies a backlog of old rounds, which look new if they are dated by their arrival. So a
/// round's time is estimated as the previous round's time, plus the interval between the two rounds on the leader's clocks. Such estimates
/// cannot be chained for ever, because the leader's clocks can drift or lose time. Once rounds arrive at the pace at which they were
/// proposed, the backlog is over, and rounds are dated by their arrival again.
///
/// `LastView` makes a similar estimate, but allows for drift by adding a sixteenth to each interval. That would not work here: in a long
/// backlog, the estimates would reach the present too early, and the last sixteenth of the rounds would look new.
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
        // Measure the interval between the two rounds in cluster time and in wall time, and use the longer result. Either can be too short:
        // cluster time stands still during a restart, and a wall clock may be set back.
        let distance: Int64 = max(
            Int64(clamping: clusterTime.millisecondsSince(previous.clusterTime)), wallTime.milliseconds &- previous.wallTime.milliseconds)
        let waited: Int64 = (arrival - previous.arrival).wholeNanoseconds / 1_000_000
        let keepsPace: Bool = distance >= waited - waited / 8 && distance < waited + waited / 2
        let isLate: Bool = distance < (arrival - previous.at).wholeNanoseconds / 1_000_000
        roundsOwed = keepsPace ? max(0, previous.roundsOwed - 1) : RoundDate.roundsToSettle
        at = isLate && roundsOwed > 0 ? previous.at + .milliseconds(distance) : arrival
    }
}
