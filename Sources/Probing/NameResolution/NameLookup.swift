import EventLoops

/// Tries a name under each search domain until one has an address. Both families always come from the same domain.
final class NameLookup {
    typealias Replies = [AddressChoice.Family: Reply]

    /// A few queries that are likely to find the name, and so save a search through all domains.
    struct Shortcut: Equatable {
        /// The names to query, in the order of the search.
        let names: [String]
        let families: [AddressChoice.Family]
        /// Whether the lookup ends if none of `names` has an address. Otherwise it goes on to try all search domains.
        let isFinal: Bool
    }

    private var steps: ArraySlice<(name: String, families: [AddressChoice.Family])>
    /// The qualified name that the user means, if known. If that name does not exist, the result is `noName` even if other queries fail.
    private let expected: String?
    /// Whether `expected` has resolved before. If so, its failure stops the search, because the remaining candidates are other hosts.
    private let wasFound: Bool
    /// The address families in which `expected` has addresses.
    private let families: [AddressChoice.Family]
    /// The cached addresses, if this lookup is the whole search before a page.
    private let addressesBeforePage: [NetworkAddress]?
    /// Whether the name is missing, and its target is about to page.
    private let isMissingBeforePage: Bool
    private let asksResolved: Bool
    private let queries: any NameQueries
    private let ended: (Replies, _ foundAs: String?) -> Void
    private let late: (Replies) -> Void
    private let failed: (_ name: String) -> Void
    /// The number of names queried so far. Each query remembers it, so that a late reply is not attributed to the next name.
    private var round: Int = 0
    private var replies: Replies = [:]
    private var firstFailure: Reply?
    private var isExpectedAbsent = false
    private var hasEnded: Bool = false

    /// How long to wait for AAAA after NXDOMAIN for A. Some servers say NXDOMAIN for a missing type, and some never respond to AAAA.
    /// Source: RFC 4074, §4.1 and §4.2.
    private static let graceAfterNoName = 500 * MonotonicClock.millisecond
    /// How long the search before a page may take to reach the name's known record.
    private static let headStart: Int64 = 200 * MonotonicClock.millisecond

    /// Prepares a lookup of `host`, which `start` begins.
    ///
    /// - Parameters:
    ///   - ended: runs once, as soon as one family has addresses or the search is over.
    ///   - late: gets the other family's reply if `ended` did not, and the known record's replies while the search before a page is slow.
    ///   - failed: gets the name whose error is the lookup's result unless a later search domain has an address. It runs before `ended`.
    init(
        of host: String, cached: CachedName, shortcut: Shortcut?, configuration: ResolverConfiguration, queries: any NameQueries,
        ended: @escaping (Replies, String?) -> Void, late: @escaping (Replies) -> Void, failed: @escaping (String) -> Void
    ) {
        let candidates: [String] = configuration.candidates(for: host)
        steps = []
        if let shortcut { steps += shortcut.names.map { ($0, shortcut.families) } }
        if shortcut?.isFinal != true { steps += candidates.map { ($0, AddressChoice.Family.allCases) } }
        expected = cached.qualifiedName ?? (candidates.first == host ? host : nil)
        wasFound = cached.qualifiedName != nil
        families = cached.families
        addressesBeforePage = cached.isRechecked && shortcut == nil ? cached.addresses : nil
        isMissingBeforePage = cached.isRechecked && wasFound && families.isEmpty
        asksResolved = configuration.asksResolved
        self.queries = queries
        self.ended = ended
        self.late = late
        self.failed = failed
    }

    /// Begins the lookup. Neither `ended` nor `late` runs before this returns.
    func start() {
        if steps.isEmpty { queries.schedule(after: 0, askNext) } else { askNext() }
        if addressesBeforePage != nil { queries.schedule(after: NameLookup.headStart, askAhead) }
    }

    /// Whether the search is still waiting for a search domain that comes before the known record's.
    private var isBeforeKnownRecord: Bool { !replies.values.contains(where: \.isFound) && steps.contains { $0.name == expected } }

    /// Asks for the known record out of turn, because a search domain that times out would hide its repair until after the page.
    private func askAhead() {
        guard isBeforeKnownRecord, let expected, let addressesBeforePage else { return }
        for family in families {
            queries.query(expected, family, known: .thisFamily) { [self] reply in
                guard case .found(let addresses, _) = reply else { return }
                // Unchanged addresses must not end this probe's wait for the search. They only let the next probe begin its own lookup.
                let isUnchanged: Bool = addresses.allSatisfy(addressesBeforePage.contains)
                queries.schedule(after: isUnchanged ? MonotonicClock.second : 0) { [self] in
                    if isBeforeKnownRecord { late([family: reply]) }
                }
            }
        }
    }

    /// Reports the known record's absence if the other search domains are slow, so that the next probe can ask for that record again.
    /// Probes do not wait for a lookup for more than a second anyway.
    private func reportAbsenceIfSlow() {
        queries.schedule(after: MonotonicClock.second) { [self] in if !hasEnded { late([.v4: .noName, .v6: .noName]) } }
    }

    private func end(_ replies: Replies, foundAs name: String?) {
        hasEnded = true
        ended(replies, name)
    }

    private func askNext() {
        round += 1
        replies = [:]
        guard let (name, asked) = steps.popFirst() else {
            let reply = isExpectedAbsent ? .noName : firstFailure ?? .noName
            return end([.v4: reply, .v6: reply], foundAs: nil)
        }
        for family in AddressChoice.Family.allCases where !asked.contains(family) { replies[family] = .noData }
        for family in asked {
            let known: NameServers.Known = !wasFound || name != expected ? .nothing : families.contains(family) ? .thisFamily : .otherFamily
            queries.query(name, family, known: known) { [round] in self.received($0, for: family, of: name, in: round) }
        }
    }

    private func received(_ reply: Reply, for family: AddressChoice.Family, of name: String, in round: Int) {
        guard round == self.round, replies[family] == nil else { return }
        guard !replies.values.contains(where: \.isFound) else { return late([family: reply]) }
        replies[family] = reply
        if reply.isFound { return end(replies, foundAs: name) }
        guard let v4 = replies[.v4] else { return }
        guard let v6 = replies[.v6] else {
            guard v4 == .noName else { return }
            return queries.schedule(after: NameLookup.graceAfterNoName) { self.received(.noName, for: .v6, of: name, in: round) }
        }
        if v4 != .noName, let failure = [v4, v6].first(where: { $0.error != nil }) {
            if wasFound, name == expected {
                failed(name)
                return end(replies, foundAs: nil)
            }
            // systemd-resolved refuses a name without a dot instead of asking DNS. Ignore that error, so that the replies for the search
            // domains tried earlier decide the result.
            let isLeftToSearch: Bool = asksResolved && round > 1 && !name.contains(".")
            if !isLeftToSearch, firstFailure == nil {
                firstFailure = failure
                failed(name)
            }
        } else if name == expected {
            isExpectedAbsent = true
            if isMissingBeforePage { reportAbsenceIfSlow() }
        }
        askNext()
    }
}
