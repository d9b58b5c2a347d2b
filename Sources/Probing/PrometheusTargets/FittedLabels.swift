import ClusterHealth
import DocumentFiles
import ProbeOptions
import WatchList

/// An imported target's labels, cut to the limits of `PublishedLabels`. A target is imported even if it has a bad label, because removing
/// the target would resolve its alert.
struct FittedLabels {
    /// The labels that are kept, ascending by name.
    private(set) var labels: [Target.Label] = []
    /// Messages about the labels that were cut or left out.
    private(set) var losses: [String] = []

    /// - Parameter masking: gives a label's value without its secrets.
    init(_ written: [String: String], masking: (Target.Label) -> String) {
        let kept: [(key: String, value: String)] = written.filter { !$0.key.hasPrefix("__") }.sorted { $0.key < $1.key }
        var standIn: Target.Label?
        var refused: String?
        for (name, label) in zip(PublishedLabels.names(for: kept.map(\.key)), kept) {
            let check: Target.Check? = Target.Check(rawValue: name)
            guard check?.isImportable != false else {
                refused = refused ?? name
                continue
            }
            // Masking or cutting would change what a check means.
            let value: String = check == nil ? masking(Target.Label(name: name, value: label.value)) : label.value
            if name.utf8.count > PublishedLabels.maximumNameBytes {
                losses.append("the label \(name.quoted) is left out, because its name is too long")
            } else if value.utf8.count <= PublishedLabels.maximumValueBytes {
                labels.append(Target.Label(name: name, value: value))
            } else if check != nil {
                standIn = TargetChecks.standIn(for: name, .tooLong)
            } else {
                labels.append(Target.Label(name: name, value: Self.cut(value, to: PublishedLabels.maximumValueBytes)))
                losses.append("the label \(name.quoted) is too long, and is cut to \(PublishedLabels.maximumValueBytes) bytes")
            }
        }
        if let typo = labels.first(where: SettingLabel.isMistypedCheck) { standIn = TargetChecks.standIn(for: typo.name, .mistyped) }
        if let refused { standIn = TargetChecks.standIn(for: refused, .notImportable) }
        if let standIn { labels = labels.filter { $0.name != standIn.name } + [standIn] }
        if labels.count > PublishedLabels.maximumCount {
            labels = Array((labels.filter(\.isSetting) + labels.filter { !$0.isSetting }).prefix(PublishedLabels.maximumCount))
            losses.append("labels are left out, because there are more than \(PublishedLabels.maximumCount)")
        }
        labels.sort { $0.name < $1.name }
    }

    /// The longest prefix of whole Unicode scalars that fits into `bytes`.
    static func cut(_ text: String, to bytes: Int) -> String {
        guard text.utf8.count > bytes else { return text }
        var room: Int = bytes
        return String(
            text.unicodeScalars.prefix { scalar in
                room -= UTF8.width(scalar)
                return room >= 0
            })
    }
}
