@testable import NameResolution

/// Production's cache and lookups on a clock of the test, with one target for each name and a name server whose TTL is 0 by default.
///
/// The search domains are `a.test` and `lan` by default. A target is probed every 5 s, and 2.5 s after its first failure. As `Prober`
/// does, it demands a search after failing for 25 s, and again before a longer hold ends. The next probe demands a lookup too.
final class SimulatedNames: NameQueries {
    /// The addresses by name. Those of `working` respond.
    var zone: [String: [String]] = [:]
    /// The error for every query.
    var fault: Reply?
    /// Replaces the replies for which it does not return nil. Silence takes 7 s.
    var override: (String, AddressChoice.Family) -> Reply? = { _, _ in nil }
    var ttlSeconds: UInt32 = 0
    var intervalSeconds: Int64 = 5
    private(set) var controlQueries: [String] = []
    /// The hosts of which a probe has ever failed.
    private(set) var everFailed: Set<String> = []
    /// Queries below this search domain time out after 7 s.
    var hangingDomain: String?
    var hasRoutes = true
    /// For how many milliseconds a failing probe runs.
    var failureTakes: Int64 = 1
    var holdSeconds: Int64 = 30
    private(set) var now: Int64 = 0
    private var cache = NameCache()
    private var queries = 0
    private var pending: [() -> Void] = []
    private var timers: [Int64: [() -> Void]] = [:]
    private var targets: [Target] = []
    private let configuration: ResolverConfiguration
    private lazy var upstream = UpstreamCheck(self)

    private struct Target {
        let host: String
        var regular: Int64
        var confirmation: Int64?
        var failsAt: Int64?
        var rechecks: [Int64] = []
        /// Nil without a result.
        var succeeds: Bool?
    }

    static let working = ["127.0.0.2", "::2"]
    private static let second: Int64 = 1_000_000_000
    private static let millisecond: Int64 = 1_000_000
    private static let step: Int64 = 50 * millisecond

    init(_ hosts: [String], resolver: String = "search a.test lan") {
        configuration = ResolverConfiguration(Array(resolver.utf8))
        targets = hosts.enumerated().map { Target(host: $1, regular: Int64(($0 + 1) * 100 / hosts.count) * Self.step) }
    }

    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void) {
        queries += 1
        if name.hasPrefix("quorum-") { controlQueries.append(name) }
        let replaced: Reply? = override(name, family)
        if replaced == .silence || hangingDomain.map(name.hasSuffix) == true {
            return schedule(after: 7 * Self.second) { completion(.failed(NameServers.noResponse)) }
        }
        let addresses = zone[name]?.compactMap(NetworkAddress.init(numeric:)).filter { $0.isIPv6 == (family == .v6) }
        let reply: Reply = replaced ?? fault ?? addresses.map { $0.isEmpty ? .noData : .found($0, ttlSeconds: ttlSeconds) } ?? .noName
        pending.append { completion(reply) }
    }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) {
        if delay == 0 { pending.append(body) } else { timers[(now + delay) / Self.step, default: []].append(body) }
    }

    /// The result of each host's latest probe.
    func results(of hosts: [String]) -> [Bool?] { targets.filter { hosts.contains($0.host) }.map(\.succeeds) }

    var staleHosts: [String] { cache.health(at: now).staleHosts }

    /// - Returns: how many queries the name server has got meanwhile.
    @discardableResult func pass(seconds: Int64) -> Int {
        let before = queries
        for _ in 0..<seconds * Self.second / Self.step {
            now += Self.step
            pending += timers.removeValue(forKey: now / Self.step) ?? []
            if now % ResolverCheck.period == 0 { checkResolver() }
            while !pending.isEmpty { pending.removeFirst()() }
            for index in targets.indices { advance(&targets[index]) }
        }
        return queries - before
    }

    private func checkResolver() {
        cache.failures.check(at: now).run(on: self) { [self] check in
            for host in cache.apply(check, at: now) { lookUp(host) }
        }
    }

    private func advance(_ target: inout Target) {
        if let end = target.failsAt, end <= now {
            target.failsAt = nil
            if cache.names[target.host]?.doubt(at: now) == true { lookUp(target.host) }
        }
        guard target.regular <= now || target.confirmation == now else { return }
        if target.regular <= now { target.regular += intervalSeconds * Self.second }
        if target.succeeds == false, let due = target.rechecks.last(where: { (0...5 * Self.second).contains(now - $0) }) {
            cache.names[target.host]?.recheck(searches: due == now, at: now)
        }
        if cache.use(target.host, .any, grace: 0, at: now).isDue { lookUp(target.host) }
        let succeeded = target.succeeds
        switch cache.names[target.host]?.resolution(.any, grace: 0, at: now) {
        case .addresses(let found): target.succeeds = hasRoutes && found.contains { Self.working.contains($0.description) }
        case .notFound, .broken: target.succeeds = false
        case .unavailable, nil: target.succeeds = nil
        }
        guard target.succeeds == false else { return }
        everFailed.insert(target.host)
        target.failsAt = now + failureTakes * Self.millisecond
        guard succeeded == true else { return }
        target.confirmation = now + 5 * Self.second / 2
        target.rechecks = [25, holdSeconds - 5].map { now + $0 * Self.second }
    }

    private func lookUp(_ host: String) {
        let askedAt: Int64 = now
        let shortcut = cache.shortcut(for: host, among: configuration.candidates(for: host))
        func record(_ replies: NameLookup.Replies) {
            var routable: Set<NetworkAddress> = []
            for case .found(let addresses, _) in replies.values where hasRoutes { routable.formUnion(addresses) }
            cache.record(replies, of: host, routable: routable, askedAt: askedAt, at: now)
        }
        func ended(_ replies: NameLookup.Replies, foundAs name: String?) {
            if let name { cache.names[host]?.wasFound(as: name, at: now) }
            record(replies)
        }
        let queries: any NameQueries = ResolvedQueries(for: host, configuration: configuration, servers: self, upstream: upstream) ?? self
        NameLookup(
            of: host, cached: cache.names[host] ?? CachedName(), shortcut: shortcut, configuration: configuration, queries: queries,
            ended: ended, late: record, failed: { self.cache.names[host]?.queriedName = $0 }
        ).start()
        while !pending.isEmpty { pending.removeFirst()() }
    }
}
