/// One HTTP/2 request and its response. Source: RFC 9113, §8.
final class HTTP2Codec: HTTPCodec {
    /// The connection-specific headers, which HTTP/2 forbids. Source: RFC 9113, §8.2.2.
    private static let forbiddenHeaders: [String] = ["connection", "proxy-connection", "keep-alive", "upgrade"]
    /// The most empty DATA frames that a server may send in a row.
    private static let maximumEmptyFrames: Int = 100

    /// The nghttp2 session; nil if the request cannot be encoded.
    private let session: HTTP2Session?
    private let isHeadRequest: Bool
    private var state: State = .head
    private var emptyFrames: Int = 0
    /// The bytes received since `receive` last produced a `ResponsePart`. They count towards `headerBytes`, because the session may be
    /// buffering them as an incomplete header block.
    private var undecodedBytes: Int = 0

    private enum State: Equatable {
        case head, done
        /// `missingBytes` is nil if no length was announced for the body.
        case body(missingBytes: Int?)
    }

    struct UnencodableRequest: Error {}

    init(_ request: HTTPRequest, awaitsSettings: Bool = false) {
        isHeadRequest = request.method == "HEAD"
        session = HTTP2Session(headers: Self.headers(of: request), body: request.body, awaitsSettings: awaitsSettings)
    }

    var headerBytes: Int { session.map { $0.finishedHeaderBytes + max($0.unfinishedHeaderBytes, undecodedBytes) } ?? 0 }

    func takeOutput() throws(UnencodableRequest) -> [UInt8] {
        guard let session else { throw UnencodableRequest() }
        return session.takeOutput()
    }

    func receive(_ bytes: ArraySlice<UInt8>) -> [ResponsePart] {
        guard let session, state != .done else { return [] }
        var parts: [ResponsePart] = []
        do throws(HTTPFailure) {
            for event in session.receive(bytes) { try take(event, into: &parts) }
        } catch {
            state = .done
            parts.append(.failure(error))
        }
        undecodedBytes = parts.isEmpty ? undecodedBytes + bytes.count : 0
        return parts
    }

    func receiveEnd() -> [ResponsePart] { [] }

    private static func headers(of request: HTTPRequest) -> [HTTP2Session.Field] {
        var headers: [HTTP2Session.Field] = [
            (":method", request.method), (":scheme", request.url.scheme), (":authority", request.authority),
            (":path", request.url.requestTarget),
        ]
        for field in request.framedHeaders.fields {
            let name: String = field.name.lowercased()
            if !forbiddenHeaders.contains(name) { headers.append((name, field.value)) }
        }
        return headers
    }

    private func take(_ event: HTTP2Session.Event, into parts: inout [ResponsePart]) throws(HTTPFailure) {
        switch (state, event) {
        case (.done, _): break
        case (_, .failure(let failure)): throw failure
        case (.head, .headers(let fields, let endsStream)): try take(head: HeaderFields(fields), endsStream: endsStream, into: &parts)
        case (.head, .data), (.head, .endOfDataFrame): throw .invalidHTTP2("data before the headers")
        case (.body(let missingBytes), .data(let bytes)):
            guard bytes.count <= missingBytes ?? .max else {
                throw .malformed("the HTTP/2 response has more data than its headers announce")
            }
            state = .body(missingBytes: missingBytes.map { $0 - bytes.count })
            parts.append(.body(bytes[...]))
        case (.body, .endOfDataFrame(let isEmpty, endsStream: false)):
            emptyFrames = isEmpty ? emptyFrames + 1 : 0
            guard emptyFrames <= Self.maximumEmptyFrames else { throw .invalidHTTP2("too many empty frames") }
        case (.body, .endOfDataFrame(_, endsStream: true)): parts.append(try end(trailers: HeaderFields()))
        case (.body, .headers(let fields, endsStream: true)): parts.append(try end(trailers: HeaderFields(fields)))
        case (.body, .headers(_, endsStream: false)): throw .invalidHTTP2("the trailers do not end the stream")
        }
    }

    private func take(head headers: HeaderFields, endsStream: Bool, into parts: inout [ResponsePart]) throws(HTTPFailure) {
        guard let status = headers[":status"].flatMap({ Int($0) }), ((endsStream ? 200 : 100)...999).contains(status) else {
            throw .malformed("the HTTP/2 response has no status")
        }
        guard status >= 200 else { return }
        let declared: Int? = headers["content-length"].flatMap { UInt($0) }.map { Int(clamping: $0) }
        state = .body(missingBytes: isHeadRequest || status == 204 || status == 304 ? nil : declared)
        let length: Int? = declared ?? (endsStream && !isHeadRequest ? 0 : nil)
        parts.append(.head(ResponseHead(version: "HTTP/2.0", status: status, headers: headers, contentLength: length)))
        // gRPC sends its trailers as the only block when there is no message.
        if endsStream { parts.append(try end(trailers: headers)) }
    }

    private func end(trailers: HeaderFields) throws(HTTPFailure) -> ResponsePart {
        if case .body(let missingBytes?) = state, missingBytes > 0 { throw .incomplete }
        state = .done
        return .end(trailers: trailers)
    }
}
