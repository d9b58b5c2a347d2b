import ClusterHealth
import RaftCore

/// When a view last existed, by this process's monotonic clock.
///
/// A round's arrival only shows that the view existed at that time or earlier. After a stalled connection or a paused process, old rounds
/// arrive late, and their arrival times would hide a period without a view. So a round's time is also estimated as the previous round's
/// time, plus the interval between the two rounds on the leader's clocks. The earlier of the two times is used.
struct LastView: Equatable, Sendable {
    let at: MonotonicInstant
    private let clusterTime: ClusterTime
    private let wallTime: WallTime
    /// How many more rounds must arrive before `at` is reliable. A round does not count if it arrives much sooner than the leader's clocks
    /// suggest, as in a backlog.
    private let roundsOwed: Int

    /// The leader's time between two rounds is stretched by 1/16. Otherwise the dates would fall further and further behind if this node's
    /// clock ran faster than the leader's.
    private static let driftDivisor: Int64 = 16

    /// The initial `roundsOwed`. The first round that a process receives can be dated only by its arrival, which is not reliable. One
    /// further round is not enough to correct that, because a leader whose disk hangs delivers a batch of old rounds, and later one more
    /// old round.
    private static let roundsToSettle: Int = 2

    /// Whether the time since the last view is better measured from `at` than by comparing this node's wall clock with the leader's.
    var isReliable: Bool { roundsOwed == 0 }

    /// Dates a round that this node has proposed, so its time is known exactly.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, proposedAt: MonotonicInstant) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        at = proposedAt
        roundsOwed = 0
    }

    /// Dates a round that another node has proposed.
    ///
    /// - Parameter previous: the date of the round before, or nil if none is known.
    init(_ clusterTime: ClusterTime, _ wallTime: WallTime, arrival: MonotonicInstant, after previous: LastView?) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        guard let previous else {
            at = arrival
            roundsOwed = LastView.roundsToSettle
            return
        }
        // Measure the interval between the two rounds in cluster time and in wall time, and use the longer result. Either can be too short:
        // cluster time stands still during a restart, and a wall clock may be set back.
        let distance: Int64 = max(
            Int64(clamping: clusterTime.millisecondsSince(previous.clusterTime)), wallTime.milliseconds &- previous.wallTime.milliseconds)
        let waited: Int64 = (arrival - previous.at).wholeNanoseconds / 1_000_000
        // Add a millisecond, because both of the leader's clocks are rounded down to milliseconds.
        at = distance < waited ? min(arrival, previous.at + .milliseconds(distance + distance / LastView.driftDivisor + 1)) : arrival
        roundsOwed = max(0, previous.roundsOwed - (waited > distance / 2 ? 1 : 0))
    }
}
