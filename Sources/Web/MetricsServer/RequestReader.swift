import CRequestParser

/// Turns a connection's bytes into requests. Boost.Beast parses; this class adds the limits and rules that Beast lacks.
///
///     reader.add(bytes)
///     while case .request(let request) = reader.next() { respond(to: request) }
///
/// An accepted request is parsed the same way however its bytes are split between calls of `add`.
@safe package final class RequestReader {
    /// Whether the latest request head was HTTP/1.0. The response needs the version even if the request is refused.
    private(set) var isHTTP10: Bool = false
    private let parser: OpaquePointer
    private let limits: WebLimits
    private var unparsed: ArraySlice<UInt8> = []
    private var request: IncomingRequest = IncomingRequest()
    private var fieldName: String = ""
    private var headBytes: Int = 0
    private var hasHead: Bool = false
    private var awaitsContinue: Bool = false
    private var refusal: Int?

    package enum Outcome: Equatable {
        case incomplete
        case request(IncomingRequest)
        /// The request is refused with 400 or 413. No further request is read, because its start cannot be found.
        case refused(status: Int)
    }

    private static let maximumFields: Int = 100

    package init(limits: WebLimits) {
        self.limits = limits
        unsafe parser = quorum_request_new { context, part, bytes, count in
            guard let context = unsafe context else { return }
            let reader = unsafe Unmanaged<RequestReader>.fromOpaque(context).takeUnretainedValue()
            unsafe reader.take(Int(part), UnsafeBufferPointer(start: bytes, count: count))
        }
    }

    deinit { unsafe quorum_request_free(parser) }

    /// Whether a part of the next request has arrived.
    var hasBegun: Bool { headBytes > 0 || !unparsed.isEmpty }

    /// Buffers received bytes for `next`. To bound memory, add more only after `next` has returned `incomplete`.
    package func add(_ bytes: [UInt8]) {
        if unparsed.isEmpty { unparsed = bytes[...] } else { unparsed += bytes }
    }

    /// Whether the client waits for `100 Continue` before it sends the body. Returns true at most once per request. Source: RFC 9110,
    /// §10.1.1.
    func takeExpectation() -> Bool { exchange(&awaitsContinue, with: false) }

    package func next() -> Outcome {
        if let refusal { return .refused(status: refusal) }
        // Ignore empty lines before a request. Source: RFC 9112, §2.2.
        if headBytes == 0 { unparsed = unparsed.drop { $0 == 0x0D || $0 == 0x0A } }
        // The loop terminates because each pass consumes bytes or returns.
        while true {
            // Beast limits neither a chunk's size line nor the trailers, so pass it at most the header limit at a time.
            let room = limits.requestHeaderBytes - (hasHead ? 0 : headBytes)
            let step = feed(atMost: room)
            guard request.fields.count <= Self.maximumFields else { return refuse(400) }
            guard request.body.count <= limits.requestBodyBytes else { return refuse(413) }
            switch Int(step.status) {
            case QUORUM_REQUEST_MORE:
                if step.used == 0 { return unparsed.count < room ? .incomplete : refuse(400) }
            case QUORUM_REQUEST_HEAD:
                hasHead = true
                isHTTP10 = step.is_http_1_0
                // Close the connection after `Upgrade` or `CONNECT`, because the following bytes may be in another protocol.
                request.keepsAlive = step.keeps_alive && request.fields["upgrade"].isEmpty && request.method != "CONNECT"
                if let status = framingRefusal(isChunked: step.is_chunked) { return refuse(status) }
                awaitsContinue = !isHTTP10 && request.fields["expect"].contains { $0.lowercased() == "100-continue" }
            case QUORUM_REQUEST_END:
                defer {
                    request = IncomingRequest()
                    headBytes = 0
                    hasHead = false
                    awaitsContinue = false
                }
                return .request(request)
            default: return refuse(400)
            }
        }
    }

    private func feed(atMost count: Int) -> quorum_request_step {
        let step = unsafe unparsed.prefix(count).withUnsafeBufferPointer {
            unsafe quorum_request_feed(parser, Unmanaged.passUnretained(self).toOpaque(), $0.baseAddress, $0.count)
        }
        // An empty slice would keep its storage alive.
        unparsed = step.used == unparsed.count ? [] : unparsed.dropFirst(step.used)
        if !hasHead { headBytes += step.used }
        return step
    }

    private func take(_ part: Int, _ bytes: UnsafeBufferPointer<UInt8>) {
        guard part != QUORUM_PART_BODY else { return unsafe request.body.append(contentsOf: bytes) }
        guard request.fields.count <= Self.maximumFields else { return }
        let text = unsafe String(decoding: bytes, as: UTF8.self)
        switch part {
        case QUORUM_PART_METHOD: request.method = text
        case QUORUM_PART_TARGET: request.target = text
        case QUORUM_PART_NAME: fieldName = text
        default: request.fields.add(name: fieldName, value: text)
        }
    }

    /// Returns the error status if the body's framing is invalid or its length too large. Beast takes an unknown coding for "no body", and
    /// would read the body as the next request. Source: RFC 9112, §6.1 and §6.3.
    private func framingRefusal(isChunked: Bool) -> Int? {
        let codings = request.fields["transfer-encoding"]
        let lengths = request.fields["content-length"]
        guard codings.count + lengths.count <= 1 else { return 400 }
        // Require Beast's `isChunked` too. `lowercased` turns the Unicode Kelvin sign into `k`, so the comparison alone would accept a
        // spelling of "chunked" that Beast does not recognise.
        if let coding = codings.first { return isChunked && coding.lowercased() == "chunked" && !isHTTP10 ? nil : 400 }
        guard let length = UInt64(lengths.first ?? "0") else { return 400 }
        return length <= limits.requestBodyBytes ? nil : 413
    }

    private func refuse(_ status: Int) -> Outcome {
        refusal = status
        request = IncomingRequest()
        unparsed = []
        return .refused(status: status)
    }
}
