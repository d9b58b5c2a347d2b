import Addresses
import CProbeTLS

/// The certificates that a server has sent, parsed.
///
/// The class is `Sendable` because nothing changes the certificates, and OpenSSL locks what it caches in them.
@safe final class SentChain: @unchecked Sendable {
    let parsed: OpaquePointer

    init?(der: [UInt8]) {
        guard let parsed = unsafe quorum_chain_parse(der, der.count) else { return nil }
        unsafe self.parsed = parsed
    }

    deinit { unsafe quorum_chain_free(parsed) }
}

/// The check of the certificates that a server has sent.
///
/// `init` tries one path, on the loop. `searched` tries all of them, and is needed only when another path may be valid or last longer.
struct ChainCheck: Sendable {
    let leafTerm: quorum_term
    /// Why the chain is refused; nil when it is not.
    private(set) var problem: String?
    private let leaf: CertificateFields
    private let earliestExpiry: Int64
    private var verifiedTerm: quorum_term?
    private var pending: (sent: SentChain, trust: TrustStore)?

    /// Checks the host name, and verifies one certificate path.
    ///
    /// - Parameter trust: the trusted CAs. With nil, every chain is accepted.
    init(_ sent: SentChain, trust: TrustStore?, subject: ChainCache.Subject, isAddress: Bool, now: Int64) {
        let parsed: OpaquePointer = unsafe sent.parsed
        defer { withExtendedLifetime(sent) {} }
        leaf = unsafe CertificateFields { unsafe quorum_chain_visit_leaf(parsed, $0, $1) }
        earliestExpiry = unsafe quorum_chain_expiry(parsed)
        leafTerm = unsafe quorum_chain_term(parsed, 1)
        guard let trust else { return }
        let names: [[UInt8]] = isAddress ? [] : leaf.values(QUORUM_FIELD_DNS_NAME).map(\.bytes)
        let isNamed: Bool =
            unsafe quorum_chain_names(parsed, subject.host, isAddress ? 1 : 0, subject.acceptsCommonName ? 1 : 0) != 0
            || names.contains { Self.matches($0[...], subject.host) }
        var term: quorum_term = quorum_term()
        problem = unsafe quorum_chain_verify(parsed, trust.store, &term).map { unsafe String(cString: $0) }
        if problem == nil { verifiedTerm = term }
        if !isNamed {
            problem = problem ?? (isAddress ? "IP address mismatch" : "Hostname mismatch")
        } else if leafTerm.expiry >= now, (term.expiry, term.warning_time) != (leafTerm.expiry, leafTerm.warning_time) {
            pending = (sent, trust)
        }
    }

    var needsSearch: Bool { pending != nil }

    /// The accepted chain; nil if the chain is refused.
    var accepted: CertificateChain? {
        problem != nil
            ? nil : CertificateChain(leaf, earliestExpiry: earliestExpiry, leafTerm: leafTerm, verifiedTerm: verifiedTerm)
    }

    /// Tries all certificate paths. Never call this on an event loop.
    func searched() -> ChainCheck {
        var check: ChainCheck = self
        guard let (sent, trust) = check.pending.take() else { return check }
        let known: quorum_term = verifiedTerm ?? quorum_term()
        let term: quorum_term = withExtendedLifetime((sent, trust)) { unsafe quorum_chain_search(sent.parsed, trust.store, known) }
        if term.expiry > 0 {
            check.problem = nil
            check.verifiedTerm = term
        }
        return check
    }

    /// Matches a wildcard name as Go does: `*` also stands for a label with an underscore, and is allowed right under a top-level domain.
    private static func matches(_ pattern: ArraySlice<UInt8>, _ host: String) -> Bool {
        let label: String.UTF8View.SubSequence = host.utf8.prefix { $0 != UInt8(ascii: ".") }
        return pattern.starts(with: "*.".utf8) && !label.isEmpty
            && pattern.dropFirst().equals(lowercase: host[label.endIndex...].lowercased())
    }
}
