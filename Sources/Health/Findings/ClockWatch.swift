public import ClusterHealth
public import RaftCore

/// Compares the members' wall clocks by the times in their samples.
///
/// An old sample looks like a clock that is behind. So a sample counts only if this node sees it replace the member's previous sample.
public struct ClockWatch: Sendable {
    private let limit: Duration
    private let lifetime: Duration
    private var clocks: NodeMap<Readings> = NodeMap()
    private var named: [NodeID] = []

    private struct Readings {
        var measuredAt: WallTime
        var seenAt: MonotonicInstant
        /// How far the last two samples were ahead of this node's monotonic clock when they appeared.
        var offsets: [Duration] = []

        /// The clock's offset, once two samples are known. A delay can only lower an offset, so taking the maximum ignores one late sample.
        var offset: Duration? { offsets.count == 2 ? offsets.max() : nil }
    }

    /// - Parameter interval: `--health.interval`. A sample can wait that long for a round, and the round can wait as long for the next call
    ///   of `findings`.
    public init(interval: Duration) {
        limit = .seconds(60) + interval * 2
        lifetime = .milliseconds(2 * HealthSample.maximumAgeMilliseconds) + interval * 3
    }

    /// Reports each member whose clock is over a minute away from those of most other members.
    ///
    /// A member without recent samples counts as agreeing with every clock, so that missing samples raise no finding. For a clock that is
    /// already reported, such a member is left out of the count instead, so that missing samples end no finding either.
    public mutating func findings(in view: ClusterHealthView, at now: MonotonicInstant) -> [Finding] {
        clocks.keep { id, _ in view.rows[id] != nil }
        for (id, row) in view.rows {
            if let sample = row.sample { note(sample.measuredAt, of: id, at: now) }
        }
        let offsets: [Duration] = clocks.values.compactMap(\.offset)
        named = view.rows.compactMap { id, _ in
            guard let own = clocks[id]?.offset else { return nil }
            let differing: Int = offsets.count { max($0, own) - min($0, own) > limit }
            let others: Int = (named.contains(id) ? offsets.count : view.rows.count) - 1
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
