import CProbeTLS
import ClusterHealth
import EventLoops
import Glibc
import NIOCore
import NameResolution

/// The client's side of one TLS connection: bytes in, bytes out.
@safe final class TLSSession {
    private let session: OpaquePointer
    private let client: TLSClient
    private let subject: ChainCache.Subject
    private let isAddress: Bool
    private var chain: CertificateChain?
    private var hasReceivedData = false
    /// What came behind the certificates while they wait for `judge`.
    private var unread: ByteBuffer = ByteBuffer()
    /// The handshake stands still until the caller has searched it, and has passed it to `judge`.
    private(set) var pendingCheck: ChainCheck?
    /// Set once the handshake is complete.
    private(set) var facts: TLSFacts?
    /// Known also when the certificate is refused.
    private(set) var certificateExpiry: Int64?
    private(set) var failure: (problem: TargetProblem, detail: String)?
    /// The server has announced its end.
    private(set) var isClosed = false

    /// By the library's name of an error.
    private static let causes = [
        "WRONG_VERSION_NUMBER": "the server does not speak TLS on this port",
        "UNSUPPORTED_PROTOCOL": "the server's TLS version is too old; see min_version",
        "TLSV1_ALERT_PROTOCOL_VERSION": "no TLS version in common with the server; see min_version and max_version",
        "KEY_USAGE_BIT_INCORRECT": "the certificate's key usage forbids this handshake, most likely because it lacks digitalSignature",
        "NO_RENEGOTIATION": "the server asks for TLS renegotiation, which is not supported",
        "SSLV3_ALERT_HANDSHAKE_FAILURE": "the server refused the TLS handshake, most likely because there is no cipher in common",
        "TLSV1_ALERT_INSUFFICIENT_SECURITY": "no TLS cipher in common with the server",
        "TLSV1_ALERT_UNRECOGNIZED_NAME": "the server does not know this TLS server name",
        "TLSV1_ALERT_NO_APPLICATION_PROTOCOL": "no application protocol (ALPN) in common with the server",
    ]

    /// - Returns: nil when the name cannot be sent.
    init?(_ client: TLSClient, serverName: String, alpn: [String], acceptsCommonName: Bool) {
        // Certificates have names without the final dot, and addresses without brackets or a zone.
        let name = serverName.utf8.last == UInt8(ascii: ".") ? String(serverName.dropLast()) : serverName
        let bare = String(Substring(name.utf8.drop { $0 == UInt8(ascii: "[") }.prefix { !"]%".utf8.contains($0) }))
        var parsed = in6_addr()
        isAddress = unsafe inet_pton(AF_INET, bare, &parsed) == 1 || inet_pton(AF_INET6, bare, &parsed) == 1
        let protocols = alpn.flatMap { [UInt8(clamping: $0.utf8.count)] + $0.utf8 }
        guard !name.utf8.contains(0),
            let session = unsafe quorum_session_new(client.context, isAddress ? "" : name, protocols, protocols.count)
        else { return nil }
        unsafe self.session = session
        self.client = client
        let address: String = bare.utf8.contains(UInt8(ascii: ":")) ? NetworkAddress(numeric: bare)?.unmapped.description ?? bare : bare
        subject = ChainCache.Subject(host: isAddress ? address : name, acceptsCommonName: acceptsCommonName)
    }

    deinit { unsafe quorum_session_free(session) }

    /// Takes all of the server's bytes, goes on with the handshake, and returns the data in them.
    func decrypt(_ input: ByteBuffer, scratch: inout [UInt8]) -> ByteBuffer {
        var (data, input): (ByteBuffer, ByteBuffer) = (ByteBuffer(), input)
        if unread.readableBytes > 0 {
            unread.writeBuffer(&input)
            swap(&input, &unread)
        }
        let room = Int32(scratch.count)
        unsafe input.withUnsafeReadableBytes { bytes in
            unsafe quorum_session_lend(session, bytes.baseAddress, bytes.count)
            defer { unsafe quorum_session_lend(session, nil, 0) }
            while failure == nil, !isClosed, pendingCheck == nil {
                let result = unsafe Int(facts == nil ? quorum_session_handshake(session) : quorum_session_read(session, &scratch, room))
                switch result {
                case QUORUM_SESSION_NEEDS_INPUT: return
                case QUORUM_SESSION_NEEDS_VERDICT: checkChain()
                case QUORUM_SESSION_CLOSED: isClosed = true
                case QUORUM_SESSION_FAILED: failure = (TargetProblem(.closed), causeOfError)
                case _ where facts == nil: completeHandshake()
                default:
                    hasReceivedData = true
                    data.writeBytes(scratch[..<result])
                }
            }
            if pendingCheck != nil { unsafe unread.writeBytes(bytes.suffix(quorum_session_unread(session))) }
        }
        return data
    }

    /// A session that cannot write has failed or ended, which reading reports.
    func encrypt(_ data: ByteBuffer) {
        guard data.readableBytes > 0 else { return }
        _ = unsafe data.withUnsafeReadableBytes { unsafe quorum_session_write(session, $0.baseAddress, Int32(clamping: $0.count)) }
    }

    /// The bytes for the server.
    func takeOutput() -> ByteBuffer {
        var count = 0
        let bytes = unsafe quorum_session_output(session, &count)
        guard count > 0 else { return ByteBuffer() }
        defer { unsafe quorum_session_clear_output(session) }
        return unsafe ByteBuffer(bytes: UnsafeRawBufferPointer(start: bytes, count: count))
    }

    func shutDown() { if facts != nil, failure == nil { unsafe quorum_session_shut_down(session) } }

    // MARK: Causes

    /// What it means when the connection ends now; nil when TLS has nothing to do with it.
    var causeOfEarlyClose: String? {
        if mayLackCertificate { return "the server asked for a client certificate, and then closed the connection" }
        guard facts == nil else { return nil }
        return "the server closed the connection during the TLS handshake"
            + (chain == nil ? "; it may not speak TLS on this port, or have no version or cipher in common" : "")
    }

    /// In TLS 1.3 the server judges the client's certificate after the client has completed its handshake.
    private var mayLackCertificate: Bool { unsafe quorum_session_was_asked_for_certificate(session) != 0 && !hasReceivedData }

    private var causeOfError: String {
        let name = unsafe String(cString: quorum_session_error(session))
        let words = name.lowercased().split(separator: "_")
        guard mayLackCertificate, words.contains("alert") else {
            return TLSSession.causes[name] ?? "TLS error: \(words.joined(separator: " "))"
        }
        return client.hasCertificate
            ? "the server refused the client certificate: \(words.joined(separator: " "))" : "the server requires a client certificate"
    }

    // MARK: The handshake

    private var now: Int64 { MonotonicClock.wallMilliseconds / 1_000 }

    private var digest: ChainCache.Digest {
        var digest = ChainCache.Digest()
        unsafe withUnsafeMutableBytes(of: &digest) { unsafe quorum_chain_digest(session, $0.baseAddress) }
        return digest
    }

    private func checkChain() {
        if let known = client.chains.accepted(digest, for: subject, at: now) { return accept(known) }
        guard let sent = unsafe SentChain(quorum_chain_parse(session)) else { return refuse("the server's certificate is malformed") }
        let check: ChainCheck = ChainCheck(sent, trust: client.trust, subject: subject, isAddress: isAddress, now: now)
        if check.needsSearch, !client.chains.hasNoPath(digest, at: now) { pendingCheck = check } else { judge(check) }
    }

    func judge(_ check: ChainCheck) {
        if pendingCheck != nil, check.problem != nil { client.chains.noteNoPath(digest, at: now) }
        (pendingCheck, certificateExpiry) = (nil, check.leafExpiry)
        guard let accepted = check.accepted else { return refuse("the certificate of \(subject.host) is refused: \(check.problem ?? "")") }
        accept(client.chains.add(accepted, digest, for: subject, at: now))
    }

    private func accept(_ accepted: CertificateChain) {
        (chain, certificateExpiry) = (accepted, accepted.expiry)
        unsafe quorum_session_judge(session, 1)
    }

    private func refuse(_ detail: String) {
        failure = (TargetProblem(.certificate), detail)
        unsafe quorum_session_judge(session, 0)
        // One more step writes the alert.
        unsafe quorum_session_handshake(session)
    }

    private func completeHandshake() {
        guard let chain else { return failure = (TargetProblem(.certificate), "the server sent no certificate") }
        var count: UInt32 = 0
        let bytes = unsafe quorum_session_protocol(session, &count)
        facts = unsafe TLSFacts(
            alpn: count == 0 ? nil : String(decoding: UnsafeBufferPointer(start: bytes, count: Int(count)), as: UTF8.self), chain: chain,
            versionNumber: quorum_session_version(session), cipherNumber: quorum_session_cipher(session))
    }
}
