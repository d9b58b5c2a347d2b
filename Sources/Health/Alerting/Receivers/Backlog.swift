import RaftCore

/// Tracks the unfinished notifications that one of Alertmanager's counters shows, and distinguishes a hanging notification from
/// notifications that merely overlap.
struct Backlog: Sendable {
    /// How many of the unfinished notifications began before Alertmanager last reloaded its configuration. They block no new notification,
    /// so they are ignored.
    private var leftOver: Int64
    private var unfinished: Int64
    private var stretch: Stretch?

    enum State: Equatable, Sendable {
        /// No notification is stuck or waiting for a retry.
        case clear
        case undecided
        case hangs(since: MonotonicInstant)
    }

    /// A series of consecutive reads that show an unfinished notification and no failed request.
    private struct Stretch: Sendable {
        let since: MonotonicInstant
        var fewest: Int64
        /// The total duration of the requests that have succeeded during the stretch.
        var requestSeconds: Double = 0
        var succeededAt: MonotonicInstant?

        /// Whether the receiver is only busy, so that notifications overlap although none hangs.
        ///
        /// If `fewest` notifications were always in flight and none hung, the durations of the finished requests add up to `fewest` times
        /// the length of the stretch. A hanging request adds nothing to that sum. The comparison subtracts 0.25 from `fewest`, to allow for
        /// requests that have not finished yet.
        func isBusy(at now: MonotonicInstant) -> Bool { requestSeconds >= (Double(fewest) - 0.25) * ((now - since) / .seconds(1)) }
    }

    init(leftOver: Int64 = 0) {
        self.leftOver = leftOver
        unfinished = leftOver
    }

    /// - Parameter hasOneDestination: whether a single URL or address uses the counter. With several, a busy destination could hide that
    ///   another one hangs.
    mutating func take(unfinished count: Int64, _ change: NotificationCounters.Count, hasOneDestination: Bool, at now: MonotonicInstant)
        -> State
    {
        // Lower `leftOver` only once two reads in a row show fewer unfinished notifications, because a scrape is not atomic.
        leftOver = min(leftOver, max(unfinished, count))
        unfinished = count
        let open: Int64 = count - leftOver
        // If a request has failed, begin a new `Stretch`. The notification is then unfinished because it waits for its retry, not because
        // it hangs.
        guard open > 0, change.failures == 0, var longer = stretch else {
            stretch = open > 0 ? Stretch(since: now, fewest: open) : nil
            return open > 0 ? .undecided : .clear
        }
        longer.fewest = min(longer.fewest, open)
        longer.requestSeconds += change.requestSeconds
        if change.successes > 0 { longer.succeededAt = now }
        stretch = longer
        guard longer.since + CounterHistory.tolerated <= now else { return .undecided }
        guard hasOneDestination, let succeededAt = longer.succeededAt, longer.isBusy(at: now) else { return .hangs(since: longer.since) }
        stretch = Stretch(since: succeededAt, fewest: open)
        return .clear
    }
}
