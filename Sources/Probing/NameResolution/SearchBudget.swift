import EventLoops

/// A rate limit, shared by all names, on the lookups through all search domains that failed probes cause. Times are nanoseconds.
///
/// Without the limit, an outage would multiply the DNS queries. A name server with its own rate limit would then also refuse to resolve the
/// paging service. The searches just before a verdict or a page are always allowed, but they count against the limit too.
struct SearchBudget {
    /// When the budget is free again. Each query moves this time forward by `timePerQuery`.
    private var paidAt: Int64 = 0

    /// The cost of one query, which limits the searches to 120 queries a minute.
    private static let timePerQuery: Int64 = 500 * MonotonicClock.millisecond
    /// A name that began to fail recently may search this long before the budget is free again. Names that have long been dead must wait,
    /// so they cannot crowd out the recent failures.
    private static let longestLoan: Int64 = 8 * MonotonicClock.second
    /// The longest time for which the budget stays exhausted, however many names have failed together.
    private static let longestDebt: Int64 = 30 * MonotonicClock.second

    func hasRoom(isRecentFailure: Bool, at now: Int64) -> Bool { paidAt <= now + (isRecentFailure ? SearchBudget.longestLoan : 0) }

    mutating func charge(queries: Int, at now: Int64) {
        paidAt = min(max(paidAt, now) + Int64(queries) * SearchBudget.timePerQuery, now + SearchBudget.longestDebt)
    }

    /// Gives back the cost of a search. Afterwards, the budget allows at least one search for a name that began to fail recently.
    mutating func refund(queries: Int, at now: Int64) {
        paidAt = min(paidAt - Int64(queries) * SearchBudget.timePerQuery, now + SearchBudget.longestLoan)
    }
}
