import CTLS

/// One side of a TLS connection. It only transforms bytes, and belongs to one thread.
///
///     let session = try TLSSession(context)
///     try session.decrypt(received, into: &request)
///     if session.isEstablished { try session.encrypt(response) }
///     send(session.takeOutput())
///
/// After an error, each call throws it again, and the output holds the alert for the peer.
@safe public final class TLSSession {
    public private(set) var isEstablished: Bool = false
    /// Whether the peer has sent `close_notify`. What follows it is ignored.
    public private(set) var hasEnded: Bool = false
    /// Whether a prober's handshake is paused until `judge` is called. Input is buffered meanwhile, so the caller should stop reading.
    public private(set) var awaitsVerdict: Bool = false

    private let handle: OpaquePointer
    private let context: TLSContext
    private var failure: TLSError?
    /// The input that followed the server's certificates, buffered until `judge` is called.
    private var unread: [UInt8] = []
    /// Data that waits to be encrypted. OpenSSL cannot write while an incoming handshake message is incomplete, such as a session ticket
    /// that spans two records.
    private var unwritten: [UInt8] = []

    private static let recordBytes: Int = 16_384
    private static let maximumUnwritten: Int = 65_536

    /// Creates a session with the context's role and settings.
    ///
    /// - Parameters:
    ///   - serverName: what a client sends as SNI. It is not compared with the certificate.
    ///   - applicationProtocols: the ALPN protocols to use instead of the context's.
    public init(_ context: TLSContext, serverName: String = "", applicationProtocols: [String]? = nil) throws(TLSError) {
        let protocols: [UInt8] = (applicationProtocols ?? context.applicationProtocols).flatMap {
            [UInt8(clamping: $0.utf8.count)] + $0.utf8
        }
        guard !serverName.utf8.contains(0), let made = unsafe quorum_session_new(context.handle, serverName, protocols, protocols.count)
        else { throw TLSError(cause: .other, description: "invalid server name or protocol, or out of memory") }
        unsafe handle = made
        self.context = context
    }

    deinit { unsafe quorum_session_free(handle) }

    /// Consumes all of the peer's bytes, and continues the handshake if needed. A client starts its handshake by passing empty input.
    ///
    /// The data of all complete records is appended to `plain`, even if an error follows them.
    public func decrypt(_ input: ArraySlice<UInt8>, into plain: inout [UInt8]) throws(TLSError) {
        unsafe (unread.isEmpty ? input : unread[...] + input).withUnsafeBytes { bytes in
            unsafe quorum_session_lend(handle, bytes.baseAddress, bytes.count)
            defer { unsafe quorum_session_lend(handle, nil, 0) }
            if !isEstablished { shakeHands() }
            if isEstablished { readRecords(into: &plain) }
            unread = unsafe awaitsVerdict ? Array(bytes.suffix(quorum_session_unread(handle))) : []
        }
        if let failure { throw failure }
        if !unwritten.isEmpty { try encrypt([]) }
    }

    /// Encrypts data, which `takeOutput` then returns.
    ///
    /// - Throws: if TLS fails, if the session is not established yet, or after `shutDown`.
    public func encrypt(_ plain: ArraySlice<UInt8>) throws(TLSError) {
        if let failure { throw failure }
        let data: ArraySlice<UInt8> = unwritten.isEmpty ? plain : unwritten[...] + plain
        guard !data.isEmpty else { return }
        guard isEstablished else { throw TLSError(cause: .other, description: "the handshake is not complete") }
        let result: Int32 = unsafe data.withUnsafeBytes { unsafe quorum_session_write(handle, $0.baseAddress, $0.count) }
        let mustWait: Bool = result == QUORUM_SESSION_NEEDS_INPUT && data.count <= TLSSession.maximumUnwritten
        unwritten = mustWait ? Array(data) : []
        if result > 0 || mustWait { return }
        failure = lastError
        throw lastError
    }

    /// Removes and returns the bytes to send to the peer.
    public func takeOutput() -> [UInt8] {
        var count: Int = 0
        guard let bytes = unsafe quorum_session_output(handle, &count) else { return [] }
        defer { unsafe quorum_session_clear_output(handle) }
        return unsafe Array(UnsafeBufferPointer(start: bytes, count: count))
    }

    /// Adds `close_notify` to the output of a working session. Reading goes on.
    public func shutDown() { if isEstablished, failure == nil, unwritten.isEmpty { unsafe quorum_session_shut_down(handle) } }

    /// Accepts or refuses `serverChain`. A refusal fails the session at once. Otherwise the next `decrypt` resumes the handshake.
    public func judge(isAccepted: Bool) {
        guard awaitsVerdict else { return }
        awaitsVerdict = false
        unsafe quorum_session_judge(handle, isAccepted)
        if !isAccepted { shakeHands() }
    }

    // MARK: What the handshake has shown

    /// The peer's certificate in DER, once the peer has proved that it has the key. A resumed session has the certificate of its first
    /// handshake.
    public var peerCertificate: [UInt8]? { unsafe isEstablished ? encoded(by: quorum_session_peer_certificate) : nil }

    /// All certificates that a client has received, in DER, one after the other.
    public var serverChain: [UInt8] { unsafe encoded(by: quorum_session_server_chain) ?? [] }

    /// Whether the peer's bytes so far end in the middle of a record.
    public var isInsideRecord: Bool { unsafe !hasEnded && quorum_session_is_inside_record(handle) }

    public var wasAskedForCertificate: Bool { unsafe quorum_session_was_asked_for_certificate(handle) }

    public var version: TLSVersion? { unsafe isEstablished ? TLSVersion(rawValue: quorum_session_version(handle)) : nil }

    /// The IANA name of the negotiated cipher suite.
    public var cipherSuite: String? { unsafe isEstablished ? String(cString: quorum_session_cipher(handle)) : nil }

    public var applicationProtocol: String? {
        var count: UInt32 = 0
        guard let bytes = unsafe quorum_session_protocol(handle, &count) else { return nil }
        return unsafe String(decoding: UnsafeBufferPointer(start: bytes, count: Int(count)), as: UTF8.self)
    }

    // MARK: Steps

    private var canGoOn: Bool { failure == nil && !hasEnded && !awaitsVerdict }

    private func shakeHands() { if canGoOn { isEstablished = unsafe succeeded(quorum_session_handshake(handle)) } }

    private func readRecords(into plain: inout [UInt8]) {
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: TLSSession.recordBytes) { record in
            while canGoOn {
                let count: Int32 = unsafe quorum_session_read(handle, record.baseAddress, Int32(TLSSession.recordBytes))
                guard succeeded(count) else { return }
                unsafe plain.append(contentsOf: UnsafeBufferPointer(start: record.baseAddress, count: Int(count)))
            }
        }
    }

    /// Returns whether an OpenSSL call has succeeded, and otherwise records why it stopped.
    private func succeeded(_ result: Int32) -> Bool {
        switch Int(result) {
        case QUORUM_SESSION_NEEDS_VERDICT: awaitsVerdict = true
        case QUORUM_SESSION_CLOSED: hasEnded = true
        case QUORUM_SESSION_FAILED: failure = lastError
        default: break
        }
        return result > 0
    }

    private var lastError: TLSError {
        unsafe TLSError(
            cause: TLSError.Cause(code: quorum_session_cause(handle)), description: String(cString: quorum_session_error(handle)))
    }

    private func encoded(by encode: (OpaquePointer?, UnsafeMutablePointer<UInt8>?) -> Int) -> [UInt8]? {
        let size: Int = unsafe encode(handle, nil)
        guard size > 0 else { return nil }
        return unsafe [UInt8](unsafeUninitializedCapacity: size) { bytes, count in count = unsafe encode(handle, bytes.baseAddress) }
    }
}
