import Synchronization

/// The chains that one set of CAs has accepted, so that a target's unchanged certificates are not verified on each probe.
///
/// Each handshake still proves that the server has the key. Times are seconds since 1970.
final class ChainCache: Sendable {
    /// SHA-256 of all certificates that the server sent.
    typealias Digest = SIMD4<UInt64>

    /// The host that a chain was verified for.
    struct Subject: Hashable {
        var host: String
        var acceptsCommonName: Bool
    }

    private struct Entry {
        var chain: CertificateChain
        var subjects: Set<Subject> = []
        var acceptedAt: Int64

        /// Whether the entry is still valid. It is not if the clock was set back, because the certificates may not be
        /// valid yet at that time.
        func holds(at now: Int64) -> Bool { acceptedAt <= now && now < chain.verifiedExpiry ?? .max }
    }

    private let state = Mutex((entries: [Digest: Entry](), bytes: 0))
    private let refusedAt: Mutex<[Digest: Int64]> = Mutex([:])

    private static let maximumRefused: Int = 32_768
    private static let refusalSeconds: Int64 = 300
    /// The limit of the cache's estimated size. A full cache is emptied.
    private static let maximumBytes = 16 << 20

    func accepted(_ digest: Digest, for subject: Subject, at now: Int64) -> CertificateChain? {
        state.withLock { state in
            guard let entry = state.entries[digest], entry.holds(at: now), entry.subjects.contains(subject) else { return nil }
            return entry.chain
        }
    }

    /// Whether a search for a valid path has failed recently. Without this memory, a down target would cause a search with each probe.
    func hasNoPath(_ digest: Digest, at now: Int64) -> Bool {
        refusedAt.withLock { $0[digest] }.map { (0..<ChainCache.refusalSeconds).contains(now - $0) } ?? false
    }

    func noteNoPath(_ digest: Digest, at now: Int64) {
        refusedAt.withLock { refused in
            if refused.count >= ChainCache.maximumRefused { refused = [:] }
            refused[digest] = now
        }
    }

    /// Remembers that a chain was accepted for a host.
    ///
    /// - Returns: the copy that all targets with this chain share.
    func add(_ chain: CertificateChain, _ digest: Digest, for subject: Subject, at now: Int64) -> CertificateChain {
        state.withLock { state in
            if state.bytes > ChainCache.maximumBytes { state = ([:], 0) }
            if state.entries[digest]?.holds(at: now) != true {
                state.entries[digest] = Entry(chain: chain, acceptedAt: now)
                state.bytes += chain.size
            }
            state.entries[digest]?.subjects.insert(subject)
            state.bytes += 64 + subject.host.utf8.count
            return state.entries[digest]?.chain ?? chain
        }
    }
}
