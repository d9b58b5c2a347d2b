import EventLoops

/// Decides which addresses of one name are used, and when it is looked up again. Times are nanoseconds.
///
/// Addresses last for the shortest TTL in the response, CNAME records included, but at least 1 s. A lookup that finds no address is
/// repeated after 1 s, and that backoff doubles.
///
/// Each failed probe of a name with addresses causes a new lookup, because the host may have moved. That lookup only repeats the queries
/// that found the addresses. Finding a new record takes a *full search*, which tries all search domains and both address families. A full
/// search runs once a minute, before the target's verdict, before its page, and otherwise as the `SearchBudget` allows.
struct CachedName {
    var usedAt: Int64 = 0
    /// The name with the search domain under which it was last found.
    private(set) var qualifiedName: String?
    /// The name with the search domain whose reply has decided the latest lookup that succeeded or failed.
    var queriedName: String?
    /// Whether the latest addresses had the TTL and the subnet of a container in Docker.
    var isContainer: Bool = false
    var containerChecks: [AddressChoice.Family: ContainerCheck.Outcome] = [:]
    var wildcardChecks: [LocalNameQueries.Question: LocalNameQueries.WildcardCheck] = [:]
    /// When the latest lookup was requested, which also identifies it.
    private(set) var askedAt = CachedName.never
    /// The result of the latest lookup through the C library; nil if there was none, or DNS or the hosts file has resolved the name since.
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
    private(set) var isRechecked: Bool = false
    /// The number of queries that the `SearchBudget` was charged for the latest lookup.
    private var chargedQueries: Int = 0
    /// Whether the latest lookup has found the name in another search domain, or in a family that had no address.
    private var hasNewRecord: Bool = false
    private var v4 = Records()
    private var v6 = Records()

    enum SystemResult { case found, missing }

    /// The cached state of one address family. IPv4 and IPv6 are kept apart, because queries for one may fail while the other works.
    private struct Records {
        /// The addresses from the last successful query. This machine has a route to the first `routable` of them.
        var addresses: [NetworkAddress] = []
        var error: String?
        var askedAt = CachedName.never
        var expiresAt = CachedName.never
        /// When the TTL of `addresses` ends. Unlike `expiresAt`, no failure changes it.
        var validUntil: Int64 = CachedName.never
        /// When a response last came that did not just repeat the addresses in the resolver's cache, with the rest of their TTL.
        /// And when that response's TTL ends.
        var renewal: (time: Int64, validUntil: Int64)?
        /// When the last address disappeared, unless one has returned.
        var vanishedAt: Int64 = CachedName.never
        /// Whether any query has got a response without an error.
        var hasResponse: Bool = false
        var routable: UInt8 = 0
        var missesInARow: UInt8 = 0
        /// Whether `FailingNames` has blamed the name for `error`. Only a response without an error ends this, so that the target's outage
        /// does not end because the resolver fails too.
        var isBroken: Bool = false

        /// These records as a probe sees them.
        var usable: Records { isBroken ? Records(error: error, askedAt: askedAt, isBroken: true) : self }
    }

    private static let never: Int64 = -1
    private static let maximumAddresses = 16
    private static let longestTTLSeconds: UInt32 = 3_600
    /// By how much the end of a cached record's TTL can move between two responses, because TTLs are whole seconds.
    private static let ttlJitter: Int64 = 2 * MonotonicClock.second
    /// A vanished name that returns for less than this can be missed. With a hold above a minute, its two outages can then page as one.
    private static let longestBackoffSeconds: Int64 = 30
    /// Failed probes cannot expire addresses sooner than `shortestLife` after a lookup, or force a search of all domains sooner than
    /// `betweenSearches` after the last one. This limits the lookups of a name that many failing targets share.
    private static let shortestLife = 50 * MonotonicClock.millisecond
    private static let betweenSearches: Int64 = 2 * MonotonicClock.second

    /// How long lookups skip the search domains and the address family in which the last search found nothing. If a name has a TTL of 0,
    /// repeating those queries for each probe would at least double the DNS traffic, and name servers such as Pi-hole have a rate limit.
    private static let absenceLife: Int64 = 60 * MonotonicClock.second
    /// How long a record's disappearance or the start of a failure counts as recent. During this time, lookups still ask for the record,
    /// and the failing name has priority in the `SearchBudget`. Most targets that stay down have paged by then.
    private static let recentTime: Int64 = 300 * MonotonicClock.second

    /// The address families in which the name has addresses.
    var families: [AddressChoice.Family] { AddressChoice.Family.allCases.filter { !self[$0].addresses.isEmpty } }

    var addresses: [NetworkAddress] { v4.addresses + v6.addresses }

    var isInFlight: Bool { isAwaited(v4) || isAwaited(v6) }

    /// Whether a family is broken, and the other one has no address to use instead.
    var isBroken: Bool { (v4.isBroken || v6.isBroken) && v4.usable.routable == 0 && v6.usable.routable == 0 }

    /// Records that a probe needs the addresses. After a failed probe, records that disappeared recently are looked up again without
    /// waiting for their backoff, if the budget allows a search.
    /// - Returns: whether the caller must start a lookup.
    mutating func use(_ choice: AddressChoice, budget: SearchBudget, at now: Int64) -> Bool {
        usedAt = now
        if isDoubted, !wasJustSearched(at: now), budget.hasRoom(isRecentFailure: isRecent(failingSince), at: now) {
            expireVanishedRecords()
        }
        return askIfDue(choice, at: now)
    }

    /// Marks a lookup as requested if the records that `choice` needs have expired, and no lookup of them is in flight.
    ///
    /// - Returns: whether the caller must start a lookup.
    mutating func askIfDue(_ choice: AddressChoice, at now: Int64) -> Bool {
        let wanted = choice.families.map { self[$0] }
        let hasRoute = wanted.contains { $0.routable > 0 }
        // A family that has no records causes no lookup of its own while the other family has a routable address.
        let isDue = wanted.contains { !isAwaited($0) && now >= $0.expiresAt && (!hasRoute || !$0.addresses.isEmpty || $0.error != nil) }
        guard isDue, now > askedAt else { return false }
        askedAt = now
        return true
    }

    /// Chooses a few queries that replace a search of all domains. Call this when a lookup goes to the name servers.
    /// - Parameter candidates: the name under each search domain, in the order of the search.
    /// - Returns: nil if all candidates must be searched in that order.
    mutating func shortcut(among candidates: [String], budget: inout SearchBudget) -> NameLookup.Shortcut? {
        defer { isDoubted = false }
        chargedQueries = 0
        hasNewRecord = false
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

    /// Returns the cost of the latest search to the budget if the search found a new record. When one name has moved, others have probably
    /// moved too, and their searches should not have to wait.
    mutating func refundSuccessfulSearch(to budget: inout SearchBudget) {
        guard hasNewRecord, chargedQueries > 0 else { return }
        budget.refund(queries: chargedQueries, at: askedAt)
        chargedQueries = 0
    }

    /// Returns the queries that found the name's addresses last time; nil if all domains must be searched. After a failed probe, the result
    /// also has the queries for records that disappeared recently.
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

    /// Records a failed probe and expires the addresses, because the host may have moved. If no probe has failed in the last minute, the
    /// next lookup searches all domains, so that a moved host is found before it is declared down. A name that was just searched is not
    /// searched again.
    /// - Returns: whether the caller must start a lookup.
    mutating func doubt(at now: Int64) -> Bool {
        if failedAt == CachedName.never || now - failedAt >= CachedName.absenceLife {
            failingSince = now
            // A name without addresses needs no new search: the failed probe has just made one, even if that search was slow.
            if !families.isEmpty, !wasJustSearched(at: now) { searchedAt = CachedName.never }
        }
        failedAt = now
        isDoubted = true
        isRechecked = false
        expireAddresses()
        // Start a lookup now only if the failed probe used an old result. If its result was fresh, the next probe starts the lookup.
        return usedAt - askedAt >= MonotonicClock.second && askIfDue(.any, at: now)
    }

    /// Makes the next probe look the name up, regardless of backoff and budget, unless the name was just searched. Call this before a probe
    /// that can still prevent a page.
    /// - Parameter searches: whether to search all domains. Otherwise the lookup only asks for records that the name has or recently had.
    mutating func recheck(searches: Bool, at now: Int64) {
        guard !wasJustSearched(at: now) else { return }
        isRechecked = true
        if searches { return expire() }
        guard now - askedAt >= MonotonicClock.second else { return }
        expireVanishedRecords()
        for family in AddressChoice.Family.allCases where self[family].isBroken { self[family].expiresAt = CachedName.never }
    }

    /// Expires the addresses and requests a lookup. If the last lookup is less than a second old, the next probe requests it instead.
    /// - Returns: whether the caller must start a lookup.
    mutating func refresh(at now: Int64) -> Bool {
        expireAddresses()
        return now - askedAt >= MonotonicClock.second && askIfDue(.any, at: now)
    }

    mutating func wasFound(as name: String, at now: Int64) {
        if let qualifiedName, qualifiedName != name {
            former = (qualifiedName, now)
            hasNewRecord = true
            searchedAt = askedAt
        }
        qualifiedName = name
        queriedName = name
        note(nil, askedAt: now)
    }

    mutating func expire() {
        v4.expiresAt = CachedName.never
        v6.expiresAt = CachedName.never
        searchedAt = CachedName.never
    }

    /// Stores the C library's result, unless the call was so slow that a later lookup has already ended.
    mutating func note(_ result: SystemResult?, askedAt: Int64) {
        if askedAt >= max(v4.askedAt, v6.askedAt) { systemResult = result }
    }

    /// Stores the reply for one address family, and sets when it expires.
    /// - Parameter routable: the addresses in the reply to which this machine has a route.
    mutating func record(_ reply: Reply, for family: AddressChoice.Family, routable: Set<NetworkAddress>, askedAt: Int64, at now: Int64) {
        var records = self[family]
        guard askedAt >= records.askedAt else { return }
        // The name server's rate limit may refuse the extra lookup before a page. Ignore that error if the name was already missing.
        // Otherwise the probe would have no result, and the target would not page.
        let staysMissing: Bool = isRechecked && families.isEmpty && records.hasResponse && records.error == nil
        records.askedAt = askedAt
        records.error = staysMissing ? nil : reply.error
        if reply.error == nil {
            records.hasResponse = true
            records.isBroken = false
        }
        let hadAddresses: Bool = !records.addresses.isEmpty
        let seconds: Int64
        if case .found(let found, let ttl) = reply {
            let ordered = records.addresses.filter(found.contains) + found.filter { !records.addresses.contains($0) }
            let first = ordered.filter(routable.contains)
            let last = ordered.filter { !routable.contains($0) }
            records.addresses = Array((first + last).prefix(CachedName.maximumAddresses))
            records.routable = UInt8(min(first.count, CachedName.maximumAddresses))
            records.missesInARow = 0
            records.vanishedAt = CachedName.never
            if !hadAddresses { hasNewRecord = true }
            seconds = Int64(max(1, min(ttl, CachedName.longestTTLSeconds)))
            records.validUntil = now + seconds * MonotonicClock.second
            let isRepeat: Bool = records.renewal.map { abs(records.validUntil - $0.validUntil) <= CachedName.ttlJitter } ?? false
            if !isRepeat { records.renewal = (now, records.validUntil) }
        } else {
            if reply.error == nil { records.renewal = (now, now) }
            // Drop the addresses of a deleted record, because they may belong to another machine now.
            if reply.error == nil, hadAddresses {
                records.addresses = []
                records.routable = 0
                records.vanishedAt = now
            }
            seconds = min(1 << records.missesInARow, CachedName.longestBackoffSeconds)
            if seconds < CachedName.longestBackoffSeconds { records.missesInARow += 1 }
        }
        records.expiresAt = now + seconds * MonotonicClock.second
        self[family] = records
        // When the last address disappears, `NameLookup` has gone on to search all domains. So this lookup counts as a search.
        if hadAddresses, families.isEmpty { searchedAt = askedAt }
    }

    /// Returns the failure of a family's latest query, if `FailingNames` has yet to judge it.
    func failure(in family: AddressChoice.Family) -> FailingNames.Report? {
        let records: Records = self[family]
        guard let error = records.error, let queriedName, !records.isBroken else { return nil }
        // Some name servers always fail for a family in which a name has no records. That does no harm while the other family works.
        guard !records.addresses.isEmpty || v4.routable == 0 && v6.routable == 0 else { return nil }
        let reply: Reply = .failed(error)
        // A host that is off does not respond by mDNS, and no name server is at fault for that.
        if reply.isSilence, LocalNameQueries.hasMulticastForm(queriedName) { return nil }
        let validUntil: Int64? = records.addresses.isEmpty ? nil : records.validUntil
        return FailingNames.Report(name: queriedName, reply: reply, validUntil: validUntil, renewedAt: records.renewal?.time)
    }

    mutating func markBroken(_ family: AddressChoice.Family) { self[family].isBroken = true }

    /// Returns the addresses that a probe should use now, or why there are none.
    /// - Parameter grace: how long after the start of a lookup probes wait for it, instead of using the cached result.
    /// - Returns: nil if the probe has to wait.
    func resolution(_ choice: AddressChoice, grace: Int64, at now: Int64) -> Resolution? {
        // The addresses of one family are in order already, so most probes need no new array.
        if choice == .any, !isInFlight, v4.routable > 0, !v4.isBroken, v6.addresses.isEmpty { return .addresses(v4.addresses) }
        var wanted = choice.families.map { self[$0].usable }
        if wanted[0].error != nil, wanted.last?.error == nil { wanted.reverse() }
        let routable = wanted.flatMap { $0.addresses.prefix(Int($0.routable)) }
        if now < askedAt + grace {
            let hasPreferred = choice != .any && !isAwaited(wanted[0]) && wanted[0].routable > 0
            // Wait for the queries in flight. But if a routable address is known, skip a family whose last query failed, because waiting
            // for that family would delay every probe.
            if !hasPreferred, wanted.contains(where: { isAwaited($0) && ($0.error == nil || routable.isEmpty) }) { return nil }
        }
        if routable.isEmpty {
            if wanted.contains(where: { $0.askedAt == CachedName.never }) { return nil }
            if let error = wanted.first(where: \.isBroken)?.error { return .broken(error) }
            if let error = wanted.compactMap(\.error).first { return .unavailable(error) }
        }
        let addresses = routable + wanted.flatMap { $0.addresses.dropFirst(Int($0.routable)) }
        return addresses.isEmpty ? .notFound : .addresses(addresses)
    }

    /// A broken family keeps its backoff, so that the failed probes of its targets add no queries.
    private mutating func expireAddresses() {
        for family in families where !self[family].isBroken {
            self[family].expiresAt = min(self[family].expiresAt, askedAt + CachedName.shortestLife)
        }
    }

    /// Ends the backoff of records that disappeared recently, so that the next probe asks for them. Names that are looked up through the C
    /// library keep their backoff, because the library takes seconds to report a missing name.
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
