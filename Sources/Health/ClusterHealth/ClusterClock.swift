public import RaftCore

/// Computes the cluster time on one node. That is the time of the previous round, plus the monotonic time since this node proposed or
/// applied that round.
///
/// Every node continues the clock from each round that it applies, so a change of leader neither stops the clock nor makes it jump. Only a
/// cluster's very first round sets the clock from the wall clock.
public struct ClusterClock: Equatable, Sendable {
    private var anchor: Anchor?

    private struct Anchor: Equatable, Sendable {
        var time: ClusterTime
        var instant: MonotonicInstant
    }

    public init() {}

    /// The cluster time at `now`. Before any round is known, this is the wall-clock time, but not earlier than 1970.
    public func time(at now: MonotonicInstant, wall: WallTime) -> ClusterTime {
        guard let anchor else { return ClusterTime(milliseconds: UInt64(max(0, wall.milliseconds))) }
        let elapsed = UInt64(max(0, (now - anchor.instant).wholeNanoseconds)) / 1_000_000
        let (sum, overflow) = anchor.time.milliseconds.addingReportingOverflow(elapsed)
        return ClusterTime(milliseconds: overflow ? .max : sum)
    }

    /// Records that this node has proposed a round with the cluster time `time`.
    public mutating func proposed(_ time: ClusterTime, at now: MonotonicInstant) {
        guard time >= anchor?.time ?? time else { return }
        // If the current anchor already yields `time` for `now`, keep the anchor. Replacing it would lose a fraction of a millisecond in
        // every round.
        guard anchor == nil || time != self.time(at: now, wall: WallTime(milliseconds: 0)) else { return }
        anchor = Anchor(time: time, instant: now)
    }

    /// Records that this node has applied a round or loaded a snapshot, which left the view at `time`. Do not call this for the round that
    /// this node proposed last, because the clock already counts from that round's proposal.
    public mutating func applied(_ time: ClusterTime, at now: MonotonicInstant) { anchor = Anchor(time: time, instant: now) }
}
