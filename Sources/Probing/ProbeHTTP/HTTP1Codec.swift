import NIOCore
import NIOHTTP1

/// One HTTP/1.1 request and its response.
final class HTTP1Codec: HTTPCodec {
    private let method: HTTPMethod
    private var output: [UInt8]
    private var repair = LineRepair()
    /// Created with the first byte of the response, so that a hanging probe holds little.
    private lazy var decoder = makeDecoder()

    /// - Parameter target: the second word of the request line.
    init(_ request: HTTPRequest, target: String) {
        method = HTTPMethod(rawValue: request.method)
        var head = "\(request.method) \(target) HTTP/1.1\r\nHost: \(request.authority)\r\n"
        for (name, value) in request.framedHeaders.fields { head += "\(name): \(value)\r\n" }
        head += method == .CONNECT || request.headers["Connection"] != nil ? "\r\n" : "Connection: close\r\n\r\n"
        output = Array(head.utf8) + request.body
    }

    var headerBytes: Int { repair.headerBytes }

    func takeOutput() -> [UInt8] {
        defer { output = [] }
        return output
    }

    func receive(_ bytes: ArraySlice<UInt8>) -> [ResponsePart] { decoder.decode(repair.repair(bytes)).map(part) }

    func receiveEnd() -> [ResponsePart] { decoder.decode(nil).map(part) }

    private func makeDecoder() -> ResponseDecoder {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = ResponseHead.maximumBytes
        limits.maxHeaderFieldCount = ResponseHead.maximumFields
        let decoder = HTTPResponseDecoder(limitConfiguration: limits)
        // The method decides whether the response has a body.
        decoder.write(data: .head(HTTPRequestHead(version: .http1_1, method: method, uri: "/")))
        return ResponseDecoder(decoder)
    }

    private func part(_ decoded: Result<HTTPClientResponsePart, any Error>) -> ResponsePart {
        switch decoded {
        case .success(.head(let head)):
            let (status, headers) = (Int(head.status.code), HeaderFields(Array(head.headers)))
            let isEmpty = method != .HEAD && (status == 101 || status == 204 || status == 304)
            let length = isEmpty ? 0 : headers["Content-Length"].flatMap { Int($0) }
            return .head(ResponseHead(version: repair.version, status: status, headers: headers, contentLength: length))
        case .success(.body(let bytes)): return .body(bytes)
        case .success(.end): return .end(trailers: HeaderFields())
        case .failure(HTTPParserError.invalidEOFState): return .failure(.incomplete)
        case .failure(HTTPParserError.headerOverflow): return .failure(.headersTooLarge)
        case .failure(let error): return .failure(.malformed("the response is not valid HTTP/1: \(error)"))
        }
    }
}
