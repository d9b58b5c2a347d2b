public import RaftCore

/// The voters that probe a certain group of targets. The rules about verdicts, warnings and isolation apply to each set separately.
///
/// A prober counts as isolated if it reaches almost no target, but one or two targets are too few to show that. So if a set has that few
/// targets, isolation is judged by the targets that all voters probe, provided that there are at least three of them.
///
/// A prober may not have applied the latest edit of the list yet, so its report says which targets it skips (`TargetReport.skipped`).
public struct ProberSet: Equatable, Sendable {
    /// The IDs of the probers, sorted. A name in the label `quorum_probers` that belongs to no voter is left out.
    public let voters: [NodeID]
    /// The minimum number of probers that must agree. It is 1 if the label names only one prober, or if there is no label and the cluster
    /// has only one voter. Otherwise it is 2.
    public let fewest: Int
    /// Whether this is the set of all voters, which probes the targets without `quorum_probers`. A label that names every voter gives the
    /// same set.
    public let isAll: Bool
    /// The set's voters, as a bit mask like `TargetSetRound.fit`.
    let bits: UInt8

    /// - Parameter names: the names of the probers, or nil for all voters.
    public init(names: [String]?, in members: Membership?) {
        var voters: [NodeID] = []
        var bits: UInt8 = 0
        var count: Int = 0
        for member in members?.members ?? [] where member.role == .voter {
            if names?.contains(member.name) ?? true {
                voters.append(member.id)
                bits |= 1 << count
            }
            count += 1
        }
        self.voters = voters
        self.bits = bits
        fewest = (names?.count ?? count) == 1 ? 1 : 2
        isAll = voters.count == count && (fewest == 1) == (count == 1)
    }

    /// How many probers must agree on a verdict, given the number of probers that vote. Probers that do not vote are left out of the total,
    /// so that their absence cannot keep a dead target up.
    func needed(voting: Int) -> Int { max(fewest, voting / 2 + 1) }

    /// How many probers must agree on a warning. Unlike for a verdict, probers that do not vote count towards the total.
    var majority: Int { needed(voting: voters.count) }

    /// Whether both are the same set, so that state kept for one applies to the other. Two sets with `isAll` count as the same even if
    /// their voters differ after a membership change.
    public func isSame(as other: ProberSet) -> Bool {
        isAll == other.isAll && (isAll || (voters == other.voters && fewest == other.fewest))
    }
}

extension TargetSet {
    /// Each prober set that has targets, with the positions of those targets in ascending order. The set of all voters comes first.
    func proberSets(in members: Membership?) -> [(set: ProberSet, positions: [Int])] {
        var sets: [(set: ProberSet, positions: [Int])] = []
        var merged: [Bool] = []
        for group in proberGroups {
            let set: ProberSet = ProberSet(names: group.names, in: members)
            if let known = sets.firstIndex(where: { $0.set == set }) {
                sets[known].positions += group.positions
                merged[known] = true
            } else {
                sets.append((set, group.positions))
                merged.append(false)
            }
        }
        for number in sets.indices where merged[number] { sets[number].positions.sort() }
        if let all = sets.firstIndex(where: \.set.isAll) { sets.swapAt(0, all) }
        return sets
    }
}
