package import ClusterHealth
package import StatusDocuments

extension Documents {
    package func grid(_ view: ClusterHealthView, _ question: TargetsQuestion) -> TargetGridDocument {
        var document = TargetGridDocument()
        guard view.clusterTime != nil else { return document }
        let reading: ViewReading = reader.reading(of: view)
        let names: [String] = reading.map(\.name)
        let positions: [Int] = self.positions(selectedBy: question, in: reading).sorted { names[$0] < names[$1] }
        let shown: [TargetStatus] = positions.map { reading[$0] }
        let groups = Dictionary(grouping: shown) { question.group.flatMap($0.published.label) ?? "" }
        document.revision = view.targetSet.revision
        document.total = shown.count
        document.labels = Set(reading.lazy.flatMap(\.published.labels).map(\.name)).sorted()
        document.groups = groups.sorted { !$0.key.isEmpty && ($1.key.isEmpty || $0.key < $1.key) }.map { value, members in
            var group: TargetGridDocument.Group = TargetGridDocument.Group(
                value: value, names: members.map(\.name), states: String(members.map(\.state.letter)))
            if members.contains(where: { $0.distinctTitle != nil }) { group.titles = members.map(\.title) }
            let warned: [Int] = members.indices.filter { !members[$0].warnings.isEmpty }
            if !warned.isEmpty { group.warned = warned }
            if question.wantsLastDay, shown.count <= TargetGridDocument.mostLastDays, view.uptime != nil {
                group.lastDays = members.compactMap { LastDayDocument($0, view) }
            }
            return group
        }
        return document
    }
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
