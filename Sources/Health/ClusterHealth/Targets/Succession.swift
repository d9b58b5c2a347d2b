import RaftCore

/// Decides what a new target inherits from an existing one when the target set changes, as in a rename.
///
/// Two targets are twins if they have the same address, kind of probe, module, hostname, probers and checks. The probers must match,
/// because a private address may lead to different machines from different probers.
///
/// A new target starts with its twin's history and maintenance. The twin must still be in the target set when the new target is added, but
/// may be removed by that same change. If one change replaces a target by one with a new name, their checks may differ, except for
/// `Target.variant`. So may the secrets in their addresses (`TargetSetChange.heirs`).
struct Succession {
    /// Each new target that has a twin, sorted by the new target's ID.
    private var twins: [(new: TargetID, old: TargetID)] = []
    /// The removed targets that were in maintenance, sorted by ID.
    private var leftInMaintenance: [TargetSetChange.Maintained] = []
    /// The ID and the `NameKey` of each removed target, sorted by ID.
    private var removed: [(id: TargetID, key: UInt64)] = []

    init() {}

    /// - Parameter targetSet: the target set before the change.
    /// - Complexity: O(targets × log added)
    init(_ targetSet: TargetSet, _ change: TargetSetChange, at time: ClusterTime) {
        // Leave out maintenance that a plan has assigned. If the target returns while the plan still runs, the plan covers it again.
        leftInMaintenance = targetSet.maintained.filter { item in
            change.removed.position(of: item.target) != nil && item.maintenance?.holds(at: time) == true
                && !targetSet.schedule.plans.contains { $0.given == item.maintenance }
        }
        removed = change.removed.compactMap { id in targetSet.position(of: id).map { (id, NameKey.of(targetSet.targets[$0].name)) } }
        twins = zip(targetSet.ids(ofAdded: change), targetSet.twins(ofAdded: change)).compactMap { id, twin in
            twin.map { (id, targetSet.rows[$0].id) }
        }
    }

    /// The twin of a new target. Both IDs are raw values, as in the uptime history.
    func twin(of id: UInt64) -> UInt64? { twins.position(of: id, by: { UInt64($0.new.rawValue) }).map { UInt64(twins[$0].old.rawValue) } }

    func nameKey(ofRemoved id: UInt64) -> UInt64? { removed.position(of: id, by: { UInt64($0.id.rawValue) }).map { removed[$0].key } }

    func maintenance(ofRemoved id: UInt64) -> Membership.Maintenance? {
        leftInMaintenance.position(of: id, by: { UInt64($0.target.rawValue) }).flatMap { leftInMaintenance[$0].maintenance }
    }
}

extension TargetSet {
    /// How many targets `change` renames. To rename a target is to replace it by a twin (see `Succession`) with another name.
    public func renames(in change: TargetSetChange) -> Int {
        let names = change.added.map(\.name).sorted()
        let continued: [TargetID] = change.heirs.map(\.predecessor).sorted()
        let gone = change.removed.filter { continued.position(of: $0) == nil }.compactMap(position(of:)).map { targets[$0] }
        let formerNames = gone.map(\.name).sorted()
        let others: [Target] = change.added.indices.filter { change.heirs.position(of: $0, by: \.index) == nil }.map { change.added[$0] }
        let new = ProbeIndex(others.filter { formerNames.position(of: $0.name) == nil }, ignoresChecks: true)
        var left = new.groupSizes
        let twins: Int = gone.count { target in
            guard names.position(of: target.name) == nil, let group = new.group(of: target), left[group] > 0 else { return false }
            left[group] -= 1
            return true
        }
        return twins + change.heirs.count
    }

    /// - Parameter continued: the positions of targets that count as removed, ascending.
    fileprivate func names(after change: TargetSetChange, without continued: [Int]) -> [String] {
        rows.indices.filter { change.removed.position(of: rows[$0].id) == nil && continued.position(of: $0) == nil }
            .map { targets[$0].name } + change.added.map(\.name)
    }

    fileprivate func ids(ofAdded change: TargetSetChange) -> [TargetID] {
        change.added.indices.map { TargetID(lastID.rawValue &+ UInt32($0 + 1)) }
    }

    /// For each added target, the position of its twin (see `Succession`), or nil. If there are several twins, the newest one that is being
    /// removed or is missing (`TargetRow.isMissing`) is chosen, and otherwise the oldest one.
    fileprivate func twins(ofAdded change: TargetSetChange) -> [Int?] {
        guard !change.added.isEmpty else { return [] }
        // A listed target raises the required level in the round that adds it.
        let level: UInt32 = max(requiredLevel, change.added.lazy.map(\.levelOfChecks).max() ?? 0)
        func known(_ target: Target) -> Target { target.without { !$0.isKnown(atRequiredLevel: level) } }
        let addedTargets: [Target] = change.added.map(known)
        let added = ProbeIndex(addedTargets)
        var chosen = [Int?](repeating: nil, count: added.groupSizes.count)
        for position in targets.indices {
            guard let group = added.group(of: known(targets[position])) else { continue }
            let isLeaving = rows[position].isMissing || change.removed.position(of: rows[position].id) != nil
            if chosen[group] == nil || isLeaving { chosen[group] = position }
        }
        var twins: [Int?] = addedTargets.map { added.group(of: $0).flatMap { chosen[$0] } }
        for heir in change.heirs where twins.indices.contains(heir.index) { twins[heir.index] = position(of: heir.predecessor) }
        let usesChecks: Bool = requiredLevel >= FeatureLevel.checks || (targets + change.added).contains { known($0).hasChecks }
        guard usesChecks else { return twins }
        // Now find the renamed targets whose checks have changed too. Group the remaining targets by their variants alone. A group counts
        // as a rename only if exactly one of its names is removed and exactly one is added.
        let taken: [Int] = twins.compactMap(\.self).sorted()
        let names: [String] = change.added.map(\.name).sorted()
        let removed: [Int] = change.removed.compactMap(position(of:))
        let formerNames: [String] = removed.map { targets[$0].name }.sorted()
        let leaving: [Int] = removed.filter { taken.position(of: $0) == nil && names.position(of: targets[$0].name) == nil }
        let new: [Int] = twins.indices.filter { twins[$0] == nil && formerNames.position(of: change.added[$0].name) == nil }
        let probes: ProbeIndex = ProbeIndex(leaving.map { known(targets[$0]) }, ignoresChecks: true)
        var pairs: [(old: [Int], new: [Int])] = probes.groupSizes.map { _ in ([], []) }
        for position in leaving { if let group = probes.group(of: known(targets[position])) { pairs[group].old.append(position) } }
        for index in new { if let group = probes.group(of: addedTargets[index]) { pairs[group].new.append(index) } }
        for pair in pairs where pair.old.count == 1 && pair.new.count == 1 { twins[pair.new[0]] = pair.old[0] }
        return twins
    }
}

extension ClusterHealthView {
    /// Adds to `change` the maintenance that targets inherit from a twin (see `Succession`), or from a removed target of the same name.
    /// In `Takeovers`, each entry keeps its own.
    ///
    /// The leader writes the inherited maintenance into the log entry, because replicas do not derive it.
    public func handOnMaintenance(in change: inout TargetSetChange, at time: ClusterTime) {
        let takeovers: Takeovers = Takeovers(targetSet, change)
        var renames: [(former: String, new: String)] = takeovers.moves.map { (targetSet.targets[$0.position].name, $0.name) }
        for position in takeovers.keptRows {
            let id: TargetID = targetSet.rows[position].id
            let name: String = targetSet.targets[position].name
            guard let origin = takeovers.origin(of: name) else {
                // A new entry with the same probe is a twin, so it shares the row's maintenance.
                renames.append((name, name))
                continue
            }
            let own: Membership.Maintenance? = targetSet.maintenance(of: targetSet.rows[origin].id, at: time)
            guard own != targetSet.maintenance(of: id, at: time) else { continue }
            change.maintained.append(TargetSetChange.Maintained(target: id, maintenance: own))
        }
        let moved: [TargetID] = takeovers.moves.map { targetSet.rows[$0.position].id }.sorted()
        let leaving = change.removed.filter { moved.position(of: $0) == nil }.compactMap { id in
            targetSet.maintenance(of: id, at: time).flatMap { maintenance in
                targetSet.position(of: id).map { (targetSet.targets[$0], id, maintenance) }
            }
        }
        if !leaving.isEmpty {
            let index = ProbeIndex(leaving.map(\.0))
            var groups: [[(target: Target, id: TargetID, maintenance: Membership.Maintenance)]] = index.groupSizes.map { _ in [] }
            for item in leaving { if let group = index.group(of: item.0) { groups[group].append(item) } }
            for (row, target) in zip(targetSet.rows, targetSet.targets) where change.removed.position(of: row.id) == nil {
                // Only a twin that is newer than the removed target inherits its maintenance.
                guard let group = index.group(of: target), takeovers.origin(of: target.name) == nil,
                    let heritage = groups[group].first(where: { $0.id < row.id && !target.isOfAnotherOwner(than: $0.target) })
                else { continue }
                renames.append((heritage.target.name, target.name))
                guard targetSet.maintenance(of: row.id, at: time) == nil else { continue }
                change.maintained.append(TargetSetChange.Maintained(target: row.id, maintenance: heritage.maintenance))
            }
        }
        // These heirs got their maintenance when they were added, and an operator may have ended it since. So only plans follow now.
        let listedHeirs: [(former: Int, heir: Int)] = targetSet.listedHeirs(in: change)
        renames += listedHeirs.map { (targetSet.targets[$0.former].name, targetSet.targets[$0.heir].name) }
        change.maintained.sort { $0.target < $1.target }
        for ((position, id), usual) in zip(targetSet.ids(ofAdded: change).enumerated(), targetSet.twins(ofAdded: change)) {
            let name: String = change.added[position].name
            let origin: Int? = takeovers.origin(of: name)
            let twin: Int? = origin ?? usual
            if let twin, origin == nil { renames.append((targetSet.targets[twin].name, name)) }
            // An entry that returns beside another owner's gets its own maintenance back.
            func isNeighbour(_ twin: Int) -> Bool {
                change.removed.position(of: targetSet.rows[twin].id) == nil && change.heirs.position(of: position, by: \.index) == nil
                    && change.added[position].isOfAnotherOwner(than: targetSet.targets[twin])
            }
            let mayReturn: Bool = origin == nil && twin.map(isNeighbour) ?? true
            let own: Membership.Maintenance? = mayReturn ? uptime?.targets.maintenance(ofDeparted: name) : nil
            let maintenance: Membership.Maintenance? =
                own?.holds(at: time) == true ? own : twin.flatMap { targetSet.maintenance(of: targetSet.rows[$0].id, at: time) }
            // Without an item, replicas give the target the maintenance of its removed namesake.
            guard maintenance != nil || origin != nil || takeovers.names.position(of: name) != nil else { continue }
            change.maintained.append(TargetSetChange.Maintained(target: id, maintenance: maintenance))
        }
        let schedule: MaintenanceSchedule = (change.schedule ?? targetSet.schedule).following(
            renames, takenOver: takeovers.names, listed: targetSet.names(after: change, without: listedHeirs.map(\.former).sorted()))
        if schedule != targetSet.schedule { change.schedule = schedule }
    }
}

/// Sorts targets into groups of twins, which are targets that are probed in the same way (see `Succession`).
struct ProbeIndex {
    /// One target from each group, sorted.
    private var keys: [Key] = []
    private(set) var groupSizes: [Int] = []
    private let ignoresChecks: Bool

    private struct Key: Comparable {
        let target: Target
        let ignoresChecks: Bool

        /// The target's probers and checks. They are computed on demand, because they are compared only if two targets are otherwise probed
        /// in the same way, which is rare.
        private var settings: [String] {
            let checks: [String] = ignoresChecks ? target.variant : target.checkLabels.flatMap { [$0.name, $0.value] }
            return [target.proberNames?.joined(separator: ",") ?? ""] + checks
        }

        static func == (lhs: Key, rhs: Key) -> Bool { lhs.target.hasSameProbe(as: rhs.target) && lhs.settings == rhs.settings }

        static func < (lhs: Key, rhs: Key) -> Bool {
            guard !lhs.target.hasSameProbe(as: rhs.target) else { return lhs.settings.lexicographicallyPrecedes(rhs.settings) }
            return (lhs.target.address, lhs.target.module, lhs.target.hostname, lhs.target.probe.rawValue)
                < (rhs.target.address, rhs.target.module, rhs.target.hostname, rhs.target.probe.rawValue)
        }
    }

    /// - Parameter ignoresChecks: whether the targets of a group may differ in their checks, as long as they have one `Target.variant`.
    init(_ targets: [Target], ignoresChecks: Bool = false) {
        self.ignoresChecks = ignoresChecks
        for key in targets.map({ Key(target: $0, ignoresChecks: ignoresChecks) }).sorted() {
            if keys.last != key {
                keys.append(key)
                groupSizes.append(0)
            }
            groupSizes[keys.count - 1] += 1
        }
    }

    func group(of target: Target) -> Int? { keys.position(of: Key(target: target, ignoresChecks: ignoresChecks)) }
}
