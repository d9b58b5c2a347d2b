public import RaftCore

/// All committed warnings.
///
/// A round that changes any has all of them. Version 0.1.0 drops them, so a node that was upgraded could not apply a difference.
public struct ClusterWarnings: Equatable, Sendable {
    /// Ascending by target.
    public var targets: [Item] = []
    public var probers: NodeMap<ProberTrouble> = NodeMap()

    public struct Item: Equatable, Sendable {
        public let target: TargetID
        /// At least one.
        public let kinds: TargetWarnings
        /// When the last of them was raised.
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
    /// The kinds that every member knows. No other is raised, and a downgrade ends them, because that member would drop them.
    public var knownWarnings: TargetWarnings {
        member(below: FeatureLevel.fallbacks) == nil ? .all : TargetWarnings.all.subtracting(.fallback)
    }
}

extension Roster {
    /// The warnings that people see, which are none in maintenance.
    public func warnings(of target: TargetID, at time: ClusterTime) -> TargetWarnings {
        guard let item = warnings.item(of: target), maintenance(of: target, at: time) == nil else { return [] }
        return item.kinds
    }
}
