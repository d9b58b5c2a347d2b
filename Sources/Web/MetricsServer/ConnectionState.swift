/// Tracks a connection's phase. It decides when a phase has timed out, and since when the connection has been idle.
///
/// `WebConnection` reports events to this state machine and carries out its verdicts.
struct ConnectionState {
    enum Phase: Equatable {
        /// No byte of a new request has arrived since the last response.
        case idle
        /// A request is arriving. A new connection begins in this phase, so the request timeout also closes a connection that sends
        /// nothing.
        case receiving(since: Instant)
        /// The request is complete, but its response is not ready.
        case responding
        /// The response is on its way to the client.
        case sending(since: Instant)
        /// The server has closed its side and waits until the client closes its own.
        case closing(since: Instant)
    }

    /// Why a connection is cut off.
    enum Verdict: String, Equatable {
        case slowRequest = "the request did not arrive in time"
        case idle = "no request for too long"
        case stalledResponse = "the response is not read"
        case slowResponse = "the response is read too slowly"
        case lingering = "the client did not close"
    }

    /// A monotonic instant in nanoseconds.
    typealias Instant = Int64

    private(set) var phase: Phase
    private let limits: Limits
    /// When the connection was opened, or when a response last began, made progress or ended.
    private var lastUse: Instant
    /// The bytes of the response that the kernel had not accepted at the last check.
    private var unsent = 0

    /// The limits that concern one connection, in nanoseconds.
    struct Limits: Equatable {
        var request: Int64
        var stall: Int64
        var responseTime: Int64
        var idle: Int64
        var linger: Int64
    }

    init(limits: Limits, now: Instant) {
        self.limits = limits
        phase = .receiving(since: now)
        lastUse = now
    }

    /// Since when the connection has made no useful progress; `nil` while its request is being handled.
    ///
    /// Bytes of an unfinished request do not count as progress, so a client that sends its request very slowly is soon evicted for others.
    var idleSince: Instant? { phase == .responding ? nil : lastUse }

    /// Records that bytes have arrived. On an idle connection, they begin a new request.
    mutating func bytesArrived(now: Instant) {
        if phase == .idle { phase = .receiving(since: now) }
    }

    /// Records that the request is complete, or has been refused early.
    mutating func requestEnded() { phase = .responding }

    mutating func responseBegan(now: Instant) {
        phase = .sending(since: now)
        lastUse = now
        unsent = 0
    }

    /// Records that the kernel has accepted a part of the response.
    mutating func responseMoved(now: Instant) { lastUse = now }

    /// Records that the kernel has accepted the last byte of the response.
    /// - Parameter closes: whether the connection closes after this response.
    mutating func responseEnded(closes: Bool, now: Instant) {
        phase = closes ? .closing(since: now) : .idle
        lastUse = now
    }

    /// Returns which timeout the connection has exceeded, if any.
    /// - Parameter nowUnsent: bytes handed to the stream that the system has not taken.
    mutating func check(unsent nowUnsent: Int, now: Instant) -> Verdict? {
        switch phase {
        case .idle: return now - lastUse >= limits.idle ? .idle : nil
        case .receiving(let since): return now - since >= limits.request ? .slowRequest : nil
        case .responding: return nil
        case .sending(let since):
            if nowUnsent != unsent { lastUse = now }
            unsent = nowUnsent
            if now - lastUse >= limits.stall { return .stalledResponse }
            return now - since >= limits.responseTime ? .slowResponse : nil
        case .closing(let since): return now - since >= limits.linger ? .lingering : nil
        }
    }
}

extension ConnectionState.Limits {
    init(_ limits: WebLimits) {
        self.init(
            request: limits.requestTimeout.wholeNanoseconds, stall: limits.writeStallTimeout.wholeNanoseconds,
            responseTime: limits.responseTimeout.wholeNanoseconds, idle: limits.idleTimeout.wholeNanoseconds,
            linger: limits.lingerTimeout.wholeNanoseconds)
    }

    /// How often to check: four times within the shortest limit, but not more often than every 10 ms.
    var checkPeriod: Int64 { max(10_000_000, min(request, stall, responseTime, idle, linger) / 4) }
}

extension Duration {
    /// This duration in nanoseconds, at most 292 years.
    var wholeNanoseconds: Int64 {
        let (seconds, attoseconds) = components
        let (whole, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
        return overflow ? .max : whole + attoseconds / 1_000_000_000
    }
}
