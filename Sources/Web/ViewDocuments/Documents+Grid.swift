package import ClusterHealth
package import StatusDocuments

extension Documents {
    package func grid(_ view: ClusterHealthView, _ question: TargetsQuestion) -> TargetGridDocument {
        var document = TargetGridDocument()
        guard let time = view.clusterTime else { return document }
        let targets = view.targetSet.targets
        let overview = TargetSetOverview(view.targetSet, at: time)
        let positions = overview.positions(matching: question.filter).sorted { targets[$0].name < targets[$1].name }
        let groups = Dictionary(grouping: positions) { question.group.map(targets[$0].value(ofLabel:)) ?? "" }
        let titles: TargetTitles = reader.titles(of: view.targetSet)
        document.revision = view.targetSet.revision
        document.total = positions.count
        document.labels = Set(targets.lazy.flatMap(\.labels).map(\.name)).sorted()
        document.groups = groups.sorted { !$0.key.isEmpty && ($1.key.isEmpty || $0.key < $1.key) }.map { value, members in
            var group: TargetGridDocument.Group = TargetGridDocument.Group(
                value: value, names: members.map { targets[$0].name }, states: String(members.map { overview.states[$0].letter }))
            if members.contains(where: { titles.title(at: $0) != nil }) { group.titles = members.map { titles.all[$0] } }
            let warned: [Int] = members.indices.filter { !overview.warnings[members[$0]].isEmpty }
            if !warned.isEmpty { group.warned = warned }
            if question.wantsLastDay, positions.count <= TargetGridDocument.mostLastDays, view.uptime != nil {
                group.lastDays = members.compactMap { LastDayDocument(ofTargetAt: $0, view) }
            }
            return group
        }
        return document
    }
}

extension Target {
    /// The label's value. As in Prometheus, it is empty if the target lacks the label.
    func value(ofLabel name: String) -> String { label(name) ?? "" }
}

extension TargetState {
    fileprivate var letter: Character {
        switch self {
        case .up: "u"
        case .down: "d"
        case .flapping: "f"
        case .maintenance: "m"
        case .unknown: "n"
        }
    }
}
