/// One HTTP/1.1 request and its response.
final class HTTP1Codec: HTTPCodec {
    private var output: [UInt8]
    private var parser: HTTP1Parser

    /// Encodes the request for sending.
    ///
    /// - Parameter target: the target in the request line, such as `/health`.
    init(_ request: HTTPRequest, target: String) {
        parser = HTTP1Parser(isHeadRequest: request.method == "HEAD")
        var head = "\(request.method) \(target) HTTP/1.1\r\nHost: \(request.authority)\r\n"
        for (name, value) in request.framedHeaders.fields { head += "\(name): \(value)\r\n" }
        head += request.method == "CONNECT" || request.headers["Connection"] != nil ? "\r\n" : "Connection: close\r\n\r\n"
        output = Array(head.utf8) + request.body
    }

    var headerBytes: Int { parser.headerBytes }
    var upgradedBytes: [UInt8] { parser.upgradedBytes }

    func takeOutput() -> [UInt8] {
        defer { output = [] }
        return output
    }

    func receive(_ bytes: ArraySlice<UInt8>) -> [ResponsePart] { parser.receive(bytes) }

    func receiveEnd() -> [ResponsePart] { parser.receiveEnd() }
}
