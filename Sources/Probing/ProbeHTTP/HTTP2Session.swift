import CNghttp2
import ProbeOptions

/// The client's end of an HTTP/2 connection with one stream, as bytes in and out.
///
/// nghttp2 does the framing, header compression and flow control. What the headers mean is left to the caller.
@safe final class HTTP2Session {
    /// The flow-control window in bytes. Data in flight waits in the network, so a large window costs no memory here.
    private static let window: Int32 = 4 << 20
    private static let stream: Int32 = 1
    /// The most CONTINUATION frames that may follow each other. This is enough for `ResponseHead.maximumBytes` of headers in half-full
    /// frames. nghttp2's default is 8.
    private static let maximumContinuations: Int = 32
    private static let frameHeaderBytes: Int = 9
    /// The most acknowledgements that nghttp2 may queue. One read from the socket cannot hold this many pings, so a probe's result does not
    /// depend on how the pings are split between reads. The high limit is safe, because the connection limits its unsent bytes.
    private static let maximumAcknowledgements: Int = 10_000
    private static let maximumRequestHeaderBytes: Int = 4 << 20
    /// The bytes that each header field adds to the size, besides its name and value. Source: RFC 9113, §6.5.2.
    private static let fieldOverhead: Int = 32
    /// The result by which a callback makes nghttp2 stop.
    private static let stop: Int32 = NGHTTP2_ERR_CALLBACK_FAILURE.rawValue

    /// Decoded bytes of the complete blocks of headers.
    private(set) var finishedHeaderBytes: Int = 0
    /// Decoded bytes of the block that is still arriving.
    private(set) var unfinishedHeaderBytes: Int = 0
    private var session: OpaquePointer?
    private var unsentBody: ArraySlice<UInt8>
    /// The headers of a request that waits for the server's settings.
    private var heldHeaders: [Field]?
    private var fields: [Field] = []
    private var continuations: Int = 0
    private var events: [Event] = []
    private var output: [UInt8] = []
    private var hasSentHeaders: Bool = false
    private var hasFailed: Bool = false

    typealias Field = (name: String, value: String)

    /// What the session has decoded from the server's bytes. No event follows `failure`.
    enum Event {
        case headers([Field], endsStream: Bool)
        /// Some bytes of a DATA frame.
        case data([UInt8])
        case endOfDataFrame(isEmpty: Bool, endsStream: Bool)
        case failure(HTTPFailure)
    }

    /// Queues the preface and the request. Fails when memory is short or the headers are too large.
    ///
    /// - Parameter awaitsSettings: whether the request waits for the server's settings, which costs a round trip. nginx with a small window
    ///   refuses a body that is sent earlier.
    init?(headers: [Field], body: [UInt8], awaitsSettings: Bool = false) {
        heldHeaders = awaitsSettings ? headers : nil
        unsentBody = body[...]
        guard open(), submitSettings(), awaitsSettings || submit(headers) else { return nil }
        collectOutput()
        guard awaitsSettings || hasSentHeaders, !hasFailed else { return nil }
    }

    deinit { unsafe nghttp2_session_del(session) }

    func takeOutput() -> [UInt8] {
        defer { output = [] }
        return output
    }

    func receive(_ bytes: ArraySlice<UInt8>) -> [Event] {
        guard !hasFailed else { return [] }
        check(unsafe bytes.withUnsafeBufferPointer { unsafe nghttp2_session_mem_recv(session, $0.baseAddress, $0.count) })
        // Most protocol errors show only as a frame that nghttp2 wants to send.
        collectOutput()
        defer { events = [] }
        return events
    }

    // MARK: Calls to nghttp2

    private func open() -> Bool {
        var callbacks: OpaquePointer?
        var options: OpaquePointer?
        defer {
            unsafe nghttp2_session_callbacks_del(callbacks)
            unsafe nghttp2_option_del(options)
        }
        guard unsafe nghttp2_session_callbacks_new(&callbacks) == 0, unsafe nghttp2_option_new(&options) == 0 else { return false }
        unsafe Self.register(in: callbacks)
        // Turn off nghttp2's HTTP checks, because proxies pass on headers such as `connection` by mistake, and Go accepts them.
        unsafe nghttp2_option_set_no_http_messaging(options, 1)
        // Set nghttp2's limit too high on purpose, because it counts a frame several times if the frame's header is split between reads.
        // `began` enforces the exact limit.
        unsafe nghttp2_option_set_max_continuations(options, (Self.maximumContinuations + 1) * Self.frameHeaderBytes)
        unsafe nghttp2_option_set_max_outbound_ack(options, Self.maximumAcknowledgements)
        unsafe nghttp2_option_set_max_send_header_block_length(options, Self.maximumRequestHeaderBytes)
        return unsafe nghttp2_session_client_new2(&session, callbacks, Unmanaged.passUnretained(self).toOpaque(), options) == 0
    }

    private func submitSettings() -> Bool {
        let settings: [nghttp2_settings_entry] = [
            .init(settings_id: Int32(NGHTTP2_SETTINGS_ENABLE_PUSH.rawValue), value: 0),
            .init(settings_id: Int32(NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE.rawValue), value: UInt32(Self.window)),
            .init(settings_id: Int32(NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE.rawValue), value: UInt32(ResponseHead.maximumBytes)),
        ]
        return unsafe nghttp2_submit_settings(session, 0, settings, settings.count) == 0
            && nghttp2_submit_window_update(session, 0, 0, Self.window) == 0
    }

    private func submit(_ headers: [Field]) -> Bool {
        var text: [UInt8] = []
        text.reserveCapacity(headers.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count })
        for (name, value) in headers {
            text += name.utf8
            text += value.utf8
        }
        // The pointers need not outlive this call, because nghttp2 copies the header fields and the body provider.
        return unsafe text.withUnsafeMutableBufferPointer { text in
            guard var next = text.baseAddress else { return false }
            let list: [nghttp2_nv] = unsafe headers.map { field in
                let name: Int = field.name.utf8.count
                let value: Int = field.value.utf8.count
                defer { unsafe next += name + value }
                return unsafe nghttp2_nv(name: next, value: next + name, namelen: name, valuelen: value, flags: 0)
            }
            guard !unsentBody.isEmpty else { return unsafe nghttp2_submit_request(session, nil, list, list.count, nil, nil) == Self.stream }
            var provider: nghttp2_data_provider = unsafe Self.bodyProvider()
            return unsafe nghttp2_submit_request(session, nil, list, list.count, &provider, nil) == Self.stream
        }
    }

    private func collectOutput() {
        var bytes: UnsafePointer<UInt8>?
        while !hasFailed {
            let count: Int = unsafe nghttp2_session_mem_send(session, &bytes)
            guard count > 0 else { return check(count) }
            unsafe output.append(contentsOf: UnsafeBufferPointer(start: bytes, count: count))
        }
    }

    private func check(_ result: Int) {
        if result < 0 { fail(.invalidHTTP2(unsafe String(cString: nghttp2_strerror(Int32(clamping: result))))) }
    }

    private func fail(_ failure: HTTPFailure) {
        if !hasFailed { events.append(.failure(failure)) }
        hasFailed = true
    }

    // MARK: Calls from nghttp2

    private static func register(in callbacks: OpaquePointer?) {
        unsafe nghttp2_session_callbacks_set_on_begin_frame_callback(callbacks) { _, header, owner in
            unsafe HTTP2Session.call(owner) { if let kind = unsafe header?.pointee.kind { $0.began(kind) } }
        }
        unsafe nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, _, name, nameCount, value, valueCount, _, owner in
            let name: String = unsafe String(decoding: UnsafeBufferPointer(start: name, count: nameCount), as: UTF8.self)
            let value: String = unsafe String(decoding: UnsafeBufferPointer(start: value, count: valueCount), as: UTF8.self)
            return unsafe HTTP2Session.call(owner) { $0.received((name, value)) }
        }
        unsafe nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { _, _, _, bytes, count, owner in
            unsafe HTTP2Session.call(owner) { $0.events.append(.data(unsafe Array(UnsafeBufferPointer(start: bytes, count: count)))) }
        }
        unsafe nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, owner in
            unsafe HTTP2Session.call(owner) { if let frame = unsafe frame { unsafe $0.received(frame.pointee) } }
        }
        unsafe nghttp2_session_callbacks_set_on_invalid_frame_recv_callback(callbacks) { _, _, error, owner in
            unsafe HTTP2Session.call(owner) { $0.check(Int(error)) }
        }
        unsafe nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) { _, frame, owner in
            unsafe HTTP2Session.call(owner) { if let frame = unsafe frame { unsafe $0.sent(frame.pointee) } }
        }
    }

    private static func bodyProvider() -> nghttp2_data_provider {
        unsafe nghttp2_data_provider(source: nghttp2_data_source()) { _, _, buffer, room, flags, _, owner in
            var count: Int = 0
            let result: Int32 = unsafe HTTP2Session.call(owner) {
                count = unsafe UnsafeMutableBufferPointer(start: buffer, count: room).update(fromContentsOf: $0.unsentBody.prefix(room))
                $0.unsentBody = $0.unsentBody.dropFirst(count)
                if $0.unsentBody.isEmpty { unsafe flags?.pointee |= NGHTTP2_DATA_FLAG_EOF.rawValue }
            }
            return result == 0 ? count : Int(result)
        }
    }

    /// Runs a callback's `body` on the session that `pointer` refers to, and tells nghttp2 to stop if the session has failed. The
    /// unretained pointer is safe, because nghttp2 calls back only while a method of that session is running.
    private static func call(_ pointer: UnsafeMutableRawPointer?, _ body: (HTTP2Session) -> Void) -> Int32 {
        guard let pointer = unsafe pointer else { return stop }
        let owner: HTTP2Session = unsafe Unmanaged<HTTP2Session>.fromOpaque(pointer).takeUnretainedValue()
        if !owner.hasFailed { body(owner) }
        return owner.hasFailed ? stop : 0
    }

    private func began(_ kind: nghttp2_frame_type) {
        continuations = kind == NGHTTP2_CONTINUATION ? continuations + 1 : 0
        if continuations > Self.maximumContinuations { fail(.invalidHTTP2("too many CONTINUATION frames")) }
        // Fail on a server push here, because nghttp2 merely cancels a push that arrives before the server has acknowledged our settings.
        if kind == NGHTTP2_PUSH_PROMISE { fail(.malformed("the server pushes a response that was not requested")) }
    }

    /// Checks and stores one header field. nghttp2 announces our size limit for headers but does not enforce it, so this method does. It
    /// counts decoded bytes, because one compressed byte can repeat a field of 4 KiB.
    private func received(_ field: Field) {
        unfinishedHeaderBytes += field.name.utf8.count + field.value.utf8.count + Self.fieldOverhead
        guard finishedHeaderBytes + unfinishedHeaderBytes <= ResponseHead.maximumBytes else { return fail(.headersTooLarge) }
        // Source: RFC 9113, §8.2.1.
        let name: String = field.name.hasPrefix(":") ? String(field.name.dropFirst()) : field.name
        guard HeaderOption.isToken(name), HeaderFields.isValue(field.value) else {
            return fail(.invalidHTTP2("a header has a forbidden character"))
        }
        fields.append(field)
    }

    /// Handles a complete frame. The end of the response is taken from the END_STREAM flag, because nghttp2's callback for closed streams
    /// cannot tell a normal end from a reset with `NO_ERROR`.
    private func received(_ frame: nghttp2_frame) {
        let header: nghttp2_frame_hd = unsafe frame.hd
        switch header.kind {
        case NGHTTP2_HEADERS:
            events.append(.headers(fields, endsStream: header.endsStream))
            finishedHeaderBytes += unfinishedHeaderBytes
            fields = []
            unfinishedHeaderBytes = 0
        case NGHTTP2_DATA: events.append(.endOfDataFrame(isEmpty: unsafe frame.data.padlen == header.length, endsStream: header.endsStream))
        case NGHTTP2_SETTINGS:
            if let headers = heldHeaders.take(), !submit(headers) { fail(.closed("the HTTP/2 connection takes no request")) }
        case NGHTTP2_RST_STREAM:
            let code: UInt32 = unsafe frame.rst_stream.error_code
            fail(.closed("the server reset the HTTP/2 stream with error \(code)", isUnprocessed: code == NGHTTP2_REFUSED_STREAM.rawValue))
        case NGHTTP2_GOAWAY where unsafe frame.goaway.last_stream_id < Self.stream:
            fail(.closed("the server closed the HTTP/2 connection with error \(unsafe frame.goaway.error_code)", isUnprocessed: true))
        default: break
        }
    }

    private func sent(_ frame: nghttp2_frame) {
        switch unsafe frame.hd.kind {
        case NGHTTP2_HEADERS: hasSentHeaders = true
        case NGHTTP2_RST_STREAM: fail(.invalidHTTP2(unsafe String(cString: nghttp2_http2_strerror(frame.rst_stream.error_code))))
        case NGHTTP2_GOAWAY: fail(.invalidHTTP2(unsafe String(cString: nghttp2_http2_strerror(frame.goaway.error_code))))
        default: break
        }
    }
}

extension nghttp2_frame_hd {
    fileprivate var kind: nghttp2_frame_type { nghttp2_frame_type(UInt32(type)) }
    fileprivate var endsStream: Bool { UInt32(flags) & NGHTTP2_FLAG_END_STREAM.rawValue != 0 }
}
