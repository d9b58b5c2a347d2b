import RaftCore

/// Which probers of a group of targets are available, for display. All lists of names are sorted.
public struct ProberCoverage: Equatable, Sendable {
    public let group: ProberGroup
    /// The group's probers that are not down.
    public let present: [String]
    /// The group's probers that are down.
    public let down: [String]
    /// The names in the targets' label `quorum_probers` that belong to no voter.
    public let absent: [String]
    /// The probers in `present` that have a `ProberTrouble`. Such a prober may still vote on this group's targets, because it may be
    /// isolated only from other targets.
    public let troubled: [String]
    /// The minimum number of probers that must agree on a verdict.
    public let fewest: Int
    /// Whether too few probers are left for a verdict. The targets are then unknown, or will be after `TargetSetTiming.blindAfter`.
    public let isLacking: Bool

    /// The names of the probers that are unavailable. Troubled probers count only while `isLacking` is true.
    public var lost: [String] { (down + absent + (isLacking ? troubled : [])).sorted() }
}

extension ClusterHealthView {
    /// The coverage of each group in `TargetSet.proberGroups`. Empty if no target names its probers.
    ///
    /// - Complexity: O(groups × members), and O(targets) while a prober has trouble.
    public var proberCoverage: [ProberCoverage] { targetSet.hasNamedProbers ? targetSet.proberGroups.map(coverage) : [] }

    /// The voters that probe a target.
    public func probers(ofTargetAt position: Int) -> ProberSet { ProberSet(names: targetSet.proberNames(at: position), in: membership) }

    private func coverage(of group: ProberGroup) -> ProberCoverage {
        let set: ProberSet = ProberSet(names: group.names, in: membership)
        func names(where isWanted: (NodeID) -> Bool) -> [String] { set.voters.filter(isWanted).compactMap { rows[$0]?.name }.sorted() }
        let present: [String] = names { rows[$0]?.isUp != false }
        let down: [String] = names { rows[$0]?.isUp == false }
        let troubled: [String] = names { rows[$0]?.isUp != false && targetSet.warnings.probers[$0] != nil }
        let isLacking: Bool =
            present.count < set.fewest
            || (present.count - troubled.count < set.fewest && !group.positions.contains(where: targetSet.hasData))
        return ProberCoverage(
            group: group, present: present, down: down, absent: (group.names ?? []).filter { !present.contains($0) && !down.contains($0) },
            troubled: troubled, fewest: set.fewest, isLacking: isLacking)
    }
}
