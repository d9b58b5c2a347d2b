/// A handler's response. The server adds `Content-Length`, `Date`, `Vary` and `Cache-Control`.
public struct WebResponse: Sendable {
    /// The status code, 200 to 599.
    public var status: Int
    /// Further headers, in order. They win over the server's own. A name or value that HTTP does not allow is left out.
    public var headers: [(name: String, value: String)]
    /// The body; empty with status 204 and 304, which have none.
    public var body: [UInt8]

    public init(status: Int = 200, headers: [(name: String, value: String)] = [], body: [UInt8] = []) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    /// Creates a response with a `Content-Type` header.
    public init(status: Int = 200, contentType: String, body: [UInt8]) {
        self.init(status: status, headers: [("Content-Type", contentType)], body: body)
    }

    /// A line of plain text; the line feed is added.
    public static func text(_ text: String, status: Int = 200) -> WebResponse {
        WebResponse(status: status, contentType: "text/plain; charset=utf-8", body: Array(text.utf8) + [0x0A])
    }

    /// A JSON document.
    public static func json(_ document: [UInt8], status: Int = 200) -> WebResponse {
        WebResponse(status: status, contentType: "application/json", body: document)
    }

    /// An HTML page.
    public static func html(_ page: [UInt8]) -> WebResponse { WebResponse(contentType: "text/html; charset=utf-8", body: page) }
}
