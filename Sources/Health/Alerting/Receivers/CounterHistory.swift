import RaftCore

/// Judges one counter of one Alertmanager. It is failing once its failures span 45 s, and until a quiet time has passed.
///
/// A success proves nothing, because several URLs can share the counter.
struct CounterHistory: Sendable {
    let key: NotificationCounters.Key
    /// The failures that follow each other as closely as the retries of a page.
    private(set) var acute: Streak?
    /// The failures that follow each other within `warningLasts`, as the retries of a warning do.
    private(set) var lasting: Streak?
    private(set) var succeededAt: MonotonicInstant?
    private var successes: ConfirmedSuccesses = ConfirmedSuccesses()
    /// How many of the unfinished notifications belong to an earlier configuration, and so block nothing.
    private var leftOver: Int64 = 0
    private var unfinished: Int64 = 0
    /// Since when each read has shown an unfinished notification, and no failed request.
    private var hangsSince: MonotonicInstant?

    struct Streak: Sendable {
        let since: MonotonicInstant
        let lastAt: MonotonicInstant
        let isFailing: Bool
    }

    static let tolerated: Duration = .seconds(45)
    static let warningLasts: Duration = .seconds(600)

    init(_ key: NotificationCounters.Key) { self.key = key }

    /// Alertmanager runs with a configuration that this node has not seen it count under.
    mutating func begin(leftOver: Int64) { (self.leftOver, unfinished, hangsSince) = (leftOver, leftOver, nil) }

    /// Takes what was counted between two reads.
    mutating func take(_ change: NotificationCounters.Count, after formerRead: MonotonicInstant, at now: MonotonicInstant) {
        if successes.take(change) { succeededAt = formerRead }
        guard change.failures > 0 else { return }
        // The notification now waits for its next attempt, which says nothing more about the receiver.
        hangsSince = nil
        failed(from: now, until: formerRead, at: now)
    }

    mutating func take(unfinished count: Int64, at now: MonotonicInstant) {
        // A scrape is not atomic, so it takes two reads to show that a notification of an earlier configuration has ended.
        (leftOver, unfinished) = (min(leftOver, max(unfinished, count)), count)
        hangsSince = count > leftOver ? hangsSince ?? now : nil
        if let hangsSince, hangsSince + Self.tolerated <= now { failed(from: hangsSince, until: now, at: now) }
    }

    mutating func expire(quietTime: Duration, at now: MonotonicInstant) {
        if let last = acute?.lastAt, last + quietTime <= now { acute = nil }
        if let last = lasting?.lastAt, last + max(quietTime, Self.warningLasts) <= now { lasting = nil }
    }

    /// The failure began no later than `start`, and ended no earlier than `end`. So the time between two reads makes no span longer.
    private mutating func failed(from start: MonotonicInstant, until end: MonotonicInstant, at now: MonotonicInstant) {
        func extended(_ streak: Streak?) -> Streak {
            let since: MonotonicInstant = streak?.since ?? start
            return Streak(since: since, lastAt: now, isFailing: since + Self.tolerated <= end)
        }
        (acute, lasting) = (extended(acute), extended(lasting))
    }
}
