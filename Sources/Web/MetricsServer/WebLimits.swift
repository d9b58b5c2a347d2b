/// Every maximum of the server. A client that exceeds one is answered or cut off; the server itself goes on.
public struct WebLimits: Sendable, Equatable {
    /// Counted requests answered at once. One more gets 503. A request gives its place back when its answer is ready, however slowly the
    /// client reads it.
    public var requests = 40
    /// Connections open at once, at least 32 more than requests. One more ends the longest idle one.
    public var connections = 256
    /// Further connections, for an uncounted route that may take long and limits its requests itself.
    public var slowRequests = 0
    /// Bytes of answers that wait for clients to read them. Beyond that the slowest readers are cut off.
    public var unreadBytes = 64 << 20
    /// Bytes of a request's body; more gets 413.
    public var requestBodyBytes = 65_536
    /// Bytes of a request's line and headers together; more gets 400.
    public var requestHeaderBytes = 32_768
    /// From the first byte of a request (or the opening of the connection) to its last.
    public var requestTimeout: Duration = .seconds(10)
    /// How long a client may leave a response unread without taking a single byte.
    public var writeStallTimeout: Duration = .seconds(30)
    /// From the first byte of a response to its last, however steadily a client reads.
    public var responseTimeout: Duration = .seconds(60)
    /// How long a connection may stay open between requests; longer than any sensible scrape interval.
    public var idleTimeout: Duration = .seconds(300)
    /// How long a client may take to close its side after the server has closed its own.
    public var lingerTimeout: Duration = .seconds(2)
    /// How long requests may go on after a shutdown was asked for.
    public var shutdownGrace: Duration = .seconds(5)

    /// The defaults.
    public init() {}
}
