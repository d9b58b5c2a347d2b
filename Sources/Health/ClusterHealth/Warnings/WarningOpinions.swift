/// What one prober thinks of one target's warnings. A kind that it neither raises nor clears may stay as it is.
///
/// So the hysteresis is in the committed state, and a prober that has restarted changes nothing before it has evidence.
public struct WarningOpinion: Equatable, Sendable {
    public private(set) var raises: TargetWarnings = []
    public private(set) var clears: TargetWarnings = []

    public init(raises: TargetWarnings = [], clears: TargetWarnings = []) {
        self.raises = raises.intersection(.all)
        self.clears = clears.intersection(.all).subtracting(raises)
    }

    /// Replaces what it says of one kind.
    public mutating func set(_ kind: TargetWarnings, raises isRaised: Bool, clears isClear: Bool) {
        self = WarningOpinion(
            raises: isRaised ? raises.union(kind) : raises.subtracting(kind),
            clears: isClear ? clears.union(kind) : clears.subtracting(kind))
    }
}

/// A prober's opinions of all its targets. Neighbours with the same one are one run, so a report stays short when all are well or all slow.
public struct WarningOpinions: Equatable, Sendable {
    /// Ascending. Each lasts until the next.
    public private(set) var runs: [Run] = []

    public struct Run: Equatable, Sendable {
        public let first: TargetID
        public let opinion: WarningOpinion
    }

    public init() {}

    /// - Precondition: the target follows all earlier ones.
    public mutating func append(_ opinion: WarningOpinion, of target: TargetID) {
        if runs.last?.opinion != opinion { runs.append(Run(first: target, opinion: opinion)) }
    }

    /// For a caller that asks in ascending order.
    ///
    /// - Parameter next: where the search goes on; 0 at first.
    public func opinion(of target: TargetID, from next: inout Int) -> WarningOpinion {
        while next < runs.count, runs[next].first <= target { next += 1 }
        return next > 0 ? runs[next - 1].opinion : WarningOpinion()
    }
}
