/// Believes a counter's success only when two reads in a row show it.
///
/// A scrape is not atomic. One that has a request, and not yet its failure, looks like a success.
struct ConfirmedSuccesses: Sendable {
    private var counted: Int64 = 0
    private var confirmed: Int64 = 0

    /// - Returns: whether the read before this one has had a new success.
    mutating func take(_ change: NotificationCounters.Count) -> Bool {
        let former: Int64 = counted
        counted &+= change.requests - change.failures
        defer { confirmed = max(confirmed, min(former, counted)) }
        return min(former, counted) > confirmed
    }
}
