public import RaftCore

/// The share of one voter in the targets that have the label `quorum_probers`: which it probes, and which it skips. Empty if no target has
/// that label.
public struct ProberShare: Equatable, Sendable {
    /// The prober sets that the voter belongs to, except for the set of all voters.
    public private(set) var parts: [Part] = []
    /// The targets that only other voters probe, sorted by ID.
    public private(set) var skipped: [TargetID] = []

    public struct Part: Equatable, Sendable {
        public let set: ProberSet
        /// The position of the voter in the set.
        public let turn: Int
        /// The set's targets, sorted by ID.
        public let targets: [TargetID]
    }

    public init() {}

    /// - Complexity: O(targets × log targets)
    public init(of voter: NodeID, in targetSet: TargetSet, members: Membership?) {
        for (set, positions) in targetSet.proberSets(in: members) where !set.isAll {
            let targets: [TargetID] = positions.map { targetSet.rows[$0].id }
            if let turn = set.voters.firstIndex(of: voter) {
                parts.append(Part(set: set, turn: turn, targets: targets))
            } else {
                skipped += targets
            }
        }
        skipped.sort()
    }

    /// The targets that the voter probes, sorted by ID. They lack the checks that wait (`TargetSet.hasWaitingChecks`).
    public func targets(of targetSet: TargetSet) -> [(TargetID, Target)] {
        zip(targetSet.rows, targetSet.targets).compactMap { row, target in
            skipped.position(of: row.id) == nil ? (row.id, targetSet.asProbed(target)) : nil
        }
    }
}
