/// Sends a long target list to the leader in slices, so that it does not saturate a slow link.
///
/// Without pacing, TCP would keep the network's queue at the slow link full. Other followers' replies that cross the same link would then
/// be dropped, and the leader could commit nothing. So the bytes in flight are limited to the amount that the peer has acknowledged in the
/// last round trip, plus a margin. That limit grows while the link has spare capacity. Once the link is fully used, the limit stops
/// growing, so the queue stays short.
struct PacedFrame {
    private var rest: ArraySlice<UInt8>
    private let horizon: Duration
    /// How many bytes the peer has recently acknowledged, and when, oldest first.
    private var acknowledged: [(at: SuspendingClock.Instant, bytes: Int)]
    /// The number of unacknowledged bytes right after the last slice.
    private var inFlight: Int = 0

    /// The time between two calls of `nextSlice`.
    static let interval: Duration = .milliseconds(10)
    /// The initial limit on the bytes in flight, about the size of TCP's initial window.
    private static let firstBytes: Int = 16 << 10
    /// The lowest limit on the bytes in flight. It is three packets, so that TCP notices a lost one without a timeout.
    private static let leastBytes: Int = 4 << 10

    /// - Parameter roundTrip: the path's round-trip time, without queueing delay.
    init(_ bytes: [UInt8], roundTrip: Duration, at now: SuspendingClock.Instant) {
        rest = bytes[...]
        horizon = roundTrip * 5 / 4 + .milliseconds(50)
        acknowledged = [(now, PacedFrame.firstBytes)]
    }

    var isDone: Bool { rest.isEmpty }

    /// The bytes that may be written now, possibly none.
    mutating func nextSlice(unacknowledged: Int, at now: SuspendingClock.Instant) -> [UInt8] {
        if unacknowledged < inFlight { acknowledged.append((now, inFlight - unacknowledged)) }
        // Drop records older than `horizon`, but always keep the last two. On a busy machine, the calls can be further apart than
        // `horizon`, and the limit could otherwise never grow.
        while acknowledged.count > 2, acknowledged[0].at + horizon < now { acknowledged.removeFirst() }
        let limit: Int = max(PacedFrame.leastBytes, acknowledged.reduce(0) { $0 + $1.bytes })
        let slice: [UInt8] = Array(rest.prefix(max(0, limit - unacknowledged)))
        rest = rest.dropFirst(slice.count)
        inFlight = unacknowledged + slice.count
        return slice
    }
}
