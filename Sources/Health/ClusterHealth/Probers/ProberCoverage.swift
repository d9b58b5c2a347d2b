import RaftCore

/// Which probers of a group of targets are there, as people are told it. All names ascend.
public struct ProberCoverage: Equatable, Sendable {
    public let group: ProberGroup
    /// Voters that are not down.
    public let present: [String]
    /// Voters that are down.
    public let down: [String]
    /// Names that no voter has.
    public let absent: [String]
    /// Those of `present` that have a `ProberTrouble`. An isolated one may still vote on these targets, and abstain only on others.
    public let troubled: [String]
    /// As `ProberSet.fewest`.
    public let fewest: Int
    /// Too few probers are left for a verdict, so the targets are unknown, or will be after `RosterTiming.blindAfter`.
    public let isLacking: Bool

    /// The probers that these targets have lost.
    public var lost: [String] { (down + absent + (isLacking ? troubled : [])).sorted() }
}

extension ClusterHealthView {
    /// One for each of `Roster.proberGroups`; none while no target has named probers.
    ///
    /// - Complexity: O(groups × members), and O(targets) while a prober has trouble.
    public var proberCoverage: [ProberCoverage] { roster.hasNamedProbers ? roster.proberGroups.map(coverage) : [] }

    /// The voters that probe a target.
    public func probers(ofTargetAt position: Int) -> ProberSet { ProberSet(names: roster.proberNames(at: position), in: membership) }

    private func coverage(of group: ProberGroup) -> ProberCoverage {
        let set: ProberSet = ProberSet(names: group.names, in: membership)
        func names(where isWanted: (NodeID) -> Bool) -> [String] { set.voters.filter(isWanted).compactMap { rows[$0]?.name }.sorted() }
        let (present, down): ([String], [String]) = (names { rows[$0]?.isUp != false }, names { rows[$0]?.isUp == false })
        let troubled: [String] = names { rows[$0]?.isUp != false && roster.warnings.probers[$0] != nil }
        let isLacking: Bool =
            present.count < set.fewest
            || (present.count - troubled.count < set.fewest && (roster.isBlind || group.positions.allSatisfy { roster.rows[$0].hasNoData }))
        return ProberCoverage(
            group: group, present: present, down: down, absent: (group.names ?? []).filter { !present.contains($0) && !down.contains($0) },
            troubled: troubled, fewest: set.fewest, isLacking: isLacking)
    }
}
