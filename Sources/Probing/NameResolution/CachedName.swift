import EventLoops

/// Decides which addresses of one name are used, and when it is looked up again. Times are nanoseconds.
///
/// Addresses last for the shortest TTL in the response, CNAME records included, but at least 1 s. A lookup that finds no address is
/// repeated after 1 s, and that pause doubles.
///
/// While probes fail, each costs a name with addresses one lookup with the queries that the healthy name needed. Only a new record takes a
/// whole search. That runs once a minute, before the verdict, before the page, and otherwise as the `SearchBudget` allows.
struct CachedName {
    var usedAt: Int64 = 0
    /// The name with the search domain under which it was last found.
    private(set) var qualifiedName: String?
    /// Whether the latest addresses were Docker's own response about a container.
    var isContainer: Bool = false
    var wildcardChecks: [LocalNameQueries.Question: LocalNameQueries.WildcardCheck] = [:]
    /// When the latest lookup was requested, which also identifies it.
    private(set) var askedAt = CachedName.never
    /// What the C library has said last, unless DNS or the hosts file has had the name since.
    private(set) var systemResult: SystemResult?
    /// When the latest lookup of all search domains and both families was requested.
    private var searchedAt: Int64 = CachedName.never
    /// The `qualifiedName` before its latest change.
    private var former: (name: String, until: Int64)?
    /// When the first and the latest probe of a series of failures ended.
    private var failingSince: Int64 = CachedName.never
    private var failedAt: Int64 = CachedName.never
    /// Whether a probe has failed since the latest lookup began.
    private var isDoubted: Bool = false
    /// Whether the latest probe has demanded a lookup, because its target is about to page.
    private var isRechecked: Bool = false
    /// What the `SearchBudget` has charged for the latest lookup.
    private var chargedQueries: Int = 0
    /// Whether the latest lookup has found the name in another search domain, or in a family that had no address.
    private var hasNewRecord: Bool = false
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
        /// When the last address disappeared, unless one has returned.
        var vanishedAt: Int64 = CachedName.never
        /// Whether any query has got a response without an error.
        var hasResponse: Bool = false
        var routable: UInt8 = 0
        var missesInARow: UInt8 = 0
    }

    private static let never: Int64 = -1
    private static let maximumAddresses = 16
    private static let longestTTLSeconds: UInt32 = 3_600
    private static let longestBackoffSeconds: Int64 = 30
    /// These two limit the lookups of a name that many failing targets share.
    private static let shortestLife = 50 * MonotonicClock.millisecond
    private static let betweenSearches: Int64 = 2 * MonotonicClock.second

    /// For how long an earlier search domain or the other family is taken to have nothing still. With a TTL of 0, asking for them at each
    /// probe would at least double the queries, and name servers such as Pi-hole limit those.
    private static let absenceLife: Int64 = 60 * MonotonicClock.second
    /// For how long a vanished record is expected back, and a failure has priority. Most holds have ended by then.
    private static let recentTime: Int64 = 300 * MonotonicClock.second

    /// Those with addresses.
    var families: [AddressChoice.Family] { AddressChoice.Family.allCases.filter { !self[$0].addresses.isEmpty } }

    var isInFlight: Bool { isAwaited(v4) || isAwaited(v6) }

    /// Call it when a probe needs the addresses. A name that has vanished lately skips its pause while the budget has room for a search.
    /// - Returns: whether the caller must start a lookup.
    mutating func use(_ choice: AddressChoice, budget: SearchBudget, at now: Int64) -> Bool {
        usedAt = now
        if isDoubted, !wasJustSearched(at: now), budget.hasRoom(isRecentFailure: isRecent(failingSince), at: now) {
            expireVanishedRecords()
        }
        return askIfDue(choice, at: now)
    }

    /// - Returns: whether the caller must start a lookup.
    mutating func askIfDue(_ choice: AddressChoice, at now: Int64) -> Bool {
        let wanted = choice.families.map { self[$0] }
        let hasRoute = wanted.contains { $0.routable > 0 }
        // That one family has no records holds as long as the other's addresses do.
        let isDue = wanted.contains { !isAwaited($0) && now >= $0.expiresAt && (!hasRoute || !$0.addresses.isEmpty || $0.error != nil) }
        guard isDue, now > askedAt else { return false }
        askedAt = now
        return true
    }

    /// Chooses the queries that take the place of a whole search. Call this when a lookup goes to the name servers.
    /// - Parameter candidates: the names of a whole search, in order.
    /// - Returns: nil if a whole search is due.
    mutating func shortcut(among candidates: [String], budget: inout SearchBudget) -> NameLookup.Shortcut? {
        defer { isDoubted = false }
        (chargedQueries, hasNewRecord) = (0, false)
        let shortcut: NameLookup.Shortcut? = knownQueries(among: candidates)
        let hasRoom: Bool = isDoubted && budget.hasRoom(isRecentFailure: isRecent(failingSince), at: askedAt)
        if let shortcut, !hasRoom { return shortcut }
        let isDemanded: Bool = isDoubted && searchedAt == CachedName.never
        searchedAt = askedAt
        guard shortcut != nil || isDemanded else { return nil }
        let known: Int? = candidates.firstIndex { $0 == qualifiedName }
        chargedQueries = 2 * (families.isEmpty ? candidates.count : known.map { $0 + 1 } ?? candidates.count)
        budget.charge(queries: chargedQueries, at: askedAt)
        guard families.isEmpty, let known else { return nil }
        // A missing name most likely returns in its former domain, so its extra searches begin there.
        var names: [String] = candidates
        names.insert(names.remove(at: known), at: 0)
        return NameLookup.Shortcut(names: names, families: AddressChoice.Family.allCases, isFinal: true)
    }

    /// A search that has found a new record is free. Other names have probably moved too, so their searches must not wait for it.
    mutating func refundSuccessfulSearch(to budget: inout SearchBudget) {
        guard hasNewRecord, chargedQueries > 0 else { return }
        budget.refund(queries: chargedQueries, at: askedAt)
        chargedQueries = 0
    }

    /// The queries that have found the name's addresses. After a failed probe, those for its vanished records are added.
    private func knownQueries(among candidates: [String]) -> NameLookup.Shortcut? {
        guard searchedAt != CachedName.never, askedAt - searchedAt < CachedName.absenceLife else { return nil }
        if let systemResult {
            // DNS had nothing, so only the C library is asked.
            return systemResult == .found && v4.error == nil ? NameLookup.Shortcut(names: [], families: [], isFinal: true) : nil
        }
        let vanished: [AddressChoice.Family] = isDoubted ? vanishedFamilies : []
        guard let qualifiedName, !families.isEmpty || !vanished.isEmpty else { return nil }
        let asked: [AddressChoice.Family] = AddressChoice.Family.allCases.filter { family in
            let records: Records = self[family]
            let hadNothing: Bool = records.addresses.isEmpty && records.hasResponse && records.askedAt >= searchedAt
            return !hadNothing || vanished.contains(family)
        }
        var names: [String] = [qualifiedName]
        if isDoubted, let former, isRecent(former.until), candidates.prefix(while: { $0 != qualifiedName }).contains(former.name) {
            names.insert(former.name, at: 0)
        }
        return NameLookup.Shortcut(names: names, families: asked, isFinal: families.isEmpty)
    }

    /// Call it after a failed probe. The first failure after a minute without one causes a whole search, before the verdict.
    /// - Returns: whether the caller must start a lookup.
    mutating func doubt(at now: Int64) -> Bool {
        if failedAt == CachedName.never || now - failedAt >= CachedName.absenceLife {
            failingSince = now
            // A name without addresses has just been searched for, however long that took.
            if !families.isEmpty, !wasJustSearched(at: now) { searchedAt = CachedName.never }
        }
        (failedAt, isDoubted, isRechecked) = (now, true, false)
        expireAddresses()
        // A probe that has looked the name up itself leaves the next lookup to the next probe, however long it took to fail.
        return usedAt - askedAt >= MonotonicClock.second && askIfDue(.any, at: now)
    }

    /// Gives the next probe a lookup, whatever the pause and the budget say. Call it before a probe that can still prevent a page.
    /// - Parameter searches: whether that is a whole search. Otherwise it only asks for the records that the name has or had lately.
    mutating func recheck(searches: Bool, at now: Int64) {
        guard !wasJustSearched(at: now) else { return }
        isRechecked = true
        if searches { expire() } else if now - askedAt >= MonotonicClock.second { expireVanishedRecords() }
    }

    /// Expires the addresses. Soon after a lookup, the next one is left to the next probe.
    /// - Returns: whether the caller must start a lookup.
    mutating func refresh(at now: Int64) -> Bool {
        expireAddresses()
        return now - askedAt >= MonotonicClock.second && askIfDue(.any, at: now)
    }

    mutating func wasFound(as name: String, at now: Int64) {
        if let qualifiedName, qualifiedName != name { (former, hasNewRecord, searchedAt) = ((qualifiedName, now), true, askedAt) }
        qualifiedName = name
        note(nil, askedAt: now)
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
        // A rate limit may refuse a lookup before a page. The name stays missing then, because a target without a result does not page.
        let staysMissing: Bool = isRechecked && families.isEmpty && records.hasResponse && records.error == nil
        (records.askedAt, records.error) = (askedAt, staysMissing ? nil : reply.error)
        if reply.error == nil { records.hasResponse = true }
        let hadAddresses: Bool = !records.addresses.isEmpty
        let seconds: Int64
        if case .found(let found, let ttl) = reply {
            let ordered = records.addresses.filter(found.contains) + found.filter { !records.addresses.contains($0) }
            let (first, last) = (ordered.filter(routable.contains), ordered.filter { !routable.contains($0) })
            records.addresses = Array((first + last).prefix(CachedName.maximumAddresses))
            records.routable = UInt8(min(first.count, CachedName.maximumAddresses))
            (records.missesInARow, records.vanishedAt) = (0, CachedName.never)
            if !hadAddresses { hasNewRecord = true }
            seconds = Int64(max(1, min(ttl, CachedName.longestTTLSeconds)))
        } else {
            // The address of a deleted name may belong to another machine now.
            if reply.error == nil, hadAddresses { (records.addresses, records.routable, records.vanishedAt) = ([], 0, now) }
            seconds = min(1 << records.missesInARow, CachedName.longestBackoffSeconds)
            if seconds < CachedName.longestBackoffSeconds { records.missesInARow += 1 }
        }
        records.expiresAt = now + seconds * MonotonicClock.second
        self[family] = records
        // A shortcut that loses the last address is followed by a whole search.
        if hadAddresses, families.isEmpty { searchedAt = askedAt }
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

    private mutating func expireAddresses() {
        for family in families { self[family].expiresAt = min(self[family].expiresAt, askedAt + CachedName.shortestLife) }
    }

    /// The C library takes seconds to deny a name, so the names that it is asked about keep their pause.
    private mutating func expireVanishedRecords() {
        for family in vanishedFamilies where systemResult == nil { self[family].expiresAt = CachedName.never }
    }

    private var vanishedFamilies: [AddressChoice.Family] { AddressChoice.Family.allCases.filter { isRecent(self[$0].vanishedAt) } }

    private func wasJustSearched(at now: Int64) -> Bool { searchedAt != CachedName.never && now - searchedAt < CachedName.betweenSearches }

    private func isRecent(_ time: Int64) -> Bool { time != CachedName.never && askedAt - time < CachedName.recentTime }

    private func isAwaited(_ records: Records) -> Bool { records.askedAt < askedAt }

    private subscript(family: AddressChoice.Family) -> Records {
        get { family == .v4 ? v4 : v6 }
        set { if family == .v4 { v4 = newValue } else { v6 = newValue } }
    }
}
