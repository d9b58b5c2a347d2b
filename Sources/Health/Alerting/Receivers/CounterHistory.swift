import RaftCore

/// Judges one counter of one Alertmanager. It is failing once its failures span 45 s, and until a quiet time has passed.
///
/// A success proves nothing, because several URLs can share the counter. But failures are forgiven once no notification is left
/// unfinished, and none was abandoned, because then each retry has arrived.
struct CounterHistory: Sendable {
    let key: NotificationCounters.Key
    /// The failures that follow each other as closely as the retries of a page.
    private(set) var acute: Streak?
    /// The failures that follow each other within `warningLasts`, as the retries of a warning do.
    private(set) var lasting: Streak?
    private(set) var succeededAt: MonotonicInstant?
    private var successes: ConfirmedSuccesses = ConfirmedSuccesses()
    private var backlog: Backlog = Backlog()
    private var retries: Retries?
    /// The unfinished notifications of the last reads, oldest first.
    private var recent: [Int64] = [0]

    struct Streak: Sendable {
        let since: MonotonicInstant
        let lastAt: MonotonicInstant
        let isFailing: Bool
    }

    /// Failures whose notifications may not have ended.
    private struct Retries: Sendable {
        /// How many notifications were unfinished without them, for a counter in which skipped resolves stay unfinished.
        let baseline: Int64
        /// The streaks without these failures. Nil once the failures count, however they end.
        var former: (acute: Streak?, lasting: Streak?)?
        /// A scrape is not atomic, so the next read has to confirm this by showing no failure.
        var seemOver: Bool = false
        /// A retry that was unfinished at the first read is in the baseline, so only a success shows its end.
        var haveSucceeded: Bool = false
    }

    private static let maximumRecent: Int = 16
    static let tolerated: Duration = .seconds(45)
    static let warningLasts: Duration = .seconds(600)

    init(_ key: NotificationCounters.Key) { self.key = key }

    /// Alertmanager runs with a configuration that this node has not seen it count under.
    mutating func begin(leftOver: Int64) { (backlog, retries, recent) = (Backlog(leftOver: leftOver), nil, [leftOver]) }

    /// Takes failures that another node has seen. They raise nothing by themselves, but the next failure continues them.
    mutating func inherit(since: MonotonicInstant, lastAt: MonotonicInstant) {
        let streak: Streak = Streak(since: since, lastAt: max(lastAt, lasting?.lastAt ?? lastAt), isFailing: false)
        (acute, lasting) = (streak, streak)
    }

    /// - Parameter counted: what was counted since the former read; nil at the first one.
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
            (acute, lasting) = ended.former ?? (acute, lasting)
            retries = nil
        }
        retries?.seemOver = isClear
    }

    mutating func expire(quietTime: Duration, at now: MonotonicInstant) {
        if let last = acute?.lastAt, last + quietTime <= now { (acute, retries) = (nil, nil) }
        if let last = lasting?.lastAt, last + max(quietTime, Self.warningLasts) <= now { lasting = nil }
    }

    /// The fewest unfinished notifications since before these requests began. A slow request was unfinished in earlier reads too.
    private func unfinishedBefore(_ change: NotificationCounters.Count) -> Int64 {
        let reads: Double = min(Double(Self.maximumRecent), 2 + change.requestSeconds / (Courier.interval / .seconds(1)))
        return (recent.suffix(Int(reads)).min() ?? 0) - change.abandoned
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
