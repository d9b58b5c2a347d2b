import CProbeTLS
import Dispatch
import FoundationEssentials
import SwiftASN1
import Synchronization
import X509

/// Tries every path from a server's certificate to a CA with swift-certificates, as Go does. BoringSSL tries only one.
enum PathSearch {
    /// Of the certificates that the server sent.
    private static let maximumSent: Int = 32
    /// Bounds the signatures that a server can have us check, as Go does.
    private static let maximumCandidates: Int = 100

    /// It waits for the library's task. Never call it on a loop.
    ///
    /// - Parameter sent: DER, the server's own first.
    /// - Returns: when the valid path that lasts longest expires, in seconds since 1970; nil without one.
    static func longestExpiry(of sent: [[UInt8]], trusting roots: CertificateStore) -> Int64? {
        guard let leaf = sent.first.flatMap({ try? Certificate(derEncoded: $0) }) else { return nil }
        let (search, done): (Search, DispatchSemaphore) = (Search(), DispatchSemaphore(value: 0))
        let others: Intermediates = Intermediates(all: parse(sent.prefix(maximumSent).dropFirst()), search: search)
        Task {
            var verifier = Verifier(rootCertificates: roots) { EveryPath(search: search) }
            _ = await verifier.validate(leaf: leaf, intermediates: CertificateStore(custom: others))
            done.signal()
        }
        done.wait()
        return search.longest.withLock { $0 }
    }

    /// Leaves out what the library cannot read, such as an RSA-PSS signature.
    static func parse(_ certificates: some Sequence<[UInt8]>) -> [Certificate] {
        certificates.compactMap { try? Certificate(derEncoded: $0) }
    }

    private final class Search: Sendable {
        let longest: Mutex<Int64?> = Mutex(nil)
        let candidates: Atomic<Int> = Atomic(0)
    }

    private struct Intermediates: CustomCertificateStore {
        var all: [Certificate]
        let search: Search

        subscript(subject: X509.DistinguishedName) -> [Certificate]? {
            let found: [Certificate] = all.filter { $0.subject == subject }
            return search.candidates.add(found.count, ordering: .relaxed).newValue <= PathSearch.maximumCandidates ? found : nil
        }

        func contains(_ certificate: Certificate) -> Bool { all.contains(certificate) }
        mutating func append(contentsOf certificates: some Sequence<Certificate>) { all += certificates }
        func hash(into hasher: inout Hasher) { hasher.combine(all) }
        static func == (lhs: Intermediates, rhs: Intermediates) -> Bool { lhs.all == rhs.all }
    }

    /// Notes each valid path and refuses it, so that the verifier goes on to the next.
    private struct EveryPath: VerifierPolicy {
        let search: Search
        let verifyingCriticalExtensions: [ASN1ObjectIdentifier] =
            RFC5280Policy().verifyingCriticalExtensions
            + [.X509ExtensionID.extendedKeyUsage, .X509ExtensionID.subjectAlternativeName, EveryPath.certificatePolicies]

        private static let certificatePolicies: ASN1ObjectIdentifier = [2, 5, 29, 32]

        func chainMeetsPolicyRequirements(chain: UnverifiedCertificateChain) -> PolicyEvaluationResult {
            if case .meetsPolicy = RFC5280Policy().chainMeetsPolicyRequirements(chain: chain),
                (try? Self.isForServers(Array(chain))) == true,
                let end = chain.map(\.notValidAfter).min()
            {
                search.longest.withLock { $0 = max($0 ?? .min, Int64(end.timeIntervalSince1970)) }
            }
            return .failsToMeetPolicy(reason: "there may be a longer path")
        }

        /// What Go and OpenSSL demand beyond `RFC5280Policy`.
        private static func isForServers(_ path: [Certificate]) throws -> Bool {
            try path.allSatisfy { try $0.extensions.extendedKeyUsage.map { $0.contains(.serverAuth) || $0.contains(.any) } ?? true }
                && path.dropFirst().allSatisfy { try $0.extensions.keyUsage?.keyCertSign ?? true }
                && path.dropFirst().dropLast().allSatisfy { $0.version == .v3 }
                && path.dropLast().allSatisfy { $0.signatureAlgorithm != .sha1WithRSAEncryption } && !hasExcludedName(path)
        }

        /// `RFC5280Policy` lets a name pass that it finds malformed, such as `a-.example`.
        private static func hasExcludedName(_ path: [Certificate]) throws -> Bool {
            let excluded: [String] = try path.dropFirst().flatMap {
                try $0.extensions.nameConstraints.map { Array($0.excludedDNSDomains) } ?? []
            }
            return try path[0].extensions.subjectAlternativeNames?.contains { name in
                guard case .dnsName(let host) = name else { return false }
                return excluded.contains { host.lowercased().hasSuffix(($0.hasPrefix(".") || $0.isEmpty ? "" : ".") + $0.lowercased()) }
            } ?? false
        }
    }
}
