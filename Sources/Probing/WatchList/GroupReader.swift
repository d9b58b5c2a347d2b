import ClusterHealth
import DocumentFiles
import Redaction

/// Makes targets of a file's groups.
struct GroupReader {
    private(set) var notes: FileNotes
    private(set) var targets: [PlacedTarget] = []

    /// A target and its place in the file.
    struct PlacedTarget {
        let target: Target
        let place: TextPlace
    }

    private static let form = "a list of groups, such as - targets: [\"db1:5432\"]"

    init(_ root: ListNode, notes: FileNotes) {
        self.notes = notes
        switch root.content {
        case .nothing:
            // It may be a file that is about to be written, so it cannot end the watch of its servers.
            self.notes.refuse(root.place, "the file holds nothing; allowed: \(Self.form), or [] for an empty list")
        case .list(let groups):
            for group in groups { read(group) }
        case .map(let entries) where entries.contains { $0.key == "targets" }:
            self.notes.refuse(root.place, "the file holds one group instead of a list; allowed: a dash before it, or [ ] around it in JSON")
        case .map: self.notes.refuse(root.place, "the file holds keys with values; allowed: \(Self.form)")
        case .text: self.notes.refuse(root.place, "the file holds no list; allowed: \(Self.form)")
        }
    }

    private mutating func read(_ group: ListNode) {
        guard case .map(let entries) = group.content else {
            notes.refuse(group.place, "is not a group; allowed: - targets: [\"db1:5432\"], and labels if you like")
            return
        }
        var written: ListNode?
        var settings = GroupSettings()
        for entry in entries {
            // The names in JSON may have capitals, as in Prometheus.
            switch entry.key.lowercased() {
            case "targets":
                if written != nil { notes.warn(entry.place, "the group has two lists of targets, and the last one counts") }
                written = entry.value
            case "labels": settings = readLabels(entry.value)
            default: notes.refuse(entry.place, "\(entry.key.quoted) is not a key of a group; allowed: targets, labels")
            }
        }
        guard let written else {
            if entries.isEmpty { return }
            notes.warn(group.place, "the group has no targets")
            return
        }
        readTargets(written, settings)
    }

    private mutating func readLabels(_ labels: ListNode) -> GroupSettings {
        switch labels.content {
        case .nothing: return GroupSettings()
        case .map(let entries): return GroupSettings(entries, notes: &notes)
        case .text, .list:
            notes.refuse(labels.place, "labels are no names with values; allowed: for example rack: r7")
            return GroupSettings()
        }
    }

    private mutating func readTargets(_ written: ListNode, _ settings: GroupSettings) {
        switch written.content {
        case .nothing: return
        case .list(let elements):
            if let member = settings.member, elements.count > 1 {
                notes.refuse(
                    written.place,
                    "the label member names \(elements.count) targets \(member.quoted); allowed: one target in a group with this label")
                return
            }
            for element in elements { readTarget(element, settings) }
        case .text(let text):
            notes.refuse(written.place, "targets is a string; allowed: a list, such as [\(text.quoted)]")
        case .map:
            notes.refuse(written.place, "targets has keys with values; allowed: a list, such as [\"db1:5432\"]")
        }
    }

    private mutating func readTarget(_ element: ListNode, _ settings: GroupSettings) {
        guard case .text(let text) = element.content else {
            notes.refuse(element.place, "is no target; allowed: a text, such as \"db1:5432\"")
            return
        }
        do throws(WrittenTarget.Problem) {
            let written = try WrittenTarget(text)
            let probe = settings.probe ?? (written.isURL ? .http : .tcp)
            let address = written.address(for: probe, scheme: settings.scheme, path: settings.path)
            let target = Target(name: settings.member ?? text, address: address, probe: probe, labels: settings.labels)
            if Redaction.text(target.name) != target.name {
                notes.warn(
                    element.place, "\(text.quoted) would show a secret in the metrics; name it with the label member")
            }
            targets.append(PlacedTarget(target: target, place: element.place))
        } catch {
            notes.refuse(element.place, "\(text.quoted) \(error.found); allowed: \(error.allowed)")
        }
    }
}
