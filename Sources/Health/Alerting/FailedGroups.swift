import ClusterHealth

/// Finds the labels that explain an outage, such as a rack without power. A label qualifies if at least three of its targets are down, and
/// they are more than half of its targets.
struct FailedGroups: Sendable {
    /// One group for each label and value that at least `fewest` targets share, but not all targets. Settings and `severity` form no
    /// groups. The groups are sorted by label.
    private var groups: [Group] = []
    /// For each target, the indexes of its groups in `groups`.
    private var memberships: [[Int]]

    struct Group: Sendable {
        /// The label's name and value, such as `rack r7`.
        let name: String
        let size: Int
        fileprivate var down: Int = 0

        var isAllDown: Bool { down == size }

        /// How well the group explains an outage. The weight grows with the number of the group's targets that are down, and with their
        /// share of the group. So a dead rack beats its data centre, unless many more targets are down there. The status page uses the same
        /// weight.
        fileprivate var weight: Double { Double((down - 1) * down) / Double(size) }
    }

    /// The minimum size of a group. Two targets that are down may share a label by chance.
    static let fewest: Int = 3

    /// - Complexity: O(n log n) for n labels of all targets, so reuse the instance until the target list changes.
    init(_ targets: [PublishedTarget]) {
        memberships = Array(repeating: [], count: targets.count)
        var all: [(label: Target.Label, position: Int)] = []
        for (position, target) in targets.enumerated() {
            for label in target.labels where !label.isSetting && label.name != "severity" { all.append((label, position)) }
        }
        all.sort { ($0.label.name, $0.label.value) < ($1.label.name, $1.label.value) }
        var start: Int = 0
        while start < all.count {
            let label: Target.Label = all[start].label
            let end: Int = all[start...].firstIndex { $0.label != label } ?? all.count
            // A label that all targets have says nothing.
            if end - start >= Self.fewest, end - start < targets.count, !label.value.isEmpty {
                for item in all[start..<end] { memberships[item.position].append(groups.count) }
                groups.append(Group(name: "\(label.name) \(label.value)".plain, size: end - start))
            }
            start = end
        }
    }

    /// - Parameter reading: one with the targets from which the groups were made.
    mutating func count(_ reading: ViewReading) {
        for group in groups.indices { groups[group].down = 0 }
        for position in reading.troubled where reading[position].state == .down {
            for group in memberships[position] { groups[group].down += 1 }
        }
    }

    /// The group that best explains why a target is down, if there is one.
    func group(ofTargetAt position: Int) -> Group? {
        memberships[position].lazy.map { groups[$0] }.filter { $0.down >= Self.fewest && 2 * $0.down > $0.size }.max {
            $0.weight < $1.weight
        }
    }
}
