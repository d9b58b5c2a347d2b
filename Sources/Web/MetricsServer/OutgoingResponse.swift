import NIOHTTP1

/// An answer as it goes out: with all its headers.
struct OutgoingResponse: Sendable {
    let status: HTTPResponseStatus
    let headers: HTTPHeaders
    /// Empty for `HEAD`, though `Content-Length` speaks of the body that `GET` would get.
    let body: [UInt8]

    /// - Parameter extra: further headers, which an answer's own win over.
    init(_ response: WebResponse, withoutBody: Bool = false, extra: [(name: String, value: String)] = []) {
        status = HTTPResponseStatus(statusCode: response.status)
        body = withoutBody ? [] : response.body
        var headers = HTTPHeaders()
        for (name, value) in response.headers where Self.isName(name) && Self.isValue(value) {
            headers.add(name: name, value: value)
        }
        let own = [
            (name: "Date", value: HTTPDate.now()), (name: "Vary", value: "Accept, Accept-Encoding"),
            (name: "Cache-Control", value: "no-store"),
        ]
        for (name, value) in own + extra where !headers.contains(name: name) { headers.add(name: name, value: value) }
        headers.replaceOrAdd(name: "Content-Length", value: String(response.body.count))
        self.headers = headers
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

    /// Whether a text can be a header's value. Line ends could begin a header, or an answer, of somebody else's making.
    private static func isValue(_ text: String) -> Bool { text.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 } }
}
