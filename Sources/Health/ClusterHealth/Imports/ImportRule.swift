import RaftCore

/// Decides whether a target that a `TargetSource` lists is added to the target set, updates or replaces a target there, or is left out.
///
/// An imported target cannot take the name of a member or of a target from the files. If several sources list a target, the source with the
/// lowest `TargetSource.slot` sets the target's labels and timing. Otherwise two sources that disagree would rewrite it at every poll.
struct ImportRule {
    private let targetSet: TargetSet
    private let memberNames: [String]
    private let bit: UInt8
    private let byName: [Int]

    /// How a listed target relates to the target set. Each `Int` is the position of the existing target in the target set.
    enum Relation: Equatable {
        case new
        case known(Int, isUpdate: Bool)
        /// An imported target with this name is probed differently, and no other source lists it. The new target replaces it.
        case replaces(Int)
        /// The target files already have a target with the same name and the same probe.
        case inFiles
        case nameTaken
    }

    /// - Parameter bit: the source's `TargetSource.bit`, or 0 if the source has no slot yet.
    init(_ targetSet: TargetSet, members: Membership?, bit: UInt8) {
        self.targetSet = targetSet
        self.bit = bit
        memberNames = members?.members.map(\.name) ?? []
        byName = targetSet.positionsByName
    }

    func relation(for target: Target) -> Relation {
        if memberNames.contains(target.name) { return .nameTaken }
        guard let found = byName.position(of: target.name, by: { targetSet.targets[$0].name }) else { return .new }
        let position = byName[found]
        let known = targetSet.targets[position]
        let row = targetSet.rows[position]
        guard row.isImported else { return known.hasSameProbe(as: target) ? .inFiles : .nameTaken }
        let others = row.listing.current & ~bit
        guard known.hasSameProbe(as: target) else { return others == 0 ? .replaces(position) : .nameTaken }
        return .known(position, isUpdate: others & (bit &- 1) == 0 && known != target)
    }
}
