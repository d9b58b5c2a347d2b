import CProbeTLS
import ClusterHealth
import EventLoops
import Glibc
import NameResolution
import TLS

/// A probe's TLS session, with the verdict on the server's certificates, and the causes of failures in the user's words.
final class TLSLayer {
    private let session: TLSSession
    private let client: TLSClient
    private let subject: ChainCache.Subject
    private let isAddress: Bool
    private var chain: CertificateChain?
    private var hasReceivedData = false
    private var digest: ChainCache.Digest = ChainCache.Digest()
    /// A check that needs a search of all certificate paths. The handshake waits until the caller passes the search's result to `judge`.
    private(set) var pendingCheck: ChainCheck?
    /// Set once the handshake is complete.
    private(set) var facts: TLSFacts?
    /// The server's certificates, which are known even if they are refused.
    private(set) var certificates: ShownCertificates?
    private(set) var failure: (problem: TargetProblem, detail: String)?
    /// Whether the server has announced the end of the TLS session.
    var isClosed: Bool { session.hasEnded }

    private static let malformed: String = "the server's certificate is malformed"
    private static let causes: [TLSError.Cause: String] = [
        .notTLS: "the server does not speak TLS on this port",
        .unsupportedVersion: "the server's TLS version is too old; see min_version",
        .alert(.protocolVersion): "no TLS version in common with the server; see min_version and max_version",
        .keyUsage: "the certificate's key usage forbids this handshake, most likely because it lacks digitalSignature",
        .renegotiation: "the server asks for TLS renegotiation, which is not supported",
        .alert(.handshakeFailure): "the server refused the TLS handshake, most likely because there is no cipher in common",
        .alert(.insufficientSecurity): "no TLS cipher in common with the server",
        .alert(.unrecognizedName): "the server does not know this TLS server name",
        .alert(.noApplicationProtocol): "no application protocol (ALPN) in common with the server",
    ]

    /// Creates a session for one connection. Returns nil if `serverName` cannot be sent in a handshake, or if OpenSSL cannot create the
    /// session.
    init?(_ client: TLSClient, serverName: String, alpn: [String], acceptsCommonName: Bool) {
        // Certificates have names without the final dot, and addresses without brackets or a zone.
        let name = serverName.utf8.last == UInt8(ascii: ".") ? String(serverName.dropLast()) : serverName
        let bare = String(Substring(name.utf8.drop { $0 == UInt8(ascii: "[") }.prefix { !"]%".utf8.contains($0) }))
        var parsed = in6_addr()
        isAddress = unsafe inet_pton(AF_INET, bare, &parsed) == 1 || inet_pton(AF_INET6, bare, &parsed) == 1
        guard !name.utf8.contains(0) else { return nil }
        do { session = try TLSSession(client.context, serverName: isAddress ? "" : name, applicationProtocols: alpn) } catch { return nil }
        self.client = client
        let address: String = bare.utf8.contains(UInt8(ascii: ":")) ? NetworkAddress(numeric: bare)?.unmapped.description ?? bare : bare
        subject = ChainCache.Subject(host: isAddress ? address : name, acceptsCommonName: acceptsCommonName)
    }

    /// Takes all of the server's bytes, goes on with the handshake, and returns the data in them.
    func decrypt(_ input: ArraySlice<UInt8>) -> [UInt8] {
        guard failure == nil else { return [] }
        var data: [UInt8] = []
        var thrown: TLSError? = nil
        do {
            try session.decrypt(input, into: &data)
            if session.awaitsVerdict, pendingCheck == nil {
                checkChain()
                try session.decrypt([], into: &data)
            }
        } catch {
            thrown = error
        }
        if session.isEstablished, facts == nil { completeHandshake() }
        if !data.isEmpty { hasReceivedData = true }
        if let thrown { fail(thrown) }
        return facts == nil ? [] : data
    }

    /// Encrypts data for `takeOutput`. A failure is reported with the next input.
    func encrypt(_ data: [UInt8]) {
        do { try session.encrypt(data[...]) } catch { fail(error) }
    }

    /// The bytes for the server.
    func takeOutput() -> [UInt8] { session.takeOutput() }

    func shutDown() { if failure == nil { session.shutDown() } }

    // MARK: Causes

    /// The failure's detail if the connection closes now; nil if TLS has nothing to do with the close.
    var causeOfEarlyClose: String? {
        if mayLackCertificate { return "the server asked for a client certificate, and then closed the connection" }
        guard facts == nil else { return session.isInsideRecord ? "the connection closed in the middle of a TLS record" : nil }
        return "the server closed the connection during the TLS handshake"
            + (chain == nil ? "; it may not speak TLS on this port, or have no version or cipher in common" : "")
    }

    /// Whether a missing or refused client certificate may explain a failure. That stays possible until data arrives, because a TLS 1.3
    /// server checks the certificate after the client has completed its handshake.
    private var mayLackCertificate: Bool { session.wasAskedForCertificate && !hasReceivedData }

    private func fail(_ error: TLSError) {
        guard failure == nil else { return }
        failure =
            error.cause == .malformedCertificate
            ? (TargetProblem(.certificate), TLSLayer.malformed) : (TargetProblem(.closed), cause(of: error))
    }

    private func cause(of error: TLSError) -> String {
        guard mayLackCertificate, case .alert = error.cause else { return TLSLayer.causes[error.cause] ?? "TLS error: \(error)" }
        return client.hasCertificate ? "the server refused the client certificate: \(error)" : "the server requires a client certificate"
    }

    // MARK: The handshake

    private var now: Int64 { MonotonicClock.wallMilliseconds / 1_000 }

    private func checkChain() {
        let der: [UInt8] = session.serverChain
        let hasDigest: Bool = unsafe withUnsafeMutableBytes(of: &digest) { unsafe quorum_chain_digest(der, der.count, $0.baseAddress) == 1 }
        guard hasDigest else { return refuse("the server's certificate cannot be checked") }
        if let known = client.chains.accepted(digest, for: subject, at: now) { return accept(known) }
        guard let sent = SentChain(der: der) else { return refuse(TLSLayer.malformed) }
        let check: ChainCheck = ChainCheck(sent, trust: client.trust, subject: subject, isAddress: isAddress, now: now)
        if check.needsSearch, !client.chains.hasNoPath(digest, at: now) { pendingCheck = check } else { judge(check) }
    }

    func judge(_ check: ChainCheck) {
        if pendingCheck != nil, check.problem != nil { client.chains.noteNoPath(digest, at: now) }
        pendingCheck = nil
        certificates = ShownCertificates(check.leafTerm, leaf: check.leafTerm)
        guard let accepted = check.accepted else { return refuse("the certificate of \(subject.host) is refused: \(check.problem ?? "")") }
        accept(client.chains.add(accepted, digest, for: subject, at: now))
    }

    private func accept(_ accepted: CertificateChain) {
        chain = accepted
        certificates = accepted.shown
        session.judge(isAccepted: true)
    }

    private func refuse(_ detail: String) {
        failure = (TargetProblem(.certificate), detail)
        session.judge(isAccepted: false)
    }

    private func completeHandshake() {
        guard let chain, let version = session.version, let cipher = session.cipherSuite else {
            return failure = (TargetProblem(.certificate), "the server sent no certificate")
        }
        facts = TLSFacts(alpn: session.applicationProtocol, chain: chain, versionNumber: version.rawValue, cipher: cipher)
    }
}
