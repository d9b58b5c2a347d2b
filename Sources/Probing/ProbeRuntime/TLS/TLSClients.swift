import EventLoops
import ProbeOptions
import Synchronization
import TLS

/// One `tls_config`, ready for handshakes.
final class TLSClient: Sendable {
    let context: TLSContext
    /// The trusted CAs; nil when certificates are not verified.
    let trust: TrustStore?
    let chains: ChainCache
    let hasCertificate: Bool

    init(_ options: TLSOptions, trust: TrustStore?, chains: ChainCache) throws(ProbeObstacle) {
        let certificate = options.certificate ?? ""
        let key = options.key?.revealed ?? ""
        let minimum = options.minimumVersion ?? .tls12
        let maximum = options.maximumVersion ?? .tls13
        guard minimum.rawValue <= maximum.rawValue else { throw .other("tls_config: max_version is below min_version, TLS12 by default") }
        var settings: TLSSettings = TLSSettings(role: .prober)
        settings.minimumVersion = TLSVersion(rawValue: minimum.rawValue) ?? .tls12
        settings.maximumVersion = TLSVersion(rawValue: maximum.rawValue) ?? .tls13
        if !certificate.isEmpty || !key.isEmpty {
            settings.chain = Array(certificate.utf8)
            settings.key = Array(key.utf8)
        }
        do {
            context = try TLSContext(settings)
        } catch .refused(let reason) {
            throw .other("tls_config: \(reason)")
        } catch {
            throw .other("tls_config: the client certificate and key are not PEM, or do not match")
        }
        self.trust = trust
        self.chains = chains
        hasCertificate = !certificate.isEmpty
    }
}

/// The clients of all modules, shared between threads, because parsing a CA bundle costs as much as dozens of handshakes.
final class TLSClients: Sendable {
    private let systemFile: String?
    private let unverifiedChains = ChainCache()
    /// The cached clients. This is an array, because a dictionary would hash the whole CA bundle in the options for each lookup. Comparing
    /// the options is cheap, because their strings share storage.
    private let entries = Mutex<[Entry]>([])
    /// The system's CAs. The lock is held while a client is made, which may wait for the disk.
    private let system = Mutex<TrustStore?>(nil)

    private typealias Entry = (options: TLSOptions, client: Result<TLSClient, ProbeObstacle>, until: Int64)

    private static let maximumEntries = 256
    /// After this time a client is made again, because the system may have updated its CAs.
    private static let lifetime = 3_600 * MonotonicClock.second
    private static let retryDelay = MonotonicClock.second

    init(systemFile: String?) { self.systemFile = systemFile }

    /// The client for these options if there is one. It never blocks.
    ///
    /// - Returns: the client, and whether the caller should renew it with `make`. The old client stays in use meanwhile, so that a hung
    ///   disk stops no probe.
    func known(for wanted: TLSOptions) -> (client: Result<TLSClient, ProbeObstacle>, isDue: Bool)? {
        var options = wanted
        options.serverName = nil
        let now = MonotonicClock.now
        return entries.withLock { entries in
            guard let index = entries.firstIndex(where: { $0.options == options }) else { return nil }
            // Keep the caller's strings. After a reload they are equal to the old ones but share no storage, which makes comparing slow.
            entries[index].options = options
            let isDue = now >= entries[index].until
            if isDue { entries[index].until = now + TLSClients.retryDelay }
            return (entries[index].client, isDue)
        }
    }

    /// Makes a client, which may read the system's CAs. Never call it on a loop.
    ///
    /// - Parameter again: whether to replace a client that is already cached.
    func make(for wanted: TLSOptions, again: Bool) -> Result<TLSClient, ProbeObstacle> {
        var options = wanted
        options.serverName = nil
        return system.withLock { system in
            if !again, let made = entries.withLock({ $0.first { $0.options == options } }) { return made.client }
            let now = MonotonicClock.now
            let entry: Entry
            do throws(ProbeObstacle) {
                let trust = options.insecureSkipVerify ? nil : try trust(in: options.ca, &system)
                let client = try TLSClient(options, trust: trust, chains: trust?.chains ?? unverifiedChains)
                entry = (options, .success(client), now + Self.lifetime)
            } catch {
                entry = (options, .failure(error), now + TLSClients.retryDelay)
            }
            entries.withLock { $0 = $0.filter { $0.options != options }.suffix(TLSClients.maximumEntries - 1) + [entry] }
            return entry.client
        }
    }

    private func trust(in pem: String?, _ system: inout TrustStore?) throws(ProbeObstacle) -> TrustStore {
        let known: [TrustStore] = entries.withLock { $0 }.compactMap {
            if case .success(let client) = $0.client { client.trust } else { nil }
        }
        if let pem {
            guard let own = TrustStore.of(Array(pem.utf8), known: known) else {
                throw .other("tls_config: the CA file has no PEM certificate")
            }
            return own
        }
        guard let trust = TrustStore.of(TrustStore.systemBundle(systemFile), known: known) ?? system else {
            throw .noCertificateAuthorities
        }
        system = trust
        return trust
    }
}
