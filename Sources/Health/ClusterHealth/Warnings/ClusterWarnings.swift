public import RaftCore

/// All committed warnings.
///
/// A round that changes any warning carries all warnings. Sending only the changes would not work, because version 0.1.0 stores no
/// warnings. A node that was just upgraded from that version would lack the warnings that have not changed.
public struct ClusterWarnings: Equatable, Sendable {
    /// The targets that have warnings, sorted by ID.
    public var targets: [Item] = []
    public var probers: NodeMap<ProberTrouble> = NodeMap()

    public struct Item: Equatable, Sendable {
        public let target: TargetID
        /// The target's warnings. There is at least one.
        public let kinds: TargetWarnings
        /// When the newest of these warnings was raised.
        public let raisedAt: ClusterTime

        public init(target: TargetID, kinds: TargetWarnings, raisedAt: ClusterTime) {
            self.target = target
            self.kinds = kinds
            self.raisedAt = raisedAt
        }
    }

    public init() {}

    /// - Complexity: O(log n)
    public func item(of target: TargetID) -> Item? { targets.position(of: target, by: \.target).map { targets[$0] } }

    mutating func keep(_ known: TargetWarnings) {
        guard known != .all, targets.contains(where: { !known.contains($0.kinds) }) else { return }
        targets = targets.map { Item(target: $0.target, kinds: $0.kinds.intersection(known), raisedAt: $0.raisedAt) }.filter {
            !$0.kinds.isEmpty
        }
    }
}

extension ClusterHealthView {
    /// The kinds of warning that every member's version supports. No other kind is raised. If a member is downgraded, all replicas end the
    /// warnings of the kinds that it no longer supports, because that member would drop them from its view.
    public var knownWarnings: TargetWarnings {
        member(below: FeatureLevel.fallbacks) == nil ? .all : TargetWarnings.all.subtracting(.fallback)
    }
}

extension TargetSet {
    /// The visible warnings of a target. A target in maintenance has none.
    public func warnings(of target: TargetID, at time: ClusterTime) -> TargetWarnings {
        guard let item = warnings.item(of: target), maintenance(of: target, at: time) == nil else { return [] }
        return item.kinds
    }
}
