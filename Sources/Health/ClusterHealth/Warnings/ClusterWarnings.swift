public import RaftCore

/// All committed warnings.
///
/// A round that changes any warning carries all warnings.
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
}

extension TargetSet {
    /// The visible warnings of a target. A target in maintenance has none.
    public func warnings(of target: TargetID, at time: ClusterTime) -> TargetWarnings {
        guard let item = warnings.item(of: target), maintenance(of: target, at: time) == nil else { return [] }
        return item.kinds
    }
}
