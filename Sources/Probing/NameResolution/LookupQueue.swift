import DNSMessages
import Dispatch
import EventLoops
import Synchronization

/// Starts lookups, puts their results into the cache and wakes the probes that wait. Confined to the resolver's thread.
final class LookupQueue {
    let system: SystemLookupPool
    private let resolver: Resolver
    private let loop: IOLoop
    private var files: ResolverFiles
    private let reader = DispatchQueue(label: "resolver files")
    private var servers: NameServers
    private var upstream: UpstreamCheck
    private let containers: ContainerCheck
    private let outageFile: OutageFile?
    /// The lookups that wait to start, as a queue made of two stacks. The cache's size bounds the queue.
    private var incoming: [(host: String, askedAt: Int64)] = []
    private var outgoing: [(host: String, askedAt: Int64)] = []
    private var inFlight = 0
    private var waiters: [String: [Int: Waiter]] = [:]
    private var lastWaiter = 0

    private struct Waiter {
        let choice: AddressChoice
        let grace: Int64
        let timers: [IOLoop.Timer]
        let completion: (Resolution) -> Void
    }

    private static let maximumInFlight = 1_024
    private static let maximumRouteChecks = 64
    /// The TTL of addresses from the hosts file. It only refreshes their routes, because a change of the file expires all names anyway.
    private static let hostsTTLSeconds: UInt32 = 300
    /// The TTL of addresses from the C library, which reports none itself.
    private static let systemTTLSeconds: UInt32 = 60
    private static let systemFailure: NameLookup.Replies = both(.failed("the system's name service does not respond"))

    init(_ resolver: Resolver, on loop: IOLoop) {
        self.resolver = resolver
        self.loop = loop
        system = SystemLookupPool(resolver, on: loop)
        // Reading the files here blocks the loop. That delays nothing, because no lookup can begin without them.
        files = ResolverFiles(resolver.settings)
        servers = NameServers(files.configuration, on: loop)
        upstream = UpstreamCheck(servers)
        containers = ContainerCheck(on: loop)
        outageFile = resolver.settings.outagePath.map { OutageFile(path: $0) }
        outageFile?.read { time in
            if let time { resolver.cache.withLock { $0.recallOutage(seenAt: time) } }
        }
        followFiles()
        // The node's own servers keep their last addresses, because a page must still reach an Alertmanager whose zone is broken.
        if resolver.settings.systemScope != .allNames { checkResolverRegularly() }
    }

    /// The configured name servers; none while `resolv.conf` cannot be read.
    var nameServers: NameServerList {
        NameServerList(addresses: files.error == nil ? files.configuration.servers : [], usesTCP: files.configuration.usesTCP)
    }

    func add(_ host: String, askedAt: Int64) {
        if !files.prefersDNS, useHostsFile(for: host, askedAt: askedAt) { return }
        incoming.append((host, askedAt))
        startLookups()
    }

    func wait(for host: String, _ choice: AddressChoice, grace: Int64, deadline: Int64, _ completion: @escaping (Resolution) -> Void) {
        let name = cached(host)
        if let known = name.resolution(choice, grace: grace, at: loop.now) { return completion(known) }
        lastWaiter += 1
        let id = lastWaiter
        let afterGrace = loop.schedule(at: name.askedAt + grace) { [self] in
            if let known = cached(host).resolution(choice, grace: 0, at: loop.now) { wake(id, of: host, with: known) }
        }
        let timeout = loop.schedule(at: deadline) { [self] in wake(id, of: host, with: .unavailable(NameServers.noResponse)) }
        waiters[host, default: [:]][id] = Waiter(choice: choice, grace: grace, timers: [afterGrace, timeout], completion: completion)
    }

    func close() {
        servers.close()
        for (host, waiting) in waiters {
            for id in waiting.keys { wake(id, of: host, with: .unavailable("the DNS resolver is not running")) }
        }
    }

    /// Looks at the files once a second, on another thread, because a hung disk must not stop lookups.
    private func followFiles() {
        loop.schedule(at: loop.now + MonotonicClock.second) { [resolver, files, reader] in
            reader.async {
                var files = files
                let hasChanged = files.reload()
                resolver.runningThread()?.execute { [files] in $0.take(files, hasChanged: hasChanged) }
            }
        }
    }

    private func take(_ read: ResolverFiles, hasChanged: Bool) {
        if hasChanged { resolver.cache.withLock { $0.expireAll() } }
        if read.configuration != files.configuration {
            servers.close()
            servers = NameServers(read.configuration, on: loop)
            upstream = UpstreamCheck(servers)
        }
        files = read
        followFiles()
    }

    private func checkResolverRegularly() {
        servers.schedule(after: ResolverCheck.period) { [self] in
            let check: ResolverCheck = resolver.cache.withLock { $0.failures.check(at: loop.now) }
            check.run(on: servers) { [self] completed in
                let now: Int64 = loop.now
                for host in resolver.cache.withLock({ $0.apply(completed, at: now) }) { add(host, askedAt: now) }
                if resolver.cache.withLock({ $0.failures.outage.lastSeen }) == now { outageFile?.write() }
            }
            checkFailingRecords()
            checkResolverRegularly()
        }
    }

    private func checkFailingRecords() {
        let began: Int64 = loop.now
        let (check, types) = resolver.records.withLock { ($0.check(at: began), $0.witnessTypes) }
        check.run(on: servers.asking(for: types)) { [self] completed in
            let now: Int64 = loop.now
            for question in resolver.records.withLock({ $0.apply(completed, at: now) }) {
                servers.asking(for: [question.name: question.type]).query(question.name, .v4, known: .nothing) { [resolver] reply in
                    _ = resolver.note(reply, to: question)
                }
            }
            if resolver.records.withLock({ $0.outage.lastSeen }) == now { outageFile?.write() }
        }
    }

    private func useHostsFile(for host: String, askedAt: Int64) -> Bool {
        guard let addresses = files.hosts.addresses(of: host) else { return false }
        resolver.cache.withLock { $0.settledWithoutDNS(host, askedAt: askedAt, systemResult: nil) }
        record(LookupQueue.replies(addresses, ttlSeconds: LookupQueue.hostsTTLSeconds), of: host, askedAt: askedAt)
        return true
    }

    private func startLookups() {
        while inFlight < LookupQueue.maximumInFlight {
            if outgoing.isEmpty {
                outgoing = incoming.reversed()
                incoming = []
            }
            guard let (host, askedAt) = outgoing.popLast() else { return }
            if let error = files.error {
                record(LookupQueue.both(.failed(error)), of: host, askedAt: askedAt)
                continue
            }
            inFlight += 1
            start(host, askedAt: askedAt)
        }
    }

    private func start(_ host: String, askedAt: Int64) {
        let configuration: ResolverConfiguration = files.configuration
        let candidates: [String] = configuration.candidates(for: host)
        let shortcut: NameLookup.Shortcut? = resolver.cache.withLock { $0.shortcut(for: host, among: candidates) }
        let docker: DockerQueries? =
            configuration.asksDocker
            ? DockerQueries(for: host, servers: servers, upstream: upstream, containers: containers, resolver: resolver) : nil
        let plain: any NameQueries = docker ?? servers
        let unicast: any NameQueries = ResolvedQueries(for: host, configuration: configuration, servers: plain, upstream: upstream) ?? plain
        let queries: any NameQueries = LocalNameQueries(for: host, files: files, servers: unicast, resolver: resolver) ?? unicast
        NameLookup(
            of: host, cached: cached(host), shortcut: shortcut, configuration: configuration, queries: queries,
            ended: { self.ended(host, askedAt: askedAt, docker?.corrected($0) ?? $0, foundAs: $1) },
            late: { self.record($0, of: host, askedAt: askedAt) },
            failed: { [resolver] name in resolver.cache.withLock { $0.names[host]?.queriedName = name } }
        ).start()
    }

    private func ended(_ host: String, askedAt: Int64, _ replies: NameLookup.Replies, foundAs name: String?) {
        inFlight -= 1
        defer { startLookups() }
        if name == nil, useHostsFile(for: host, askedAt: askedAt) { return }
        if name == nil, askSystem(for: host, askedAt: askedAt, after: replies) { return }
        conclude(host, askedAt: askedAt, replies, foundAs: name)
    }

    /// Falls back to the C library for a name that DNS has not resolved, if the `SystemScope` covers the name.
    ///
    /// - Parameter dns: the name servers' replies, none of which has an address.
    /// - Returns: whether the C library is asked.
    private func askSystem(for host: String, askedAt: Int64, after dns: NameLookup.Replies) -> Bool {
        guard resolver.settings.systemScope.covers(host, services: files.services) else { return false }
        let name: CachedName = cached(host)
        let hasDNSFailed: Bool = dns.values.contains { $0.error != nil }
        // If the name came from DNS and the name server now fails, keep the last good addresses. mDNS would report the name as missing.
        if hasDNSFailed, name.systemResult == nil, !name.families.isEmpty { return false }
        let wasMissing: Bool = name.systemResult == .missing
        // Servers that the node itself uses, such as an Alertmanager, keep their addresses when multicast is lost or Avahi has stopped.
        // Cluster members do the same. A target loses its addresses, because it must go down.
        let keepsAddresses: Bool = resolver.settings.systemScope == .allNames && name.systemResult == .found
        func settle(_ result: CachedName.SystemResult, _ replies: NameLookup.Replies) {
            resolver.cache.withLock { $0.settledWithoutDNS(host, askedAt: askedAt, systemResult: result) }
            record(replies, of: host, askedAt: askedAt)
        }
        // The C library falls back to DNS when Avahi has stopped. A final dot keeps it from finding the search domain's wildcard again.
        let spelling: String = name.wildcardChecks.values.contains(where: \.isWildcard) ? host + "." : host
        system.start(spelling, wasMissing: wasMissing) { [self] in
            // The call is overdue, perhaps only because it is queued. A name that was missing stays missing, so that its target stays down.
            if wasMissing { return settle(.missing, LookupQueue.both(.noName)) }
            conclude(host, askedAt: askedAt, hasDNSFailed ? dns : LookupQueue.systemFailure, foundAs: nil)
        } completion: { [self] found in
            if !found.addresses.isEmpty {
                settle(.found, LookupQueue.replies(found.addresses, ttlSeconds: LookupQueue.systemTTLSeconds))
            } else if keepsAddresses || found.lacksResources {
                conclude(host, askedAt: askedAt, LookupQueue.systemFailure, foundAs: nil)
            } else if found.isMissing || !hasDNSFailed {
                settle(.missing, LookupQueue.both(.noName))
            } else {
                conclude(host, askedAt: askedAt, dns, foundAs: nil)
            }
        }
        return true
    }

    private func conclude(_ host: String, askedAt: Int64, _ replies: NameLookup.Replies, foundAs name: String?) {
        let now = loop.now
        let hasFailed = name == nil && replies.values.contains { $0.error != nil }
        let control = resolver.cache.withLock { $0.count(host, foundAs: name, hasFailed: hasFailed, at: now) }
        record(replies, of: host, askedAt: askedAt)
        if let control { add(control, askedAt: now) }
    }

    private func record(_ replies: NameLookup.Replies, of host: String, askedAt: Int64) {
        var routable: Set<NetworkAddress> = []
        for case .found(let addresses, _) in replies.values {
            routable.formUnion(addresses.prefix(LookupQueue.maximumRouteChecks).filter(\.isRoutable))
        }
        let now = loop.now
        resolver.cache.withLock { $0.record(replies, of: host, routable: routable, askedAt: askedAt, at: now) }
        let name = cached(host)
        for (id, waiter) in waiters[host] ?? [:] {
            let grace = now < waiter.timers[0].deadline ? waiter.grace : 0
            if let known = name.resolution(waiter.choice, grace: grace, at: loop.now) { wake(id, of: host, with: known) }
        }
    }

    private func wake(_ id: Int, of host: String, with resolution: Resolution) {
        guard let waiter = waiters[host]?.removeValue(forKey: id) else { return }
        if waiters[host]?.isEmpty == true { waiters[host] = nil }
        for timer in waiter.timers { loop.cancel(timer) }
        waiter.completion(resolution)
    }

    private func cached(_ host: String) -> CachedName { resolver.cache.withLock { $0.names[host] } ?? CachedName() }

    private static func both(_ reply: Reply) -> NameLookup.Replies { [.v4: reply, .v6: reply] }

    private static func replies(_ addresses: [NetworkAddress], ttlSeconds: UInt32) -> NameLookup.Replies {
        var replies: NameLookup.Replies = [:]
        for family in AddressChoice.Family.allCases {
            let found = addresses.filter { $0.isIPv6 == (family == .v6) }
            replies[family] = found.isEmpty ? .noData : .found(found, ttlSeconds: ttlSeconds)
        }
        return replies
    }
}
