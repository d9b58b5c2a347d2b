import EventLoops
import Synchronization

/// Resolves and caches the names of targets for all probe threads. Lookups run on its own thread, which starts with the first one.
///
///     let resolver = Resolver()
///     if let cached = resolver.resolve("db1", .any, timeout: .seconds(5), later: { … }) { … }
///     resolver.stop()
///
/// c-ares only exchanges messages. The hosts file, search domains, failover and caching are here, because its versions differ in each.
/// The C library is asked last, and only about the `SystemScope`.
public final class Resolver: Sendable {
    let settings: ResolverSettings
    let cache = Mutex(NameCache())
    let records: Mutex<FailingRecords> = Mutex(FailingRecords())
    private let thread = Mutex(Thread.notStarted)

    private enum Thread {
        case notStarted
        case running(LoopThread<LookupQueue>)
        case stopped
    }

    public init(_ settings: ResolverSettings = ResolverSettings()) { self.settings = settings }

    public var health: ResolverHealth {
        let now: Int64 = MonotonicClock.now
        var health: ResolverHealth = cache.withLock { $0.health(at: now) }
        health.isFailing = health.isFailing || records.withLock { $0.isResolverFailing(at: now) }
        return health
    }

    /// Returns the cached result for a host, or nil if the probe must wait for `later`. Starts a lookup if one is due.
    ///
    /// - Parameters:
    ///   - host: a name, not a numeric address.
    ///   - timeout: the probe's timeout. The probe waits a quarter of it, at most 1 s, for a lookup before it uses
    ///     expired or incomplete results.
    ///   - later: runs once, on the resolver's thread and within the timeout, if nil is returned.
    public func resolve(
        _ host: String, _ choice: AddressChoice, timeout: Duration, later: @escaping @Sendable (Resolution) -> Void
    ) -> Resolution? {
        guard host.utf8.count <= 254, !host.isEmpty, !host.utf8.contains(0) else { return .notFound }
        guard let thread = runningThread() else { return .unavailable("the DNS resolver is not running") }
        let now = MonotonicClock.now
        let timeout = Int64(min(timeout, .seconds(3_600)) / .nanoseconds(1))
        let grace = min(timeout / 4, MonotonicClock.second)
        let (isDue, known) = cache.withLock { $0.use(host, choice, grace: grace, at: now) }
        guard isDue || known == nil else { return known }
        let isRunning = thread.execute { queue in
            if isDue { queue.add(host, askedAt: now) }
            if known == nil { queue.wait(for: host, choice, grace: grace, deadline: now + timeout, later) }
        }
        return isRunning ? known : .unavailable("the DNS resolver is not running")
    }

    /// Gives the name servers of `resolv.conf`.
    ///
    /// - Parameter later: runs at most once, on any thread.
    public func nameServers(later: @escaping @Sendable (NameServerList) -> Void) {
        let isRunning: Bool = runningThread()?.execute { later($0.nameServers) } ?? false
        if !isRunning { later(NameServerList()) }
    }

    /// Reports that a probe's own query has got records, or the response that there are none.
    public func noteResponse(to question: RecordQuestion) { _ = note(.noData, to: question) }

    /// Reports that a probe's own query has got SERVFAIL or no response.
    /// - Returns: whether the name's zone is to blame, and not the resolver.
    public func noteFailure(of question: RecordQuestion) -> Bool { note(.serverFailure, to: question) }

    func note(_ reply: Reply, to question: RecordQuestion) -> Bool {
        let outage: ResolverOutage = cache.withLock { $0.failures.outage }
        return records.withLock { $0.note(reply, to: question, outage: outage, at: MonotonicClock.now) }
    }

    /// Reports a failed probe of the host. The host may have moved, so the next probe gets a new lookup whatever the TTL.
    public func doubt(_ host: String) {
        let now = MonotonicClock.now
        guard cache.withLock({ $0.names[host]?.doubt(at: now) }) == true else { return }
        runningThread()?.execute { $0.add(host, askedAt: now) }
    }

    /// Makes the next probe look the host up again instead of trusting a cached "not found", unless the host was just looked up. Call this
    /// when the target is about to page.
    /// - Parameter searches: whether the probe searches all domains and both families.
    public func recheck(_ host: String, searches: Bool) {
        cache.withLock { $0.names[host]?.recheck(searches: searches, at: MonotonicClock.now) }
    }

    /// Waits for the thread to exit. Waiting probes get `unavailable`.
    public func stop() {
        if case .running(let thread) = thread.withLock({ exchange(&$0, with: .stopped) }) { thread.stop() }
    }

    func runningThread() -> LoopThread<LookupQueue>? {
        thread.withLock { state in
            switch state {
            case .running(let thread): return thread
            case .stopped: return nil
            case .notStarted:
                do {
                    let thread = try LoopThread(name: "resolver", makeState: { LookupQueue(self, on: $0) }, shutDown: { $0.close() })
                    state = .running(thread)
                    return thread
                } catch {
                    // No descriptor is left. The next probe tries again.
                    return nil
                }
            }
        }
    }
}

/// Where the resolver finds its configuration. It notices changes of the files within a second.
public struct ResolverSettings: Sendable {
    let server: String?
    let directory: String
    let systemScope: SystemScope
    let outagePath: String?

    /// Creates settings, which by default use the system's files.
    ///
    /// - Parameters:
    ///   - server: `address:port`, to use instead of `resolv.conf`.
    ///   - directory: has `resolv.conf`, `hosts` and `nsswitch.conf`.
    ///   - outagePath: the file in which the name servers' latest outage outlasts a restart.
    public init(server: String? = nil, directory: String = "/etc", systemScope: SystemScope = .localNames, outagePath: String? = nil) {
        self.server = server
        self.directory = directory
        self.systemScope = systemScope
        self.outagePath = outagePath
    }
}

/// The name servers that a probe asks by itself.
public struct NameServerList: Sendable {
    /// In the order of `resolv.conf`, each as `address`, `address:port` or `[address]:port%zone`.
    public var addresses: [String] = []
    /// Whether `resolv.conf` has the option `use-vc`.
    public var usesTCP: Bool = false
}

/// Which names go to the C library when DNS has no address for them. Each such lookup takes a thread.
public enum SystemScope: Sendable {
    /// Only names below `.local`, and only if `nsswitch.conf` lists a service for mDNS. This scope is for the many names of targets.
    case localNames
    /// All names, if `nsswitch.conf` lists a service besides `files` and `dns`. This scope is for the node's few own servers, which must
    /// resolve wherever a member's name would.
    case allNames

    /// Whether the C library should be asked about this host.
    ///
    /// - Parameter services: the services on the `hosts` line of `nsswitch.conf`.
    func covers(_ host: String, services: [String]) -> Bool {
        switch self {
        case .allNames: return services.contains { $0 != "files" && $0 != "dns" }
        case .localNames:
            // `resolve` is systemd-resolved.
            let hasMulticast: Bool = services.contains { $0.hasPrefix("mdns") || $0 == "resolve" }
            return hasMulticast && LocalNameQueries.isLocal(host)
        }
    }
}

/// The state of the name servers, as this node sees it.
public struct ResolverHealth: Equatable, Sendable {
    /// Whether lookups fail, including that of the name that resolved last, or there are `staleHosts`. NXDOMAIN is not a failure.
    public var isFailing = false
    /// The hosts that have been probed at their last addresses for minutes, in alphabetical order.
    public var staleHosts: [String] = []
    /// Completed lookups, without those that the hosts file satisfied.
    public var lookups: UInt64 = 0
    public var failedLookups: UInt64 = 0

    public init() {}
}
