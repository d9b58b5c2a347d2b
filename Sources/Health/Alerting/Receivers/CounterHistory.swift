import RaftCore

/// Judges one notification counter of one Alertmanager. The counter counts as failing once a streak of failures has lasted 45 s. The streak
/// ends after a period without failures (`ReceiverSite.quietTime`).
///
/// A success alone does not end the failure, because several URLs can share the counter and only one of them may work. But the failures are
/// taken back once no notification is unfinished and none was abandoned, because Alertmanager's retries have then delivered every
/// notification. Failures are not taken back if the counter already counts as failing.
struct CounterHistory: Sendable {
    let key: NotificationCounters.Key
    /// The current streak of failures with gaps shorter than `ReceiverSite.quietTime`. The retries of a page are that close together.
    private(set) var acute: Streak?
    /// The current streak of failures with gaps of up to `warningLasts`, or `ReceiverSite.quietTime` if that is longer. This also covers
    /// warnings, which are retried less often than pages.
    private(set) var lasting: Streak?
    private(set) var succeededAt: MonotonicInstant?
    private var successes: ConfirmedSuccesses = ConfirmedSuccesses()
    private var backlog: Backlog = Backlog()
    private var retries: Retries?
    /// The number of unfinished notifications at each of the last reads, oldest first.
    private var recent: [Int64] = [0]

    struct Streak: Sendable {
        let since: MonotonicInstant
        let lastAt: MonotonicInstant
        let isFailing: Bool
    }

    /// Tracks failures whose notifications may still be retried.
    private struct Retries: Sendable {
        /// How many notifications were unfinished before these failures. The number need not be 0, because Alertmanager never counts a
        /// resolved notification as finished if `send_resolved: false` skips it.
        let baseline: Int64
        /// The streaks before these failures, which are restored if the retries succeed. Nil once a notification was abandoned or `acute`
        /// counts as failing, because the failures then stand.
        var former: (acute: Streak?, lasting: Streak?)?
        /// Whether the last read showed no retry left. A scrape is not atomic, so the next read must confirm this by showing no failure.
        var seemOver: Bool = false
        /// Whether a request has succeeded since the failures. If a retry was already unfinished at the first read, it is counted in
        /// `baseline`, so only a success shows that it has ended.
        var haveSucceeded: Bool = false
    }

    private static let maximumRecent: Int = 16
    static let tolerated: Duration = .seconds(45)
    static let warningLasts: Duration = .seconds(600)

    init(_ key: NotificationCounters.Key) { self.key = key }

    /// Resets the tracking of unfinished notifications. Call this at the first read, and after Alertmanager has restarted or reloaded.
    mutating func begin(leftOver: Int64) {
        backlog = Backlog(leftOver: leftOver)
        retries = nil
        recent = [leftOver]
    }

    /// Adopts a streak of failures that another node has seen. The streak raises no alert by itself, but the next failure continues it.
    mutating func inherit(since: MonotonicInstant, lastAt: MonotonicInstant) {
        let streak: Streak = Streak(since: since, lastAt: max(lastAt, lasting?.lastAt ?? lastAt), isFailing: false)
        acute = streak
        lasting = streak
    }

    /// - Parameter counted: the counter's increase since the previous read, or nil at the first read.
    mutating func take(
        unfinished: Int64, _ counted: NotificationCounters.Count?, roles: ReceiverRoles?, after formerRead: MonotonicInstant,
        at now: MonotonicInstant
    ) {
        let change: NotificationCounters.Count = counted ?? NotificationCounters.Count(key: key)
        if successes.take(change) { succeededAt = formerRead }
        var state: Backlog.State?
        if let roles, roles.finishesAll(key) {
            state = backlog.take(unfinished: unfinished, change, hasOneDestination: roles.hasOneDestination(key), at: now)
        }
        let baseline: Int64 = retries?.baseline ?? unfinishedBefore(change)
        recent = counted == nil ? [unfinished] : recent.suffix(Self.maximumRecent - 1) + [unfinished]
        let isClear: Bool = change.abandoned == 0 && (state.map { $0 == .clear } ?? (unfinished <= baseline))
        let hasFailed: Bool = change.failures > 0 && !(isClear && change.successes > 0)
        if hasFailed || change.abandoned > 0, retries == nil { retries = Retries(baseline: baseline, former: (acute, lasting)) }
        if hasFailed { failed(from: now, until: formerRead, at: now) }
        if case .hangs(let since) = state { failed(from: since, until: now, at: now) }
        if change.abandoned > 0 || acute?.isFailing == true { retries?.former = nil }
        if change.successes > 0 { retries?.haveSucceeded = true }
        if let ended = retries, ended.seemOver, ended.haveSucceeded || ended.former == nil, !hasFailed {
            if let former = ended.former { (acute, lasting) = former }
            retries = nil
        }
        retries?.seemOver = isClear
    }

    mutating func expire(quietTime: Duration, at now: MonotonicInstant) {
        if let last = acute?.lastAt, last + quietTime <= now {
            acute = nil
            retries = nil
        }
        if let last = lasting?.lastAt, last + max(quietTime, Self.warningLasts) <= now { lasting = nil }
    }

    /// How many notifications were unfinished before the requests in `change` began. The result is based on the lowest number among the
    /// recent reads. The longer the requests took, the more reads are included, because a slow request already counted as unfinished in
    /// earlier reads.
    private func unfinishedBefore(_ change: NotificationCounters.Count) -> Int64 {
        let reads: Double = min(Double(Self.maximumRecent), 2 + change.requestSeconds / (Courier.interval / .seconds(1)))
        return (recent.suffix(Int(reads)).min() ?? 0) - change.abandoned
    }

    /// Adds a failure to the streaks `acute` and `lasting`.
    ///
    /// The counter is read only every few seconds, so the failure's exact times are unknown. The two bounds are chosen so that a streak
    /// never looks longer than it is.
    ///
    /// - Parameters:
    ///   - start: the latest time at which the failure can have begun.
    ///   - end: the earliest time at which the failure can have ended.
    private mutating func failed(from start: MonotonicInstant, until end: MonotonicInstant, at now: MonotonicInstant) {
        func extended(_ streak: Streak?) -> Streak {
            let since: MonotonicInstant = streak?.since ?? start
            return Streak(since: since, lastAt: now, isFailing: since + Self.tolerated <= end)
        }
        acute = extended(acute)
        lasting = extended(lasting)
    }
}
