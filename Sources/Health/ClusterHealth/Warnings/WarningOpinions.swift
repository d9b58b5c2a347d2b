/// One prober's vote on one target's warnings. If a kind of warning is in neither `raises` nor `clears`, the prober votes to leave it
/// unchanged.
///
/// So a warning stays as it was committed until enough probers vote for a change. A restarted prober, which has no evidence yet, neither
/// raises nor clears anything.
public struct WarningOpinion: Equatable, Sendable {
    public private(set) var raises: TargetWarnings = []
    public private(set) var clears: TargetWarnings = []

    public init(raises: TargetWarnings = [], clears: TargetWarnings = []) {
        self.raises = raises.intersection(.all)
        self.clears = clears.intersection(.all).subtracting(raises)
    }

    /// Replaces the vote on one kind of warning.
    public mutating func set(_ kind: TargetWarnings, raises isRaised: Bool, clears isClear: Bool) {
        self = WarningOpinion(
            raises: isRaised ? raises.union(kind) : raises.subtracting(kind),
            clears: isClear ? clears.union(kind) : clears.subtracting(kind))
    }
}

/// A prober's opinions of all its targets, run-length encoded. So a report stays short when all targets are healthy, or all are slow.
public struct WarningOpinions: Equatable, Sendable {
    /// The runs, sorted by their first target. Each run extends to the start of the next.
    public private(set) var runs: [Run] = []

    public struct Run: Equatable, Sendable {
        public let first: TargetID
        public let opinion: WarningOpinion
    }

    public init() {}

    /// - Precondition: `target` is greater than all targets appended before.
    public mutating func append(_ opinion: WarningOpinion, of target: TargetID) {
        if runs.last?.opinion != opinion { runs.append(Run(first: target, opinion: opinion)) }
    }

    /// The opinion of `target`. The caller must look up targets in ascending order.
    ///
    /// - Parameter next: the index at which the search continues. Pass 0 for the first call.
    public func opinion(of target: TargetID, from next: inout Int) -> WarningOpinion {
        while next < runs.count, runs[next].first <= target { next += 1 }
        return next > 0 ? runs[next - 1].opinion : WarningOpinion()
    }
}
