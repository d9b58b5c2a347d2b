public import ClusterHealth
public import RaftCore

/// Compares the members' wall clocks by the times in their samples.
///
/// An old sample would make its member's clock seem to be behind. So a sample counts only if it is known to be new, because this node has
/// seen it replace the member's previous sample.
public struct ClockWatch: Sendable {
    private let limit: Duration
    private let lifetime: Duration
    private var clocks: NodeMap<Readings> = NodeMap()
    private var named: [NodeID] = []

    private struct Readings {
        var measuredAt: WallTime
        var seenAt: MonotonicInstant
        /// For each of the member's last two samples, its time minus this node's monotonic time at which the sample first appeared.
        var offsets: [Duration] = []

        /// The offset of the member's clock, or nil until two samples are known. A sample that arrives late gives too low an offset, so the
        /// larger of the two is used.
        var offset: Duration? { offsets.count == 2 ? offsets.max() : nil }
    }

    /// - Parameter interval: `--health.interval`. The tolerated clock difference grows by two intervals, because a sample can be delayed
    ///   twice: until the next round, and then until the next call of `findings`.
    public init(interval: Duration) {
        limit = .seconds(60) + interval * 2
        lifetime = .milliseconds(2 * HealthSample.maximumAgeMilliseconds) + interval * 3
    }

    /// Reports each member whose clock is over a minute away from those of most other members.
    ///
    /// Missing samples must neither raise nor end a finding. So for a clock that has no finding yet, the members without recent samples
    /// count as agreeing with it. For a clock that has a finding, those members are not counted.
    ///
    /// - Parameter isTimeGuessed: whether this node leads, and no majority has agreed on the time. No plan begins then, so the members
    ///   without samples never count as agreeing.
    public mutating func findings(in view: ClusterHealthView, isTimeGuessed: Bool = false, at now: MonotonicInstant) -> [Finding] {
        clocks.keep { id, _ in view.rows[id] != nil }
        for (id, row) in view.rows {
            if let sample = row.sample { note(sample.measuredAt, of: id, at: now) }
        }
        let offsets: [Duration] = clocks.values.compactMap(\.offset)
        named = view.rows.compactMap { id, _ in
            guard let own = clocks[id]?.offset else { return nil }
            let differing: Int = offsets.count { max($0, own) - min($0, own) > limit }
            let others: Int = (named.contains(id) || isTimeGuessed ? offsets.count : view.rows.count) - 1
            return 2 * differing > others ? id : nil
        }
        return named.compactMap { view.rows[$0] }.map { Finding(.clockDiffers, of: $0.name) }
    }

    private mutating func note(_ time: WallTime, of member: NodeID, at now: MonotonicInstant) {
        var known: Readings = clocks[member] ?? Readings(measuredAt: time, seenAt: now)
        if now - known.seenAt > lifetime { known.offsets = [] }
        if time != known.measuredAt {
            let offset: Duration = .milliseconds(time.milliseconds) - .nanoseconds(now.nanoseconds)
            known = Readings(measuredAt: time, seenAt: now, offsets: known.offsets.suffix(1) + [offset])
        }
        clocks[member] = known
    }
}
