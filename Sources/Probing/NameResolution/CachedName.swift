import EventLoops

/// Decides which addresses of one name are used, and when it is looked up again. Times are nanoseconds.
///
/// Addresses last for the shortest TTL in the response, CNAME records included, but at least 1 s. A lookup that finds no address is
/// repeated after 1 s, and that pause doubles.
struct CachedName {
    var usedAt: Int64 = 0
    /// The name with the search domain under which it was last found.
    var qualifiedName: String?
    var wildcardChecks: [LocalNameQueries.Question: LocalNameQueries.WildcardCheck] = [:]
    /// When the latest lookup was requested, which also identifies it.
    private(set) var askedAt = CachedName.never
    /// What the C library has said last, unless DNS or the hosts file has had the name since.
    private(set) var systemResult: SystemResult?
    /// When the latest lookup of all search domains and both families was requested.
    private var searchedAt: Int64 = CachedName.never
    private var v4 = Records()
    private var v6 = Records()

    enum SystemResult { case found, missing }

    /// Each family has its own, because queries for one may fail while the other works.
    private struct Records {
        /// The last good ones. The first `routable` of them have a route.
        var addresses: [NetworkAddress] = []
        var error: String?
        var askedAt = CachedName.never
        var expiresAt = CachedName.never
        var routable: UInt8 = 0
        var missesInARow: UInt8 = 0
    }

    private static let never: Int64 = -1
    private static let maximumAddresses = 16
    private static let longestTTLSeconds: UInt32 = 3_600
    private static let longestBackoffSeconds: Int64 = 30
    /// Limits the lookups of a name that many failing targets share.
    private static let shortestLife = 50 * MonotonicClock.millisecond

    /// For how long an earlier search domain or the other family is taken to have nothing still. With a TTL of 0, asking for them at each
    /// probe would at least double the queries, and name servers such as Pi-hole limit those.
    private static let absenceLife: Int64 = 60 * MonotonicClock.second

    /// Those with addresses.
    var families: [AddressChoice.Family] { AddressChoice.Family.allCases.filter { !self[$0].addresses.isEmpty } }

    var isInFlight: Bool { isAwaited(v4) || isAwaited(v6) }

    /// - Returns: whether the caller must start a lookup.
    mutating func askIfDue(_ choice: AddressChoice, at now: Int64) -> Bool {
        let wanted = choice.families.map { self[$0] }
        let hasRoute = wanted.contains { $0.routable > 0 }
        // That one family has no records holds as long as the other's addresses do.
        let isDue = wanted.contains { !isAwaited($0) && now >= $0.expiresAt && (!hasRoute || !$0.addresses.isEmpty || $0.error != nil) }
        guard isDue, now > askedAt else { return false }
        askedAt = now
        if !hasRoute { searchedAt = CachedName.never }
        return true
    }

    /// Call it when a lookup goes to the name servers.
    /// - Returns: the families to query under `qualifiedName` alone; nil if a whole search is due.
    mutating func shortcut() -> [AddressChoice.Family]? {
        let isRecent: Bool = searchedAt != CachedName.never && askedAt - searchedAt < CachedName.absenceLife
        guard isRecent, qualifiedName != nil, systemResult == nil, !families.isEmpty else {
            searchedAt = askedAt
            return nil
        }
        return AddressChoice.Family.allCases.filter { family in
            let records: Records = self[family]
            let hadNothing: Bool = records.addresses.isEmpty && records.error == nil && records.askedAt >= searchedAt
            return !hadNothing
        }
    }

    /// After a failed probe. The working address may be in the other family or an earlier search domain, so a whole search is due.
    /// - Returns: whether the caller must start a lookup.
    mutating func doubt(at now: Int64) -> Bool {
        searchedAt = CachedName.never
        return refresh(at: now)
    }

    /// Expires the addresses. Soon after a lookup, the next one is left to the next probe.
    /// - Returns: whether the caller must start a lookup.
    mutating func refresh(at now: Int64) -> Bool {
        for family in AddressChoice.Family.allCases where !self[family].addresses.isEmpty {
            self[family].expiresAt = min(self[family].expiresAt, askedAt + CachedName.shortestLife)
        }
        return now - askedAt >= MonotonicClock.second && askIfDue(.any, at: now)
    }

    mutating func expire() { (v4.expiresAt, v6.expiresAt, searchedAt) = (CachedName.never, CachedName.never, CachedName.never) }

    /// A slow call of the C library can return after a later lookup has ended, and is outdated then.
    mutating func note(_ result: SystemResult?, askedAt: Int64) {
        if askedAt >= max(v4.askedAt, v6.askedAt) { systemResult = result }
    }

    /// - Parameter routable: those of the reply's addresses that have a route.
    mutating func record(_ reply: Reply, for family: AddressChoice.Family, routable: Set<NetworkAddress>, askedAt: Int64, at now: Int64) {
        var records = self[family]
        guard askedAt >= records.askedAt else { return }
        (records.askedAt, records.error) = (askedAt, reply.error)
        let seconds: Int64
        if case .found(let found, let ttl) = reply {
            let ordered = records.addresses.filter(found.contains) + found.filter { !records.addresses.contains($0) }
            let (first, last) = (ordered.filter(routable.contains), ordered.filter { !routable.contains($0) })
            records.addresses = Array((first + last).prefix(CachedName.maximumAddresses))
            records.routable = UInt8(min(first.count, CachedName.maximumAddresses))
            records.missesInARow = 0
            seconds = Int64(max(1, min(ttl, CachedName.longestTTLSeconds)))
        } else {
            // The address of a deleted name may belong to another machine now.
            if reply.error == nil { (records.addresses, records.routable) = ([], 0) }
            seconds = min(1 << records.missesInARow, CachedName.longestBackoffSeconds)
            if seconds < CachedName.longestBackoffSeconds { records.missesInARow += 1 }
        }
        records.expiresAt = now + seconds * MonotonicClock.second
        self[family] = records
    }

    /// - Parameter grace: for how long a lookup in flight is preferred to what is known.
    /// - Returns: nil if the probe has to wait.
    func resolution(_ choice: AddressChoice, grace: Int64, at now: Int64) -> Resolution? {
        // The addresses of one family are in order already, so most probes need no new array.
        if choice == .any, !isInFlight, v4.routable > 0, v6.addresses.isEmpty { return .addresses(v4.addresses) }
        var wanted = choice.families.map { self[$0] }
        if wanted[0].error != nil, wanted.last?.error == nil { wanted.reverse() }
        let routable = wanted.flatMap { $0.addresses.prefix(Int($0.routable)) }
        if now < askedAt + grace {
            let hasPreferred = choice != .any && !isAwaited(wanted[0]) && wanted[0].routable > 0
            // Queries that failed last time would delay every probe.
            if !hasPreferred, wanted.contains(where: { isAwaited($0) && ($0.error == nil || routable.isEmpty) }) { return nil }
        }
        if routable.isEmpty {
            if wanted.contains(where: { $0.askedAt == CachedName.never }) { return nil }
            if let error = wanted.compactMap(\.error).first { return .unavailable(error) }
        }
        let addresses = routable + wanted.flatMap { $0.addresses.dropFirst(Int($0.routable)) }
        return addresses.isEmpty ? .notFound : .addresses(addresses)
    }

    private func isAwaited(_ records: Records) -> Bool { records.askedAt < askedAt }

    private subscript(family: AddressChoice.Family) -> Records {
        get { family == .v4 ? v4 : v6 }
        set { if family == .v4 { v4 = newValue } else { v6 = newValue } }
    }
}
