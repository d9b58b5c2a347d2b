import RaftCore

/// Follows the unfinished notifications of one counter, and tells a hang from notifications that merely overlap.
struct Backlog: Sendable {
    /// How many of the unfinished notifications belong to an earlier configuration, and so block nothing.
    private var leftOver: Int64
    private var unfinished: Int64
    private var stretch: Stretch?

    enum State: Equatable, Sendable {
        /// No notification is stuck, or waits for another attempt.
        case clear
        case undecided
        case hangs(since: MonotonicInstant)
    }

    /// Reads in a row that show an unfinished notification, and no failed request.
    private struct Stretch: Sendable {
        let since: MonotonicInstant
        var fewest: Int64
        /// The total time of the requests that have succeeded meanwhile.
        var requestSeconds: Double = 0
        var succeededAt: MonotonicInstant?

        /// To keep `fewest` notifications in flight, the requests that ended must have taken `fewest` times as long as the stretch.
        /// One that hangs adds no time. A quarter is left for those that have not ended yet.
        func isBusy(at now: MonotonicInstant) -> Bool { requestSeconds >= (Double(fewest) - 0.25) * ((now - since) / .seconds(1)) }
    }

    init(leftOver: Int64 = 0) { (self.leftOver, unfinished) = (leftOver, leftOver) }

    /// - Parameter hasOneDestination: whether a single URL or address uses the counter. Otherwise a busy one could hide another's hang.
    mutating func take(unfinished count: Int64, _ change: NotificationCounters.Count, hasOneDestination: Bool, at now: MonotonicInstant)
        -> State
    {
        // A scrape is not atomic, so it takes two reads to show that a notification of an earlier configuration has ended.
        (leftOver, unfinished) = (min(leftOver, max(unfinished, count)), count)
        let open: Int64 = count - leftOver
        // After a failure, the notification waits for its next attempt, which says nothing more about the receiver.
        guard open > 0, change.failures == 0, var longer = stretch else {
            stretch = open > 0 ? Stretch(since: now, fewest: open) : nil
            return open > 0 ? .undecided : .clear
        }
        (longer.fewest, longer.requestSeconds) = (min(longer.fewest, open), longer.requestSeconds + change.requestSeconds)
        if change.successes > 0 { longer.succeededAt = now }
        stretch = longer
        guard longer.since + CounterHistory.tolerated <= now else { return .undecided }
        guard hasOneDestination, let succeededAt = longer.succeededAt, longer.isBusy(at: now) else { return .hangs(since: longer.since) }
        stretch = Stretch(since: succeededAt, fewest: open)
        return .clear
    }
}
