import CProbeTLS
import ProbeLoops
import ProbeOptions
import Synchronization

/// Parsed CA certificates.
///
/// It is `Sendable` because BoringSSL locks a store for lookups, and nothing is added after `init`.
@safe final class TrustStore: @unchecked Sendable {
    let store: OpaquePointer
    let readAt = MonotonicClock.now
    let chains = ChainCache()

    init?(_ store: OpaquePointer?) {
        guard let store = unsafe store else { return nil }
        unsafe self.store = store
    }

    deinit { unsafe quorum_trust_free(store) }
}

/// One `tls_config`, ready for handshakes.
///
/// It is `Sendable` because BoringSSL lets threads share a context that is no longer configured.
@safe final class TLSClient: @unchecked Sendable {
    let context: OpaquePointer
    /// Nil when certificates are not verified.
    let trust: TrustStore?
    let chains: ChainCache
    let hasCertificate: Bool

    init(_ options: TLSOptions, trust: TrustStore?, chains: ChainCache) throws(ProbeObstacle) {
        let (certificate, key) = (options.certificate ?? "", options.key?.revealed ?? "")
        let (minimum, maximum) = (options.minimumVersion ?? .tls12, options.maximumVersion ?? .tls13)
        guard minimum.rawValue <= maximum.rawValue else { throw .other("tls_config: max_version is below min_version, TLS12 by default") }
        let made = unsafe quorum_client_new(minimum.rawValue, maximum.rawValue, certificate, certificate.utf8.count, key, key.utf8.count)
        guard let made = unsafe made else { throw .other("tls_config: the client certificate and key are not PEM, or do not match") }
        unsafe context = made
        self.trust = trust
        self.chains = chains
        hasCertificate = !certificate.isEmpty
    }

    deinit { unsafe quorum_client_free(context) }
}

/// The clients of all modules, shared between threads, because parsing a CA bundle costs as much as dozens of handshakes.
final class TLSClients: Sendable {
    private let systemFile: String?
    private let unverifiedChains = ChainCache()
    private let state = Mutex(State())

    private struct State {
        /// Not a dictionary: hashing reads a whole CA bundle, while comparing a string with itself reads nothing.
        var entries: [(options: TLSOptions, client: Result<TLSClient, ProbeObstacle>, until: Int64)] = []
        var system: TrustStore?
    }

    private static let maximumEntries = 256
    /// The system renews its CAs, so they are read again.
    private static let lifetime = 3_600 * MonotonicClock.second
    private static let retryDelay = MonotonicClock.second

    init(systemFile: String?) { self.systemFile = systemFile }

    func client(for wanted: TLSOptions) throws(ProbeObstacle) -> TLSClient {
        var options = wanted
        options.serverName = nil
        let now = MonotonicClock.now
        return try state.withLock { state in
            if let index = state.entries.firstIndex(where: { now < $0.until && $0.options == options }) {
                // After a reload the strings are equal, but no longer the same.
                state.entries[index].options = options
                return state.entries[index].client
            }
            state.entries = state.entries.filter { now < $0.until }.suffix(TLSClients.maximumEntries - 1)
            do throws(ProbeObstacle) {
                let trust = options.insecureSkipVerify ? nil : try trust(in: options.ca, &state, at: now)
                let client = try TLSClient(options, trust: trust, chains: trust?.chains ?? unverifiedChains)
                state.entries.append((options, .success(client), max((trust?.readAt ?? now) + Self.lifetime, now + Self.retryDelay)))
                return .success(client)
            } catch {
                state.entries.append((options, .failure(error), now + TLSClients.retryDelay))
                return .failure(error)
            }
        }.get()
    }

    private func trust(in pem: String?, _ state: inout State, at now: Int64) throws(ProbeObstacle) -> TrustStore {
        if let pem {
            guard let own = unsafe TrustStore(quorum_trust_parse(pem, pem.utf8.count)) else {
                throw .other("tls_config: the CA file has no PEM certificate")
            }
            return own
        }
        if let system = state.system, now - system.readAt < TLSClients.lifetime { return system }
        let read = if let systemFile { unsafe quorum_trust_read(systemFile) } else { unsafe quorum_trust_read(nil) }
        guard let system = unsafe TrustStore(read) ?? state.system else { throw .noCertificateAuthorities }
        state.system = system
        return system
    }
}
