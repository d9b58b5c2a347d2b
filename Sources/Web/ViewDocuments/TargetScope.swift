package import ClusterHealth

/// The targets that a status is about: all of them, or those with some labels, such as one team's.
package struct TargetScope {
    let labels: [Target.Label]
    /// The positions of the scope's targets in the target set, in ascending order.
    let positions: [Int]
    private let reading: ViewReading

    package init(_ labels: [Target.Label], in reading: ViewReading) {
        let selector: TargetSelector = TargetSelector(labels)
        self.labels = labels
        self.reading = reading
        positions = labels.isEmpty ? Array(reading.indices) : reading.indices.filter { selector.matches(reading[$0].target) }
    }

    /// The scope's labels as text, such as `env=prod, team=db`; nil for all targets.
    var words: String? { labels.isEmpty ? nil : labels.map { "\($0.name)=\($0.value)" }.joined(separator: ", ") }

    func contains(_ position: Int) -> Bool { labels.isEmpty || positions.position(of: position) != nil }

    /// The names of the scope's targets and of all members; nil if the scope has no labels, and so includes everything.
    package var names: Set<String>? {
        labels.isEmpty ? nil : Set(positions.map { reading[$0].name } + reading.view.rows.map { $1.name })
    }

    /// Whether a maintenance plan concerns this scope. A member's maintenance concerns every scope.
    func includes(_ plan: MaintenancePlan) -> Bool {
        if case .member = plan.subject { return true }
        return labels.isEmpty || positions.contains { plan.covers(reading[$0].target) }
    }

    /// The label groups that explain which targets of the scope are down. Each group counts only targets within the scope.
    func explanation(from reader: ViewReader) -> [TargetGroup] {
        let all: [TargetGroup] = reader.explanation(of: reading)
        guard !labels.isEmpty, let name = all.first?.label.name else { return all }
        let explaining: Set<String> = Set(all.map(\.label.value))
        return reading.overview.groups(of: positions, by: name).filter {
            explaining.contains($0.label.value) && $0.count(.down) >= SharedOutage.fewest && $0.total < positions.count
        }
    }
}
