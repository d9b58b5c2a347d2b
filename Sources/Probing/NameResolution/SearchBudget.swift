import EventLoops

/// Limits the whole searches that failed probes cause, for all names together. Times are nanoseconds.
///
/// An outage would otherwise multiply the queries, and a name server with a rate limit would then refuse the lookup of the pager too.
/// The searches before a verdict and before a page never wait for room, but they are charged too.
struct SearchBudget {
    /// When the searches so far will have been paid for.
    private var paidAt: Int64 = 0

    /// So the searches send at most 120 queries a minute.
    private static let timePerQuery: Int64 = 500 * MonotonicClock.millisecond
    /// Only recent failures can borrow, so names that have long been dead do not use up their searches.
    private static let longestLoan: Int64 = 8 * MonotonicClock.second
    /// However many names have failed together, there is room again after this time.
    private static let longestDebt: Int64 = 30 * MonotonicClock.second

    func hasRoom(isRecentFailure: Bool, at now: Int64) -> Bool { paidAt <= now + (isRecentFailure ? SearchBudget.longestLoan : 0) }

    mutating func charge(queries: Int, at now: Int64) {
        paidAt = min(max(paidAt, now) + Int64(queries) * SearchBudget.timePerQuery, now + SearchBudget.longestDebt)
    }

    /// Afterwards, there is room for at least one recent failure.
    mutating func refund(queries: Int, at now: Int64) {
        paidAt = min(paidAt - Int64(queries) * SearchBudget.timePerQuery, now + SearchBudget.longestLoan)
    }
}
