public import RaftCore

/// The voters that probe some targets. Every rule about verdicts, warnings and isolation applies within one set.
///
/// A set with one or two targets cannot show that a prober is isolated, so the targets of all voters decide that, if there are at least
/// three. A report lists the targets that it skips, because its prober may not have applied an edit yet.
public struct ProberSet: Equatable, Sendable {
    /// Ascending. A name that is no voter has none here.
    public let voters: [NodeID]
    /// How many must agree at least: one if there is only one name, otherwise two.
    public let fewest: Int
    /// Whether it is the set of targets without the label. A label that names every voter gives the same one.
    public let isAll: Bool
    /// As in `RosterRound.fit`.
    let bits: UInt8

    /// - Parameter names: nil for all voters.
    public init(names: [String]?, in members: Membership?) {
        var (voters, bits, count): ([NodeID], UInt8, Int) = ([], 0, 0)
        for member in members?.members ?? [] where member.role == .voter {
            if names?.contains(member.name) ?? true {
                voters.append(member.id)
                bits |= 1 << count
            }
            count += 1
        }
        (self.voters, self.bits) = (voters, bits)
        fewest = (names?.count ?? count) == 1 ? 1 : 2
        isAll = voters.count == count && (fewest == 1) == (count == 1)
    }

    /// How many must agree on a verdict. Probers that do not vote are left out, so that they do not keep a dead target up.
    func needed(voting: Int) -> Int { max(fewest, voting / 2 + 1) }

    /// How many must agree on a warning.
    var majority: Int { needed(voting: voters.count) }

    /// Whether what was learnt about one holds for the other, also across a change of the members.
    public func isSame(as other: ProberSet) -> Bool {
        isAll == other.isAll && (isAll || (voters == other.voters && fewest == other.fewest))
    }
}

extension Roster {
    /// Each set that has targets, with their positions in ascending order. That of all voters comes first.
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
