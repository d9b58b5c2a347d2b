/// The server's limits and timeouts. A client that exceeds one gets an error response or is disconnected, and the server keeps running.
public struct WebLimits: Sendable, Equatable {
    /// The maximum number of counted requests in flight. Further ones get 503. A request releases its slot when its response is ready,
    /// however slowly the client reads it.
    public var requests = 40
    /// The maximum number of open connections. The server raises it to at least `requests` + 32. A further connection evicts an idle one:
    /// the longest idle of the host with the most connections.
    public var connections = 256
    /// How many connections are allowed on top of `connections`. They are for a slow route that has its own request limit
    /// (`Route.Admission.uncounted`).
    public var slowRequests = 0
    /// The maximum total size of responses that wait for clients to read them. Above it, the slowest readers are disconnected.
    public var unreadBytes = 64 << 20
    /// The maximum size of a request's body. A larger one gets 413.
    public var requestBodyBytes = 65_536
    /// The maximum size of the request line and headers together. A larger request gets 400.
    public var requestHeaderBytes = 32_768
    /// The time allowed from the first byte of a request (or the opening of the connection) to its last.
    public var requestTimeout: Duration = .seconds(10)
    /// How long a client may leave a response unread without taking a single byte.
    public var writeStallTimeout: Duration = .seconds(30)
    /// The time allowed from the first byte of a response to its last, however steadily a client reads.
    public var responseTimeout: Duration = .seconds(60)
    /// How long a connection may stay open between requests; longer than any sensible scrape interval.
    public var idleTimeout: Duration = .seconds(300)
    /// How long a client may take to close its side after the server has closed its own.
    public var lingerTimeout: Duration = .seconds(2)
    /// How long requests may go on after a shutdown was asked for.
    public var shutdownGrace: Duration = .seconds(5)

    public init() {}
}
