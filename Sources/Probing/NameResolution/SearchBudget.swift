import EventLoops

/// Limits the whole searches that failed probes cause, for all names together. Times are nanoseconds.
///
/// An outage would otherwise multiply the queries, and a name server with a rate limit would then refuse the lookup of the pager too.
struct SearchBudget {
    /// When the searches so far will have been paid for.
    private var paidAt: Int64 = 0

    /// So the searches send at most 120 queries a minute.
    private static let timePerQuery: Int64 = 500 * MonotonicClock.millisecond
    /// Only recent failures can borrow, so names that have long been dead do not use up their searches.
    private static let longestDebt: Int64 = 8 * MonotonicClock.second

    /// - Returns: whether a search with so many queries may begin now.
    mutating func take(queries: Int, isRecentFailure: Bool, at now: Int64) -> Bool {
        guard paidAt <= now + (isRecentFailure ? SearchBudget.longestDebt : 0) else { return false }
        paidAt = max(paidAt, now) + Int64(queries) * SearchBudget.timePerQuery
        return true
    }

    mutating func refund(queries: Int) { paidAt -= Int64(queries) * SearchBudget.timePerQuery }
}
