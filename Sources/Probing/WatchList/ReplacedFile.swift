import ClusterHealth
import Diagnostics
import DocumentFiles

/// The secrets in the labels and fragments of a file that an export replaces. The cluster stores only their masks, so the export takes them
/// from here.
public struct ReplacedFile: Sendable {
    /// The labels' values that have a secret, by each of their masked forms.
    private var secrets: [String: [Written]] = [:]
    /// The entries under `targets` that have a fragment and a secret, by each of their masked forms, and by their label `member`. No
    /// address stores a fragment.
    private var entriesWithFragment: [String: String] = [:]
    /// Whether the file has a secret, but is no valid YAML or JSON.
    private var hasUnreadSecret: Bool = false

    private struct Written: Sendable {
        let value: String
        let isMember: Bool
        /// The entries under `targets` in the label's group.
        let entries: Set<String>
    }

    /// Stands for a file that does not exist yet.
    public init() {}

    public init(_ bytes: [UInt8], isJSON: Bool) {
        guard case .success(let root) = Result(catching: { try isJSON ? JSONReader.read(bytes) : YAMLReader.read(bytes).root }) else {
            let text: String = String(decoding: bytes, as: UTF8.self)
            hasUnreadSecret = Redaction.text(text) != text
            return
        }
        for group in root.elements {
            guard case .map(let keys) = group.content else { continue }
            let entries: Set<String> = Set(keys.filter { $0.key.lowercased() == "targets" }.flatMap(\.value.elements).compactMap(\.text))
            var labels: [DocumentEntry] = []
            if case .map(let written) = keys.last(where: { $0.key.lowercased() == "labels" })?.value.content { labels = written }
            let members: [String] = labels.filter { $0.key == "member" }.compactMap(\.value.text)
            for entry in entries.sorted() where entry.contains("#") {
                guard let masked = MaskedName(entry) else { continue }
                for form in MaskedName.widths.map(masked.text) + members { entriesWithFragment[form] = entry }
            }
            for label in labels where Target.Check(rawValue: label.key) == nil && !label.key.hasPrefix("__") {
                guard let value = label.value.text, let masked = MaskedName(value) else { continue }
                let written: Written = Written(value: value, isMember: label.key == "member", entries: entries)
                for form in Set(MaskedName.widths.map(masked.text)) { secrets[form, default: []].append(written) }
            }
        }
    }

    /// The file's entry for the target with this name, which may end with suffixes such as `#icmp`. Nil unless that entry has a fragment
    /// and a secret.
    func entryWithFragment(named name: String) -> String? {
        guard !entriesWithFragment.isEmpty else { return nil }
        let ends: [String.Index] = name.indices.filter { name[$0] == "#" } + [name.endIndex]
        return ends.compactMap { entriesWithFragment[String(name[..<$0])] }.last
    }

    /// The value that the file has for a stored label, or nil if the file has none with that mask.
    ///
    /// - Parameter entry: the target's entry under `targets`. It decides between values whose checksums collide.
    func value(behind label: Target.Label, of entry: String) -> String? {
        guard !secrets.isEmpty, MaskedName.hasMask(label.value), label.check == nil else { return nil }
        // A generated name must not become a written `member`, because its path would then be published.
        let all: [Written] = secrets[Redaction.address(label.value)]?.filter { $0.isMember == (label.name == "member") } ?? []
        guard let first = all.first else { return nil }
        return (all.first { $0.entries.contains(entry) } ?? (all.allSatisfy { $0.value == first.value } ? first : nil))?.value
    }

    /// The first of the exported labels that has a mask where the file has a secret which the export lacks.
    func firstLoss(among labels: [Target.Label]) -> Target.Label? {
        guard hasUnreadSecret || !secrets.isEmpty else { return nil }
        let kept: Set<String> = Set(labels.map(\.value))
        let lost: Set<String> = Set(secrets.values.joined().map(\.value)).subtracting(kept)
        let outlines: Set<String> = Set(lost.compactMap(MaskedName.outline))
        return labels.first { label in
            guard MaskedName.hasMask(label.value), label.check == nil else { return false }
            return hasUnreadSecret || MaskedName.outline(of: label.value).map(outlines.contains) == true
        }
    }
}
