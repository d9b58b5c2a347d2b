public import Exposition

/// The method of a route. `HEAD` is no method of its own: it is served as `GET`, without the body.
public enum WebMethod: String, Sendable, CaseIterable, Comparable {
    case delete = "DELETE"
    case get = "GET"
    case post = "POST"
    case put = "PUT"

    public static func < (one: WebMethod, other: WebMethod) -> Bool { one.rawValue < other.rawValue }
}

/// A request as a route's handler sees it: complete, its body within the limit.
public struct WebRequest: Sendable {
    /// The method; `get` for `HEAD` too.
    public let method: WebMethod
    /// The path as it was sent, without the query.
    public let path: String
    /// The names and values of the query, in order, percent-decoded.
    public let query: [(name: String, value: String)]
    /// The body; empty when there was none.
    public let body: [UInt8]
    /// The client's address, for logs.
    public let remote: String
    private let fields: HeaderFields
    let presence: Presence

    init(
        method: WebMethod, target: RequestTarget, fields: HeaderFields, body: [UInt8], remote: String,
        presence: Presence = Presence()
    ) {
        self.method = method
        path = target.path
        query = target.query
        self.fields = fields
        self.body = body
        self.remote = remote
        self.presence = presence
    }

    /// Runs work that is cancelled when the client hangs up. Call it at most once per request.
    public func cancellingOnHangUp<Value: Sendable>(_ work: @escaping @Sendable () async -> Value) async -> Value {
        await withTaskGroup(of: Value?.self) { group in
            group.addTask(operation: work)
            group.addTask {
                for await _ in presence.untilHangUp {}
                return nil
            }
            for await ended in group {
                group.cancelAll()
                if let ended { return ended }
            }
            preconditionFailure("the work has ended without a value")
        }
    }

    /// The value of a header, several joined by commas; `nil` when there is none.
    public func header(_ name: String) -> String? {
        let values = fields[name]
        return values.isEmpty ? nil : values.joined(separator: ", ")
    }

    /// The first value of a query parameter; `nil` when there is none.
    public func queryValue(_ name: String) -> String? { query.first { $0.name == name }?.value }

    /// The format of a scrape's response, by `Accept`.
    public var textFormat: TextFormat { TextFormat(accept: header("Accept")) }

    /// The coding of the response's body, by `Accept-Encoding`.
    public var contentCoding: ContentCoding { ContentCoding(acceptEncoding: header("Accept-Encoding")) }

    /// How long Prometheus waits for the response after sending the request, from `X-Prometheus-Scrape-Timeout-Seconds`. `nil` unless the
    /// header has a positive number of at most an hour.
    public var scrapeTimeout: Duration? {
        guard let text = header("X-Prometheus-Scrape-Timeout-Seconds"), let seconds = Double(text) else { return nil }
        guard seconds > 0, seconds <= 3600 else { return nil }
        return .microseconds(Int64(seconds * 1e6))
    }

    /// How long a handler may wait for something. Without a scrape timeout, this is `limit`. Otherwise it is also capped at the scrape
    /// timeout minus 500 ms for rendering and sending, but is never under 100 ms.
    public func timeout(atMost limit: Duration) -> Duration {
        guard let scrapeTimeout else { return limit }
        return max(.milliseconds(100), min(limit, scrapeTimeout - .milliseconds(500)))
    }
}
