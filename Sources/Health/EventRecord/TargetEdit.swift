import ClusterHealth

/// What an edit of the list has changed about a target that keeps its name.
struct TargetEdit {
    let name: String
    /// What differs, such as `address` or `team`.
    private var parts: [String] = []
    /// The same as `parts`, but an ordinary label has its values: `team from "db" to "web"`. A check's value or an address may be secret.
    private var partsWithValues: [String] = []

    /// The most lines with values that one edit of the list may cause.
    private static let maximumLines: Int = 10

    init(from old: Target, to new: Target) {
        name = new.name
        if old.address != new.address { parts.append("address") }
        if old.probe != new.probe || old.module != new.module { parts.append("probe") }
        if old.hostname != new.hostname { parts.append("host name") }
        if old.intervalMilliseconds != new.intervalMilliseconds { parts.append("interval") }
        if old.timeoutMilliseconds != new.timeoutMilliseconds { parts.append("timeout") }
        if old.source != new.source { parts.append("source") }
        partsWithValues = parts
        for label in Set((old.labels + new.labels).map(\.name)).sorted() {
            let before: Target.Label? = old.labels.first { $0.name == label }
            let after: Target.Label? = new.labels.first { $0.name == label }
            guard before != after else { continue }
            parts.append(label)
            let isSetting: Bool = (before ?? after)?.isSetting == true
            partsWithValues.append(isSetting ? label : "\(label) from \(Self.value(of: before)) to \(Self.value(of: after))")
        }
    }

    /// Groups the targets' names by the words for their change. The words lack the values if those would need too many lines.
    static func namesByChange(_ edits: [TargetEdit]) -> [String: [String]] {
        let exact: [String: [TargetEdit]] = Dictionary(grouping: edits) { $0.partsWithValues.joined(separator: ", ") }
        let groups: [String: [TargetEdit]] =
            exact.count <= maximumLines ? exact : Dictionary(grouping: edits) { $0.parts.joined(separator: ", ") }
        return groups.mapValues { $0.map(\.name) }
    }

    private static func value(of label: Target.Label?) -> String { label.map { "\"\($0.value)\"" } ?? "none" }
}
