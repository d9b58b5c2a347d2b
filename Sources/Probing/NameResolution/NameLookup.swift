import EventLoops

/// Tries a name under each search domain until one has an address. Both families always come from the same domain.
final class NameLookup {
    typealias Replies = [AddressChoice.Family: Reply]

    private var candidates: ArraySlice<String>
    private let expected: String?
    private let wasFound: Bool
    private let families: [AddressChoice.Family]
    private let servers: NameServers
    private let local: LocalNameQueries?
    private let ended: (Replies, _ foundAs: String?) -> Void
    private let late: (Replies) -> Void
    /// Counts the names that were queried, so that a late reply is not taken for one about the next.
    private var round: Int = 0
    private var replies: Replies = [:]
    private var firstFailure: Reply?
    private var isExpectedAbsent = false

    /// How long to wait for AAAA after NXDOMAIN for A. Some servers say NXDOMAIN for a missing type, and some never respond to AAAA.
    /// Source: RFC 4074, §4.1 and §4.2.
    private static let graceAfterNoName = 500 * MonotonicClock.millisecond

    /// - Parameters:
    ///   - expected: the candidate that the user means, if known. When it does not exist, failures of the others do not hide that.
    ///   - wasFound: whether `expected` has resolved before. When it fails, the search stops, because the rest name other hosts.
    ///   - families: those in which it has addresses.
    ///   - local: sends the queries of a `.local` name.
    ///   - ended: runs once, as soon as one family has addresses or the search is over.
    ///   - late: gets the other family's reply if `ended` did not.
    init(
        candidates: [String], expected: String?, wasFound: Bool, families: [AddressChoice.Family], servers: NameServers,
        local: LocalNameQueries?, ended: @escaping (Replies, String?) -> Void,
        late: @escaping (Replies) -> Void
    ) {
        self.candidates = candidates[...]
        self.expected = expected
        (self.wasFound, self.families) = (wasFound, families)
        self.servers = servers
        self.local = local
        self.ended = ended
        self.late = late
    }

    /// - Parameter shortcut: these families of `expected` are queried first, and the search follows only if they have nothing.
    func start(shortcut: [AddressChoice.Family]?) {
        if let shortcut, let expected { ask(expected, for: shortcut) } else { askNext() }
    }

    private func askNext() {
        guard let name = candidates.popFirst() else {
            round += 1
            let reply = isExpectedAbsent ? .noName : firstFailure ?? .noName
            return ended([.v4: reply, .v6: reply], nil)
        }
        ask(name, for: AddressChoice.Family.allCases)
    }

    private func ask(_ name: String, for asked: [AddressChoice.Family]) {
        (round, replies) = (round + 1, [:])
        for family in AddressChoice.Family.allCases where !asked.contains(family) { replies[family] = .noData }
        for family in asked {
            let known: NameServers.Known = !wasFound || name != expected ? .nothing : families.contains(family) ? .thisFamily : .otherFamily
            let completion: (Reply) -> Void = { [round] in self.received($0, for: family, of: name, in: round) }
            if let local {
                local.query(name, family, known: known, completion: completion)
            } else {
                servers.query(name, family, known: known, completion: completion)
            }
        }
    }

    private func received(_ reply: Reply, for family: AddressChoice.Family, of name: String, in round: Int) {
        guard round == self.round, replies[family] == nil else { return }
        guard !replies.values.contains(where: \.isFound) else { return late([family: reply]) }
        replies[family] = reply
        if reply.isFound { return ended(replies, name) }
        guard let v4 = replies[.v4] else { return }
        guard let v6 = replies[.v6] else {
            guard v4 == .noName else { return }
            servers.loop.schedule(at: servers.loop.now + NameLookup.graceAfterNoName) {
                self.received(.noName, for: .v6, of: name, in: round)
            }
            return
        }
        if v4 != .noName, let failure = [v4, v6].first(where: { $0.error != nil }) {
            if wasFound, name == expected { return ended(replies, nil) }
            // systemd-resolved refuses a single label instead of asking DNS, so the search domains before it decide.
            let isLeftToSearch: Bool = servers.asksResolved && round > 1 && !name.contains(".")
            if !isLeftToSearch { firstFailure = firstFailure ?? failure }
        } else if name == expected {
            isExpectedAbsent = true
        }
        askNext()
    }
}
