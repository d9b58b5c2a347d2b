// Reads the log entries without `TargetSetChange.isPaired`: those in stores of 2.1 and earlier, and those that are made while a member runs
// 2.1. Every replica guesses their lineage by the rules here, so these rules must not change.
//
// An added target continues the removed target of its name, and otherwise its twin. Here, twins have the same address, kind of probe,
// module, hostname, probers and checks, whoever their owners are. If one change replaces a target by one with a new name, their checks may
// differ, except for `Target.variant`.

extension TargetSet {
    /// The newer targets with the probe and the owner of those that `leave`. A snapshot of 2.1 has no `Descent`, so the first step of a
    /// rename may have left no mark. Only a leader asks this.
    func unmarkedTwins(of leave: [Int], in change: TargetSetChange) -> [(newcomer: Int, twin: Int)] {
        guard !leave.isEmpty else { return [] }
        let found: [Int?] = oldest(like: leave.map { targets[$0] }) { $0.descent == Descent() && change.removed.position(of: $0.id) == nil }
        return zip(found, leave).compactMap { newcomer, twin in newcomer.flatMap { $0 > twin ? ($0, twin) : nil } }
    }

    /// For each added target, the position of its removed namesake, or else of its twin.
    func guessedPredecessors(ofAdded change: TargetSetChange) -> [Int?] {
        let removed: [Int] = change.removed.compactMap(position(of:)).sorted { targets[$0].name < targets[$1].name }
        return zip(change.added, guessedTwins(ofAdded: change)).map { target, twin in
            removed.position(of: target.name) { targets[$0].name }.map { removed[$0] } ?? twin
        }
    }

    /// For each added target, the position of its twin, or nil. If there are several twins, the newest one that is being removed or is
    /// missing (`TargetRow.isMissing`) is chosen, and otherwise the oldest one.
    func guessedTwins(ofAdded change: TargetSetChange) -> [Int?] {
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

/// Sorts targets into groups of twins.
private struct ProbeIndex {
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
