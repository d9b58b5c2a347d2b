/// Counts a successful notification only when two reads in a row show it.
///
/// A scrape is not atomic. If it sees a request but not yet that request's failure, the request looks like a success.
struct ConfirmedSuccesses: Sendable {
    private var counted: Int64 = 0
    private var confirmed: Int64 = 0

    /// - Returns: whether this read confirms a new success that the previous read showed.
    mutating func take(_ change: NotificationCounters.Count) -> Bool {
        let former: Int64 = counted
        counted &+= change.requests - change.failures
        defer { confirmed = max(confirmed, min(former, counted)) }
        return min(former, counted) > confirmed
    }
}
