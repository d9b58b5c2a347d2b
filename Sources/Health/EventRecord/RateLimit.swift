/// Allows a burst, and then a steady rate. Times are milliseconds of a clock that never goes back.
public struct RateLimit: Sendable {
    private let spacing: Int64
    private let burst: Int64
    /// The time at which the full burst is available again.
    private var restedAt: Int64 = .min

    public init(burst: Int, thenEveryMilliseconds spacing: Int64) {
        self.burst = Int64(burst)
        self.spacing = spacing
    }

    func isRested(at now: Int64) -> Bool { restedAt <= now }

    public mutating func admits(at now: Int64) -> Bool { reserve(1, waitingAtMost: 0, at: now) != nil }

    /// - Returns: how long the caller must wait. Nil if that exceeds `limit`, in which case nothing is reserved.
    public mutating func reserve(_ units: Int, waitingAtMost limit: Int64, at now: Int64) -> Int64? {
        let next: Int64 = max(restedAt, now) + Int64(units) * spacing
        let wait: Int64 = max(0, next - burst * spacing - now)
        guard wait <= limit else { return nil }
        restedAt = next
        return wait
    }
}
