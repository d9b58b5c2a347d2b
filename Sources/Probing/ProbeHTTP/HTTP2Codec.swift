import NIOCore
import NIOHPACK
import NIOHTTP2

/// One HTTP/2 connection with one request and its response.
final class HTTP2Codec: HTTPCodec {
    /// Bytes that may be in flight. They wait in the network, so the size costs no memory here.
    private static let window = 4 << 20
    private static let stream = HTTP2StreamID(1)
    /// Source: RFC 9113, §8.2.2.
    private static let forbiddenHeaders = ["connection", "proxy-connection", "keep-alive", "upgrade"]

    private let pipeline: EmbeddedPipeline<HTTP2Frame>
    private let isHeadRequest: Bool
    private var hasHead = false
    private var missingBytes: Int?
    private var unacknowledged = 0
    private var decodedHeaderBytes = 0
    /// Bytes since the last part of the response. The parser may hold them as an unfinished block of headers.
    private var undecodedBytes = 0

    init(_ request: HTTPRequest) {
        isHeadRequest = request.method == "HEAD"
        var configuration = NIOHTTP2Handler.ConnectionConfiguration()
        configuration.initialSettings = [
            HTTP2Setting(parameter: .enablePush, value: 0), HTTP2Setting(parameter: .initialWindowSize, value: Self.window),
            HTTP2Setting(parameter: .maxHeaderListSize, value: ResponseHead.maximumBytes),
        ]
        // Proxies pass on headers such as `connection` by mistake, and Go accepts them.
        configuration.headerBlockValidation = .disabled
        configuration.contentLengthValidation = .disabled
        configuration.maximumSequentialEmptyDataFrames = 100
        configuration.maximumSequentialContinuationFrames = 32
        pipeline = EmbeddedPipeline(NIOHTTP2Handler(mode: .client, connectionConfiguration: configuration))
        write(.windowUpdate(windowSizeIncrement: Self.window), on: .rootStream)
        write(.headers(.init(headers: Self.headers(of: request), endStream: request.body.isEmpty)))
        if !request.body.isEmpty { write(.data(.init(data: .byteBuffer(ByteBuffer(bytes: request.body)), endStream: true))) }
    }

    var headerBytes: Int { decodedHeaderBytes + undecodedBytes }

    func takeOutput() throws -> [UInt8] { try pipeline.takeOutput() }

    func receive(_ bytes: ArraySlice<UInt8>) -> [ResponsePart] {
        let parts = pipeline.decode(ByteBuffer(bytes: bytes)).flatMap(parts)
        undecodedBytes = parts.isEmpty ? undecodedBytes + bytes.count : 0
        return parts
    }

    func receiveEnd() -> [ResponsePart] { [] }

    private static func headers(of request: HTTPRequest) -> HPACKHeaders {
        var headers: HPACKHeaders = [
            ":method": request.method, ":scheme": request.url.scheme, ":authority": request.authority, ":path": request.url.requestTarget,
        ]
        for (name, value) in request.framedHeaders.fields where !forbiddenHeaders.contains(name.lowercased()) {
            headers.add(name: name.lowercased(), value: value, indexing: .nonIndexable)
        }
        return headers
    }

    private func write(_ payload: HTTP2Frame.FramePayload, on stream: HTTP2StreamID = HTTP2Codec.stream) {
        pipeline.write(HTTP2Frame(streamID: stream, payload: payload))
    }

    private func parts(_ decoded: Result<HTTP2Frame, any Error>) -> [ResponsePart] {
        switch decoded.map(\.payload) {
        case .success(.headers(let block)): parts(of: block)
        case .success(.data(let data)): parts(of: data)
        case .success(.rstStream(let code)): [.failure(.closed("the server reset the HTTP/2 stream with error \(code.networkCode)"))]
        case .success(.goAway(let last, let code, _)) where last < Self.stream:
            [.failure(.closed("the server closed the HTTP/2 connection with error \(code.networkCode)"))]
        case .success(.pushPromise): [.failure(.malformed("the server pushes a response that was not requested"))]
        case .success: []
        // The error's own text may quote a header.
        case .failure(let error): [.failure(.malformed("the response is not valid HTTP/2: \(type(of: error))"))]
        }
    }

    private func parts(of block: HTTP2Frame.FramePayload.Headers) -> [ResponsePart] {
        let headers = HeaderFields(block.headers.map { ($0.name, $0.value) })
        decodedHeaderBytes += headers.fields.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 32 }
        guard !hasHead else { return [end(trailers: headers)] }
        guard let status = headers[":status"].flatMap({ Int($0) }), (100...999).contains(status) else {
            return [.failure(.malformed("the HTTP/2 response has no status"))]
        }
        guard status >= 200 else { return [] }
        hasHead = true
        let declared = headers["content-length"].flatMap { UInt($0) }.map { Int(clamping: $0) }
        if !isHeadRequest, status != 204, status != 304 { missingBytes = declared }
        let length = declared ?? (block.endStream && !isHeadRequest ? 0 : nil)
        let head = ResponsePart.head(ResponseHead(version: "HTTP/2.0", status: status, headers: headers, contentLength: length))
        // gRPC sends its trailers as the only block when there is no message.
        return block.endStream ? [head, end(trailers: headers)] : [head]
    }

    private func parts(of data: HTTP2Frame.FramePayload.Data) -> [ResponsePart] {
        guard hasHead, case .byteBuffer(let bytes) = data.data, bytes.readableBytes <= missingBytes ?? .max else {
            return [.failure(.malformed("the HTTP/2 response has more data than its headers announce"))]
        }
        missingBytes? -= bytes.readableBytes
        guard !data.endStream else { return [.body(bytes), end(trailers: HeaderFields())] }
        unacknowledged += bytes.readableBytes + (data.paddingBytes.map { $0 + 1 } ?? 0)
        if unacknowledged >= Self.window / 2 {
            for stream in [.rootStream, Self.stream] { write(.windowUpdate(windowSizeIncrement: unacknowledged), on: stream) }
            unacknowledged = 0
        }
        return [.body(bytes)]
    }

    private func end(trailers: HeaderFields) -> ResponsePart { missingBytes ?? 0 > 0 ? .failure(.incomplete) : .end(trailers: trailers) }
}
