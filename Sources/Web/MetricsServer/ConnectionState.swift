/// What a connection is doing, and since when. Says when that has lasted too long, and since when the connection has been of no use.
///
/// `WebConnection` reports events to it and carries out its verdicts.
struct ConnectionState {
    enum Phase: Equatable {
        /// Nothing of a request has arrived since the last answer.
        case idle
        /// A request is arriving. A new connection begins here, so that it cannot stay silent for long.
        case receiving(since: Instant)
        /// The request is complete, its answer is not ready.
        case answering
        /// The answer is on its way to the client.
        case sending(since: Instant)
        /// The server has closed its side and waits until the client closes its own.
        case closing(since: Instant)
    }

    /// Why a connection is cut off.
    enum Verdict: String, Equatable {
        case slowRequest = "the request did not arrive in time"
        case idle = "no request for too long"
        case stalledAnswer = "the response is not read"
        case slowAnswer = "the response is read too slowly"
        case lingering = "the client did not close"
    }

    /// A monotonic instant in nanoseconds.
    typealias Instant = Int64

    private(set) var phase: Phase
    private let limits: Limits
    /// When the connection was opened, its last answer was taken, or a part of the present one.
    private var lastUse: Instant
    /// Bytes of the answer that the system had not taken at the last check.
    private var unsent = 0

    /// The limits that concern one connection, in nanoseconds.
    struct Limits: Equatable {
        var request: Int64
        var stall: Int64
        var answer: Int64
        var idle: Int64
        var linger: Int64
    }

    init(limits: Limits, now: Instant) {
        self.limits = limits
        phase = .receiving(since: now)
        lastUse = now
    }

    /// Since when the connection has been of no use to anybody; `nil` while its request is being answered.
    ///
    /// Bytes of an unfinished request do not count as use, so a client that drips its request soon gives way to others.
    var idleSince: Instant? { phase == .answering ? nil : lastUse }

    /// Bytes arrived. They begin a request unless one is under way.
    mutating func bytesArrived(now: Instant) {
        if phase == .idle { phase = .receiving(since: now) }
    }

    /// The request is complete, or refused before that.
    mutating func requestEnded() { phase = .answering }

    mutating func answerBegan(now: Instant) {
        phase = .sending(since: now)
        lastUse = now
        unsent = 0
    }

    /// The system took a part of the answer.
    mutating func answerMoved(now: Instant) { lastUse = now }

    /// The system took the last byte of the answer.
    /// - Parameter closes: whether the connection ends with it.
    mutating func answerEnded(closes: Bool, now: Instant) {
        phase = closes ? .closing(since: now) : .idle
        lastUse = now
    }

    /// Whether something has lasted too long.
    /// - Parameter nowUnsent: bytes handed to the stream that the system has not taken.
    mutating func check(unsent nowUnsent: Int, now: Instant) -> Verdict? {
        switch phase {
        case .idle: return now - lastUse >= limits.idle ? .idle : nil
        case .receiving(let since): return now - since >= limits.request ? .slowRequest : nil
        case .answering: return nil
        case .sending(let since):
            if nowUnsent != unsent { lastUse = now }
            unsent = nowUnsent
            if now - lastUse >= limits.stall { return .stalledAnswer }
            return now - since >= limits.answer ? .slowAnswer : nil
        case .closing(let since): return now - since >= limits.linger ? .lingering : nil
        }
    }
}

extension ConnectionState.Limits {
    init(_ limits: WebLimits) {
        self.init(
            request: limits.requestTimeout.wholeNanoseconds, stall: limits.writeStallTimeout.wholeNanoseconds,
            answer: limits.responseTimeout.wholeNanoseconds, idle: limits.idleTimeout.wholeNanoseconds,
            linger: limits.lingerTimeout.wholeNanoseconds)
    }

    /// How often to check: four times within the shortest limit, but not more often than every 10 ms.
    var checkPeriod: Int64 { max(10_000_000, min(request, stall, answer, idle, linger) / 4) }
}

extension Duration {
    /// This duration in nanoseconds, at most 292 years.
    var wholeNanoseconds: Int64 {
        let (seconds, attoseconds) = components
        let (whole, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
        return overflow ? .max : whole + attoseconds / 1_000_000_000
    }
}
