/// The targets with the same value of a label.
public struct TargetGroup: Equatable, Sendable {
    public var label: Target.Label
    /// How many targets of the group are in each state, indexed by the state's raw value.
    public fileprivate(set) var counts: [Int]
    /// The position of the group's down target with the median failure time. That target's time and reason are shown for the group.
    public fileprivate(set) var typical: Int?

    fileprivate init(_ label: Target.Label) {
        self.label = label
        counts = TargetState.allCases.map { _ in 0 }
    }

    public func count(_ state: TargetState) -> Int { counts[Int(state.rawValue)] }

    public var total: Int { counts.reduce(0, +) }

    /// The sort key. The group with the most targets down comes first, and ties go by the next worst state.
    fileprivate var order: (Int, Int, Int, Int, String) {
        (-count(.down), -count(.unknown), -count(.flapping), -count(.maintenance), label.value)
    }
}

extension TargetSetOverview {
    /// Groups the targets at `positions` by their value of the label `name`, worst group first. Targets without the label are left out.
    ///
    /// - Parameter fewest: the minimum size of a group. Smaller groups are left out.
    public func groups(of positions: [Int], by name: String, fewest: Int = 1) -> [TargetGroup] {
        let values: [Occurrence] = positions.sorted().compactMap { position in value(of: name, at: position).map { ($0, position) } }
        return groups(of: values, by: name, fewest: fewest).sorted { $0.order < $1.order }
    }

    /// A label's value, and the position of the target that has it.
    private typealias Occurrence = (value: String, position: Int)

    /// - Returns: the groups, sorted by value.
    private func groups(of occurrences: [Occurrence], by name: String, fewest: Int) -> [TargetGroup] {
        let values: [Occurrence] = occurrences.sorted { $0.value < $1.value }
        var groups: [TargetGroup] = []
        var start = 0
        while start < values.count {
            let end = values[start...].firstIndex { $0.value != values[start].value } ?? values.count
            if end - start >= fewest {
                let members = values[start..<end].map(\.position)
                var group = TargetGroup(Target.Label(name: name, value: values[start].value))
                for position in members { group.counts[Int(states[position].rawValue)] += 1 }
                group.typical = typical(of: members)
                groups.append(group)
            }
            start = end
        }
        return groups
    }

    /// The groups that explain why targets are down, such as a rack without power. All groups are by the same label, and the worst comes
    /// first.
    ///
    /// A group qualifies if at least half of its targets are down. It also qualifies if it contains at least a quarter of all down targets,
    /// and its share of down targets is at least twice that of the whole target set.
    ///
    /// - Complexity: O(targets) while any is down, otherwise O(1).
    public var explanation: [TargetGroup] { groups(in: .down, where: explains) }

    /// The groups whose targets are all in maintenance, such as a rack that gets a new switch. All groups are by the same label.
    ///
    /// - Complexity: as for `explanation`
    public var inMaintenance: [TargetGroup] { groups(in: .maintenance) { $0.total < states.count && $0.count(.maintenance) == $0.total } }

    /// Finds the label that best summarises the targets in `state`, and returns the groups by that label. A display shows one line for a
    /// group instead of one for each target, and the best label is the one that saves the most lines.
    private func groups(in state: TargetState, where isWorthIt: (TargetGroup) -> Bool) -> [TargetGroup] {
        guard count(state) >= TargetSetOverview.fewest else { return [] }
        var candidates: [(name: String, groups: [TargetGroup])] = occurrences(in: state).compactMap { name, occurrences in
            let groups: [TargetGroup] = groups(of: occurrences, by: name, fewest: TargetSetOverview.fewest)
            return groups.isEmpty ? nil : (name, groups)
        }
        countOthers(than: state, in: &candidates)
        var best: (weight: Double, groups: [TargetGroup]) = (0, [])
        for (_, suspects) in candidates {
            let groups = suspects.filter(isWorthIt).sorted { $0.order < $1.order }
            // The weight is the number of lines that the groups save. Each group's saving is multiplied by the fraction of its targets that
            // are in `state`.
            let weight = groups.reduce(0) { $0 + Double(($1.count(state) - 1) * $1.count(state)) / Double($1.total) }
            if weight > best.weight { best = (weight, groups) }
        }
        return best.groups
    }

    /// The elements of `groups` that contain a target that is both listed in `positions` and in `state`.
    ///
    /// - Parameter groups: groups that are all by the same label.
    /// - Complexity: O(positions × log groups)
    public func groups(_ groups: [TargetGroup], with state: TargetState, at positions: [Int]) -> [TargetGroup] {
        guard let name = groups.first?.label.name else { return [] }
        let values = groups.map(\.label.value).sorted()
        var isPresent = values.map { _ in false }
        for position in positions where states[position] == state {
            if let value = value(of: name, at: position), let place = values.position(of: value) { isPresent[place] = true }
        }
        return groups.filter { group in values.position(of: group.label.value).map { isPresent[$0] } ?? false }
    }

    /// Filters `positions`, dropping the targets that are in `state` and belong to one of `groups`.
    public func positions(_ positions: [Int], without state: TargetState, of groups: [TargetGroup]) -> [Int] {
        guard let name = groups.first?.label.name else { return positions }
        let values = groups.map(\.label.value).sorted()
        return positions.filter { position in
            guard states[position] == state, let value = value(of: name, at: position) else { return true }
            return values.position(of: value) == nil
        }
    }

    private func value(of name: String, at position: Int) -> String? {
        targetSet.targets[position].label(name).map { Target.Label(name: Target.Label.plainName(name), value: $0).withMaskedCheck.value }
    }

    /// The minimum size of a group. Two targets that are down may share a label by chance.
    private static let fewest = 3

    private func explains(_ group: TargetGroup) -> Bool {
        let down = group.count(.down)
        let total = group.total
        // A group that contains every target explains nothing.
        guard total < states.count else { return false }
        return 2 * down >= total || (4 * down >= count(.down) && down * states.count >= 2 * total * count(.down))
    }

    /// The labels of the targets in `state`, sorted by name, apart from settings.
    private func occurrences(in state: TargetState) -> [(name: String, occurrences: [Occurrence])] {
        var all: [(name: String, occurrences: [Occurrence])] = []
        for position in states.indices where states[position] == state {
            for label in targetSet.targets[position].labels where !label.isSetting {
                let index: Int = all.firstPosition { $0.name < label.name }
                if index == all.count || all[index].name != label.name { all.insert((label.name, []), at: index) }
                all[index].occurrences.append((label.value, position))
            }
        }
        return all
    }

    /// Takes groups in which only the targets in `state` are counted so far, and adds the counts for all other states.
    ///
    /// - Parameter candidates: sorted by name, each with its groups sorted by value.
    private func countOthers(than state: TargetState, in candidates: inout [(name: String, groups: [TargetGroup])]) {
        guard !candidates.isEmpty else { return }
        let names: [String] = candidates.map(\.name)
        let values: [[String]] = candidates.map { $0.groups.map(\.label.value) }
        for position in states.indices where states[position] != state {
            for label in targetSet.targets[position].labels {
                guard let index = names.position(of: label.name), let place = values[index].position(of: label.value) else { continue }
                candidates[index].groups[place].counts[Int(states[position].rawValue)] += 1
            }
        }
    }

    private func typical(of positions: [Int]) -> Int? {
        let down = positions.filter { states[$0] == .down }.sorted { targetSet.rows[$0].since < targetSet.rows[$1].since }
        return down.isEmpty ? nil : down[down.count / 2]
    }
}
