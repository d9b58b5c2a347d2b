import RaftCore

/// Decides what a target in one source's list means for the target set.
///
/// Members and the files keep their names. Of several sources that list a target, the one with the lowest slot gives it its labels and
/// timing, so that a pair that disagrees does not rewrite it at every poll.
struct ImportRule {
    private let roster: Roster
    private let memberNames: [String]
    private let bit: UInt8
    private let byName: [Int]

    /// The numbers are positions in the target set.
    enum Finding: Equatable {
        case new
        case known(Int, isUpdate: Bool)
        /// The target with this name is probed in another way, and no other source lists it.
        case replaces(Int)
        /// The files have the same probe under the same name.
        case inFiles
        case nameTaken
    }

    /// - Parameter bit: of the source; 0 when it has none yet.
    init(_ roster: Roster, members: Membership?, bit: UInt8) {
        self.roster = roster
        self.bit = bit
        memberNames = members?.members.map(\.name) ?? []
        byName = roster.positionsByName
    }

    func finding(for target: Target) -> Finding {
        if memberNames.contains(target.name) { return .nameTaken }
        guard let found = byName.position(of: target.name, by: { roster.targets[$0].name }) else { return .new }
        let position = byName[found]
        let (known, row) = (roster.targets[position], roster.rows[position])
        guard row.isImported else { return known.hasSameProbe(as: target) ? .inFiles : .nameTaken }
        let others = row.listing.current & ~bit
        guard known.hasSameProbe(as: target) else { return others == 0 ? .replaces(position) : .nameTaken }
        return .known(position, isUpdate: others & (bit &- 1) == 0 && known != target)
    }
}
