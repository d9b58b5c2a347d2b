import CProbeTLS
import DocumentFiles
import Glibc

/// Parsed CA certificates, with the chains that they have accepted.
///
/// It is `Sendable` because OpenSSL locks a store for lookups, and nothing is added after `init`.
///
/// OpenSSL verifies one path of a chain. If another may be valid or last longer, `paths.c` finds all paths off the probe's thread. A
/// verified chain stays in the cache until it expires or the CA bundle changes.
@safe final class TrustStore: @unchecked Sendable {
    let store: OpaquePointer
    let chains: ChainCache = ChainCache()
    /// The digest of the PEM text.
    private let digest: ChainCache.Digest

    /// Where the distributions keep their CA bundle. OpenSSL knows only the path of the one that built it.
    private static let usualFiles: [String] = [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem",
    ]

    private init?(_ pem: [UInt8], digest: ChainCache.Digest) {
        guard let store = unsafe quorum_trust_parse(pem, pem.count) else { return nil }
        unsafe self.store = store
        self.digest = digest
    }

    deinit { unsafe quorum_trust_free(store) }

    /// The store for a PEM text; nil when the text has no certificate.
    ///
    /// - Parameter known: the existing stores. One with the same text is reused, because verifying all its chains again
    ///   can triple a node's CPU time.
    static func of(_ pem: [UInt8], known: [TrustStore]) -> TrustStore? {
        var digest: ChainCache.Digest = ChainCache.Digest()
        let hasDigest: Bool = unsafe withUnsafeMutableBytes(of: &digest) { unsafe quorum_chain_digest(pem, pem.count, $0.baseAddress) == 1 }
        return known.first { hasDigest && $0.digest == digest } ?? TrustStore(pem, digest: digest)
    }

    /// Reads the system's CA bundle, which blocks on the disk. The result is empty if the bundle cannot be read.
    ///
    /// - Parameter file: nil for `SSL_CERT_FILE`, or else the distribution's bundle.
    static func systemBundle(_ file: String?) -> [UInt8] {
        let named: String = unsafe file ?? getenv("SSL_CERT_FILE").map { unsafe String(cString: $0) } ?? ""
        guard let path = named.isEmpty ? usualFiles.first(where: { unsafe access($0, R_OK) == 0 }) : named else { return [] }
        do { return try ListFile.bytes(path, maximumBytes: ListFile.maximumBytes) } catch { return [] }
    }
}
