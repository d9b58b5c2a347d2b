/// A response with all its headers, ready to send.
struct OutgoingResponse: Sendable {
    private let status: Int
    /// The header lines except `Connection`, each ending in CRLF.
    private let headerLines: String
    /// The body to send. It is empty for `HEAD`, although `Content-Length` gives the size that `GET` would return.
    let body: [UInt8]

    /// The headers that a handler may not set, because only the server decides where a response ends.
    private static let framingHeaders: [String] = ["connection", "content-length", "transfer-encoding"]

    /// Adds the server's headers to a handler's response, and drops the headers that are invalid or that a handler may not set.
    ///
    /// - Parameter extra: additional headers. The response's own headers override them.
    init(_ response: WebResponse, withoutBody: Bool = false, extra: [(name: String, value: String)] = []) {
        status = response.status
        // These two statuses never have a body. Source: RFC 9112, §6.3.
        let hasContent = status != 204 && status != 304
        body = withoutBody || !hasContent ? [] : response.body
        var headers = response.headers.filter { name, value in
            Self.isName(name) && Self.isValue(value) && !Self.framingHeaders.contains(name.lowercased())
        }
        let given = headers.map { $0.name.lowercased() }
        let own = [
            (name: "Date", value: HTTPDate.now()), (name: "Vary", value: "Accept, Accept-Encoding"),
            (name: "Cache-Control", value: "no-store"),
        ]
        headers += (own + extra).filter { !given.contains($0.name.lowercased()) }
        if hasContent { headers.append(("Content-Length", String(response.body.count))) }
        headerLines = headers.reduce(into: "") { lines, header in lines += "\(header.name): \(header.value)\r\n" }
    }

    /// The status line and the headers, including the blank line that ends them.
    /// - Parameter closes: whether the connection ends with this response.
    func head(isHTTP10: Bool, closes: Bool) -> [UInt8] {
        let connection = closes ? "Connection: close\r\n" : isHTTP10 ? "Connection: keep-alive\r\n" : ""
        return Array("HTTP/1.\(isHTTP10 ? 0 : 1) \(status) \(ReasonPhrase.of(status))\r\n\(headerLines)\(connection)\r\n".utf8)
    }

    /// Whether a text can be a header's name: RFC 9110, §5.6.2.
    private static func isName(_ text: String) -> Bool {
        !text.isEmpty
            && text.utf8.allSatisfy { byte in
                switch byte {
                case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: true
                default: "!#$%&'*+-.^_`|~".utf8.contains(byte)
                }
            }
    }

    /// Whether a text is a valid header value. A line break would let an attacker inject a header or a whole response.
    private static func isValue(_ text: String) -> Bool { text.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 } }
}
