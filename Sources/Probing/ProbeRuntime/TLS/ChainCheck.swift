import Addresses
import CProbeTLS

/// The check of the certificates that a server has sent.
///
/// BoringSSL tries one path, on the loop. `search` tries all of them, and is needed only when another path may be valid or last longer.
struct ChainCheck: Sendable {
    let leafExpiry: Int64
    /// Why the chain is refused; nil when it is not.
    private(set) var problem: String?
    private let leaf: CertificateFields
    private let earliestExpiry: Int64
    private var verifiedExpiry: Int64?
    private var pending: (sent: [[UInt8]], trust: TrustStore)?

    /// - Parameter trust: nil accepts every chain.
    init(_ parsed: OpaquePointer, trust: TrustStore?, subject: ChainCache.Subject, isAddress: Bool, now: Int64) {
        leaf = unsafe CertificateFields { unsafe quorum_chain_visit_leaf(parsed, $0, $1) }
        (earliestExpiry, leafExpiry) = unsafe (quorum_chain_expiry(parsed), quorum_chain_leaf_expiry(parsed))
        guard let trust else { return }
        let names: [[UInt8]] = isAddress ? [] : leaf.values(QUORUM_FIELD_DNS_NAME).map(\.bytes)
        let isPlainlyNamed: Bool = unsafe quorum_chain_names(parsed, subject.host, isAddress ? 1 : 0, 0) != 0
        let isNamed: Bool = isPlainlyNamed || names.contains { Self.matches($0[...], subject.host) }
        var expiry: Int64 = 0
        // A name that only Go accepts needs a path that Go accepts.
        let limitsRoot: Int32 = isNamed && !isPlainlyNamed ? 1 : 0
        problem = unsafe quorum_chain_verify(parsed, trust.store, limitsRoot, &expiry).map { unsafe String(cString: $0) }
        if problem == nil { verifiedExpiry = expiry }
        if isNamed {
            if leafExpiry >= now, verifiedExpiry != leafExpiry { pending = (unsafe CertificateFields.der(of: parsed), trust) }
        } else if unsafe isAddress || !subject.acceptsCommonName || quorum_chain_names(parsed, subject.host, 0, 1) == 0 {
            // A common name gets no search, because only BoringSSL holds it against name constraints.
            problem = problem ?? (isAddress ? "IP address mismatch" : "Hostname mismatch")
        }
    }

    var needsSearch: Bool { pending != nil }

    /// Nil when it is refused.
    var accepted: CertificateChain? {
        problem != nil
            ? nil : CertificateChain(leaf, earliestExpiry: earliestExpiry, leafExpiry: leafExpiry, verifiedExpiry: verifiedExpiry)
    }

    /// Never call it on a loop.
    func searched() -> ChainCheck {
        var check: ChainCheck = self
        guard let (sent, trust) = check.pending.take(), let expiry = PathSearch.longestExpiry(of: sent, trusting: trust.roots) else {
            return check
        }
        (check.problem, check.verifiedExpiry) = (nil, max(expiry, verifiedExpiry ?? .min))
        return check
    }

    /// Go's wildcard, which also stands for a label with an underscore, and under a top-level domain.
    private static func matches(_ pattern: ArraySlice<UInt8>, _ host: String) -> Bool {
        let label: String.UTF8View.SubSequence = host.utf8.prefix { $0 != UInt8(ascii: ".") }
        return pattern.starts(with: "*.".utf8) && !label.isEmpty
            && pattern.dropFirst().equals(lowercase: host[label.endIndex...].lowercased())
    }
}
