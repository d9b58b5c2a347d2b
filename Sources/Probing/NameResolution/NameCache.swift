import EventLoops

/// What the probe threads share with the resolver's thread. Times are nanoseconds.
struct NameCache {
    var names: [String: CachedName] = [:]
    private(set) var failures: FailingNames = FailingNames()
    private var counted = ResolverHealth()
    private var failing: Set<String> = []
    /// The name that resolved last. Looking it up again tells a broken zone from a broken resolver.
    private var control: String?
    private var nextEviction: Int64 = 0
    private var searches: SearchBudget = SearchBudget()

    static let maximumNames = 48_000
    static let recentUse = 300 * MonotonicClock.second

    /// Reads a host's entry for a probe, and creates the entry if the host is new.
    ///
    /// - Returns: whether the caller must start a lookup, and the result unless the probe has to wait.
    mutating func use(_ host: String, _ choice: AddressChoice, grace: Int64, at now: Int64) -> (isDue: Bool, known: Resolution?) {
        guard names.count < NameCache.maximumNames || names[host] != nil || evict(at: now) else {
            return (false, .unavailable("too many DNS lookups are in flight"))
        }
        let budget: SearchBudget = searches
        func use(_ name: inout CachedName) -> (Bool, Resolution?) {
            (name.use(choice, budget: budget, at: now), name.resolution(choice, grace: grace, at: now))
        }
        return use(&names[host, default: CachedName()])
    }

    /// Chooses the queries that replace a search through all domains. Call this when a lookup goes to the name servers.
    /// - Returns: nil if all domains must be searched.
    mutating func shortcut(for host: String, among candidates: [String]) -> NameLookup.Shortcut? {
        names[host]?.shortcut(among: candidates, budget: &searches)
    }

    /// Stores the replies of a lookup in the host's entry.
    /// - Parameter routable: the addresses in the replies to which this machine has a route.
    mutating func record(_ replies: NameLookup.Replies, of host: String, routable: Set<NetworkAddress>, askedAt: Int64, at now: Int64) {
        for (family, reply) in replies { names[host]?.record(reply, for: family, routable: routable, askedAt: askedAt, at: now) }
        names[host]?.refundSuccessfulSearch(to: &searches)
        for family in replies.keys {
            let key = FailingNames.Key(host: host, family: family)
            guard let report = names[host]?.failure(in: family) else {
                failures.remove(key)
                continue
            }
            if failures.add(report, for: key, at: now) { names[host]?.markBroken(family) }
        }
    }

    /// Applies a completed check of the resolver.
    /// - Returns: the hosts that the caller must look up, so that a name that is rarely probed is judged before its next probe.
    mutating func apply(_ check: ResolverCheck, at now: Int64) -> [String] {
        failures.apply(check, at: now).filter { names[$0]?.askIfDue(.any, at: now) == true }
    }

    mutating func recallOutage(seenAt time: Int64) { failures.outage.recall(seenAt: time) }

    mutating func expireAll() {
        for index in names.values.indices { names.values[index].expire() }
        control = nil
    }

    /// Counts a lookup that went to the name servers.
    /// - Returns: after a failure, another name that resolved earlier, if a new lookup of it is due. The caller must look that name up, to
    ///   show whether the whole resolver is broken.
    mutating func count(_ host: String, foundAs qualifiedName: String?, hasFailed: Bool, at now: Int64) -> String? {
        counted.lookups += 1
        if let qualifiedName {
            names[host, default: CachedName()].wasFound(as: qualifiedName, at: now)
            control = host
        }
        guard hasFailed else {
            failing.remove(host)
            counted.isFailing = false
            return nil
        }
        counted.failedLookups += 1
        failing.insert(host)
        // The failures of a broken name say nothing about the resolver.
        if let name = control, names[name]?.isBroken == true { control = nil }
        if names[host]?.isBroken == true { return nil }
        if let control, control != host, let isDue = names[control]?.refresh(at: now) { return isDue ? control : nil }
        counted.isFailing = true
        return nil
    }

    /// Records that the hosts file or the C library has decided a lookup, so that the host no longer counts as a DNS failure.
    ///
    /// - Parameter systemResult: nil for a name in the hosts file.
    mutating func settledWithoutDNS(_ host: String, askedAt: Int64, systemResult: CachedName.SystemResult?) {
        failing.remove(host)
        names[host]?.note(systemResult, askedAt: askedAt)
    }

    func health(at now: Int64) -> ResolverHealth {
        var health = counted
        let hasRecentFailure: Bool = failing.contains { names[$0].map { now - $0.usedAt < NameCache.recentUse && !$0.isBroken } ?? false }
        health.staleHosts = failures.staleHosts(at: now)
        health.isFailing = counted.isFailing && hasRecentFailure || !health.staleHosts.isEmpty
        return health
    }

    /// Drops the least recently used quarter of the names, except those with a lookup in flight.
    /// - Returns: whether there is room now.
    private mutating func evict(at now: Int64) -> Bool {
        guard now >= nextEviction else { return false }
        nextEviction = now + MonotonicClock.second
        let cutoff = names.values.map(\.usedAt).sorted()[names.count / 4]
        names = names.filter { $0.value.usedAt > cutoff || $0.value.isInFlight }
        failing.formIntersection(names.keys)
        failures.keep { [names] in names[$0] != nil }
        return names.count < NameCache.maximumNames
    }
}
