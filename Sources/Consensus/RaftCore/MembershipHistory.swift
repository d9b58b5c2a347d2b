/// The configurations that the log contains. Truncating an uncommitted configuration restores the previous one.
///
/// A configuration takes effect as soon as it is appended. Source: thesis §4.1.
struct MembershipHistory: Equatable, Sendable {
    /// The configurations, sorted by log index. The last one is in effect.
    private var entries: [(index: LogIndex, membership: Membership)] = []

    /// The configuration in effect, or nil before the first one is appended.
    var current: Membership? { entries.last?.membership }

    /// The log index of the configuration in effect.
    var currentIndex: LogIndex? { entries.last?.index }

    mutating func append(_ membership: Membership, at index: LogIndex) {
        invariant(
            entries.last.map { $0.index < index } ?? true, "configuration at \(index) appended behind \(entries.last?.index ?? .zero)")
        entries.append((index, membership))
    }

    /// Replaces the history with the configuration of a snapshot.
    mutating func reset(to membership: Membership, at index: LogIndex) { entries = [(index, membership)] }

    /// The configuration that is in effect at an index, together with the index of the log entry that holds that configuration.
    func governing(at index: LogIndex) -> (index: LogIndex, membership: Membership)? { entries.last { $0.index <= index } }

    /// Whether the node is a member of any configuration in this history.
    func hasKnown(_ id: NodeID) -> Bool { entries.contains { $0.membership.member(id) != nil } }

    /// Forgets the configurations that were already superseded at `index`, which must be committed.
    mutating func compact(through index: LogIndex) {
        guard let governing = entries.lastIndex(where: { $0.index <= index }) else { return }
        entries.removeFirst(governing)
    }

    /// Forgets the configurations at or after `index`. Returns whether the configuration in effect has changed.
    mutating func truncate(from index: LogIndex) -> Bool {
        let before = entries.count
        entries.removeAll { $0.index >= index }
        return entries.count != before
    }

    static func == (lhs: MembershipHistory, rhs: MembershipHistory) -> Bool {
        lhs.entries.elementsEqual(rhs.entries) { $0.index == $1.index && $0.membership == $1.membership }
    }
}
