public import RaftCore

/// Who gets the maintenance and the plans of the targets that a change removes, by its `Lineage`.
public struct Inheritance {
    /// The removed targets that an added one continues, under the same name or another.
    public private(set) var continued: [Move] = []
    /// The added targets that start as a copy of their twin.
    private var copied: [Move] = []
    /// The removed targets whose twin stays, and takes their plans.
    private var handedOver: [Move] = []
    /// The names of the removed targets that nobody continues.
    public private(set) var ended: [String] = []
    /// The twins that take a maintenance too.
    private var maintained: [(former: TargetID, heir: TargetID)] = []
    /// For each added target, the target whose maintenance it gets.
    private var sources: [TargetID?]

    public struct Move {
        public let former: String
        public let new: String
    }

    /// - Parameter targetSet: the target set before the change.
    public init(_ targetSet: TargetSet, _ change: TargetSetChange) {
        // For each target, its ID and its name after the change.
        var after: [(id: TargetID, name: String)?] = zip(targetSet.rows, targetSet.targets).map { row, target in
            change.removed.position(of: row.id) == nil ? (row.id, target.name) : nil
        }
        sources = change.added.indices.map(change.predecessor(ofAdded:))
        for heir in change.heirs {
            guard let position = targetSet.position(of: heir.predecessor) else { continue }
            let move: Move = Move(former: targetSet.targets[position].name, new: change.added[heir.index].name)
            guard after[position] == nil else {
                copied.append(move)
                continue
            }
            continued.append(move)
            after[position] = (targetSet.id(ofAdded: heir.index), move.new)
        }
        // In a swap of machines, a `member` moves to the new one, and the old one stays listed under another name. Both are in maintenance.
        let newcomers: [Int] = sources.indices.filter { sources[$0] == nil }
        let moved: [TargetID] = change.heirs.map(\.predecessor).sorted()
        let swapped: [Int?] = targetSet.oldest(like: newcomers.map { change.added[$0] }) { moved.position(of: $0.id) != nil }
        for case (let index, let position?) in zip(newcomers, swapped) {
            sources[index] = targetSet.rows[position].id
            copied.append(Move(former: targetSet.targets[position].name, new: change.added[index].name))
        }
        var isEnded: [Bool] = after.map { $0 == nil }
        for (newcomer, twin) in targetSet.twins + targetSet.unmarkedTwins(of: isEnded.indices.filter { isEnded[$0] }, in: change) {
            let row: TargetRow = targetSet.rows[newcomer]
            // The second pair is the rollback of an edit that only some sources had.
            for (former, staying) in [(twin, newcomer), (newcomer, twin)] where isEnded[former] {
                let isOwnersEdit: Bool = former == twin && targetSet.targets[twin].owner == targetSet.targets[newcomer].owner
                guard let heir = after[staying], isOwnersEdit || change.replaces(by: targetSet.rows[staying]) else { continue }
                isEnded[former] = false
                handedOver.append(Move(former: targetSet.targets[former].name, new: heir.name))
                // Another owner's newcomer got the maintenance when it was added, and that owner may have ended it since.
                if isOwnersEdit, heir.id == row.id { maintained.append((targetSet.rows[former].id, heir.id)) }
            }
        }
        ended = isEnded.indices.filter { isEnded[$0] }.map { targetSet.targets[$0].name }
    }

    /// Writes the maintenance and the plans into the change, because replicas do not derive them.
    fileprivate func handOn(in change: inout TargetSetChange, of targetSet: TargetSet, _ history: UptimeLedger?, at time: ClusterTime) {
        for (former, heir) in maintained where targetSet.maintenance(of: heir, at: time) == nil {
            guard let maintenance = targetSet.maintenance(of: former, at: time) else { continue }
            change.maintained.append(TargetSetChange.Maintained(target: heir, maintenance: maintenance))
        }
        let removed: [(name: String, id: TargetID)] = change.removed.compactMap { id in
            targetSet.position(of: id).map { (targetSet.targets[$0].name, id) }
        }.sorted { $0.name < $1.name }
        var foreign: [String] = []
        var returned: [Move] = []
        for (index, target) in change.added.enumerated() {
            let namesake: TargetID? = removed.position(of: target.name, by: \.name).map { removed[$0].id }
            let departed: DepartedTracks.Entry? = history?.departedEntry(named: target.name)
            let isOfAnotherOwner: Bool = departed?.ownerKey.map { $0 != target.ownerKey } ?? false
            if namesake != nil || isOfAnotherOwner { foreign.append(target.name) }
            if sources[index] == nil, departed?.ownerKey == target.ownerKey {
                returned.append(Move(former: MaintenanceSchedule.strandedName(of: target.name), new: target.name))
            }
            let mayReturn: Bool = !isOfAnotherOwner && departed?.maintenance?.holds(at: time) == true
            let returning: Membership.Maintenance? = mayReturn ? departed?.maintenance : nil
            let maintenance: Membership.Maintenance? = sources[index].map { targetSet.maintenance(of: $0, at: time) } ?? returning
            // Without an item, replicas give the target the maintenance of its removed namesake.
            guard maintenance != namesake.flatMap({ targetSet.maintenance(of: $0, at: time) }) else { continue }
            change.maintained.append(TargetSetChange.Maintained(target: targetSet.id(ofAdded: index), maintenance: maintenance))
        }
        change.maintained.sort { $0.target < $1.target }
        let names: () -> [String] = { [change] in
            zip(targetSet.rows, targetSet.targets).filter { change.removed.position(of: $0.0.id) == nil }.map(\.1.name)
                + change.added.map(\.name)
        }
        let schedule: MaintenanceSchedule = targetSet.schedule.following(
            continued + handedOver + returned, copies: copied, foreign: foreign, listed: names())
        if schedule != targetSet.schedule { change.schedule = schedule }
    }
}

extension TargetSetChange {
    /// Whether an import that this change removes gives way to its twin `row`: its last source lists that twin instead, or is dropped.
    fileprivate func replaces(by row: TargetRow) -> Bool {
        guard let source else { return droppedSource != nil }
        let listing: TargetListing = listings.position(of: row.id, by: \.target).map { listings[$0].listing } ?? row.listing
        return listing.current & source.bit != 0
    }
}

extension ClusterHealthView {
    /// Translates a command into the change that a leader proposes. Returns nil if nothing needs to change.
    public func change(
        for command: TargetSetCommand, members: Membership?, at time: ClusterTime, wallTime: WallTime
    ) throws(TargetSetRefusal) -> TargetSetChange? {
        let history: UptimeLedger? = uptime?.targets
        guard var change = try targetSet.change(for: command, members: members, history: history, at: time, wallTime: wallTime) else {
            return nil
        }
        guard !change.removed.isEmpty || !change.added.isEmpty else { return change }
        Inheritance(targetSet, change).handOn(in: &change, of: targetSet, history, at: time)
        change.isPaired = member(below: FeatureLevel.lineage) == nil
        return change
    }
}
