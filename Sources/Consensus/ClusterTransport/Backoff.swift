/// The delays between attempts to dial one peer. The first attempt has no delay. After that, the delay starts at 10 ms and doubles up to a
/// maximum.
///
/// The first dial after a broken connection is immediate, because its outcome distinguishes a crash from a lost connection. If a peer keeps
/// accepting and dropping connections, the backoff is reset at most once a second.
struct Backoff {
    private let maximum: Duration
    private var step = 0
    private var lastReset: SuspendingClock.Instant?

    static let base: Duration = .milliseconds(10)
    static let resetInterval: Duration = .seconds(1)

    init(maximum: Duration) { self.maximum = maximum }

    /// The wait before the next dial.
    ///
    /// - Parameter jitter: a random number from 0 to 1. It shortens the wait by up to half, so that peers do not dial at the same moment.
    mutating func next(jitter: Double) -> Duration {
        defer { step = min(step + 1, 32) }
        guard step > 0 else { return .zero }
        let full = min(Backoff.base * (1 << min(step - 1, 24)), maximum)
        return full - full / 2 * min(max(jitter, 0), 1)
    }

    /// Resets the backoff after an established connection has broken, at most once per `resetInterval`.
    mutating func connectionBroke(at now: SuspendingClock.Instant) {
        if let lastReset, now - lastReset < Backoff.resetInterval { return }
        lastReset = now
        step = 0
    }

    /// Jumps to the longest wait. Call it when either side has rejected the connection, because an early retry would be rejected again.
    mutating func peerRefused() { step = 32 }
}
