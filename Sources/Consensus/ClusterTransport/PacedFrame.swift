/// A long list on its way to the leader, which the socket gets in slices.
///
/// TCP alone would keep the queue before a narrow link full. The other followers' replies would then be dropped there, and the leader could
/// commit nothing. So the bytes in flight are limited to those that the peer has acknowledged in a little more than a round trip. That limit
/// grows while the link has room, and then keeps its queue short.
struct PacedFrame {
    private var rest: ArraySlice<UInt8>
    private let horizon: Duration
    /// Oldest first.
    private var acknowledged: [(at: SuspendingClock.Instant, bytes: Int)]
    /// As of the last slice.
    private var inFlight: Int = 0

    /// Between two calls of `nextSlice`.
    static let interval: Duration = .milliseconds(10)
    /// About TCP's own first window.
    private static let firstBytes: Int = 16 << 10
    /// Three packets, so that a lost one is noticed without a timeout.
    private static let leastBytes: Int = 4 << 10

    /// - Parameter roundTrip: without the time that packets wait in queues.
    init(_ bytes: [UInt8], roundTrip: Duration, at now: SuspendingClock.Instant) {
        rest = bytes[...]
        horizon = roundTrip * 5 / 4 + .milliseconds(50)
        acknowledged = [(now, PacedFrame.firstBytes)]
    }

    var isDone: Bool { rest.isEmpty }

    /// What may be written now, which may be nothing.
    mutating func nextSlice(unacknowledged: Int, at now: SuspendingClock.Instant) -> [UInt8] {
        if unacknowledged < inFlight { acknowledged.append((now, inFlight - unacknowledged)) }
        // Two always count, so that the limit also grows on a busy machine, where the calls come late.
        while acknowledged.count > 2, acknowledged[0].at + horizon < now { acknowledged.removeFirst() }
        let limit: Int = max(PacedFrame.leastBytes, acknowledged.reduce(0) { $0 + $1.bytes })
        let slice: [UInt8] = Array(rest.prefix(max(0, limit - unacknowledged)))
        rest = rest.dropFirst(slice.count)
        inFlight = unacknowledged + slice.count
        return slice
    }
}
