import Addresses
import ClusterHealth
import DocumentFiles

/// Makes targets of a file's groups.
struct GroupReader {
    private(set) var notes: FileNotes
    private(set) var targets: [ListedTarget] = []
    private(set) var guesses: [Guess] = []
    /// How many more entries under `targets` are allowed; negative once there are too many.
    private(set) var entriesLeft: Int
    private let context: ListContext

    /// The most entries under `targets` in all files together, including repeated ones.
    static let maximumEntries = 5 * TargetList.maximumTargets
    static let form = "a list of groups, such as - targets: [\"db1:5432\"]"
    private static let relabelling = "If relabelling makes an address of it, use --watch.prometheus"

    init(_ root: DocumentNode, _ context: ListContext, entriesLeft: Int, notes: FileNotes) {
        self.context = context
        self.entriesLeft = entriesLeft
        self.notes = notes
        switch root.content {
        case .nothing: self.notes.warn(.start, "the file lists no targets")
        case .list(let groups):
            targets.reserveCapacity(groups.count)
            for group in groups where self.entriesLeft >= 0 { read(group) }
        case .map(let entries) where entries.contains { $0.key == "targets" }:
            self.notes.refuse(root.place, "the file holds one group instead of a list; allowed: a dash before it, or [ ] around it in JSON")
        case .map: self.notes.refuse(root.place, FilePurpose(root)?.advice ?? "the file holds keys with values; allowed: \(Self.form)")
        case .text: self.notes.refuse(root.place, "the file holds no list; allowed: \(Self.form)")
        }
    }

    private mutating func read(_ group: DocumentNode) {
        guard case .map(let entries) = group.content else {
            notes.refuse(group.place, "is not a group; allowed: - targets: [\"db1:5432\"], and labels if you like")
            return
        }
        var written: DocumentNode?
        var labels: [DocumentEntry] = []
        for entry in entries {
            // The names in JSON may have capitals, as in Prometheus.
            switch entry.key.lowercased() {
            case "targets":
                if written != nil { notes.ignore(entry.place, "the group has two lists of targets, and the last one counts") }
                written = entry.value
            case "labels": labels = readLabels(entry.value)
            default: notes.refuse(entry.place, "\(entry.key.quoted) is not a key of a group; allowed: targets, labels")
            }
        }
        let settings = GroupSettings(labels, context, notes: &notes)
        guard let written else {
            if entries.isEmpty { return }
            notes.warn(group.place, "the group has no targets")
            return
        }
        readTargets(written, settings)
    }

    private mutating func readLabels(_ labels: DocumentNode) -> [DocumentEntry] {
        switch labels.content {
        case .nothing: return []
        case .list(let elements) where elements.isEmpty: return []
        case .map(let entries):
            for entry in entries where entry.hasStraySpace { notes.warn(entry.place, "the label \(entry.key.quoted) has a stray space") }
            return entries
        case .text, .list:
            notes.refuse(labels.place, "labels are no names with values; allowed: for example rack: r7")
            return []
        }
    }

    private mutating func readTargets(_ written: DocumentNode, _ settings: GroupSettings) {
        switch written.content {
        case .nothing: return
        case .list(let elements):
            entriesLeft -= elements.count
            guard entriesLeft >= 0 else {
                let limit = TargetList.maximumTargets
                return notes.refuse(written.place, "is where the lists exceed \(Self.maximumEntries) entries; allowed: \(limit) targets")
            }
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

    private mutating func readTarget(_ element: DocumentNode, _ settings: GroupSettings) {
        switch element.content {
        case .nothing, .text(""): notes.warn(element.place, "an empty target is left out")
        case .list, .map: notes.refuse(element.place, "is no target; allowed: a text, such as \"db1:5432\"")
        case .text(let text): readTarget(settings.probe.replacement ?? text, at: element.place, settings)
        }
    }

    private mutating func readTarget(_ text: String, at place: TextPlace, _ settings: GroupSettings) {
        let target: Target
        do throws(AddressError) {
            target = try settings.target(text)
        } catch {
            notes.refuse(
                place, "\(text.quoted) \(error.found); allowed: \(error.allowed)" + (Self.hasFields(text) ? ". \(Self.relabelling)" : ""))
            return
        }
        if target.maskedName != nil {
            notes.warn(place, "\(text.quoted) has a secret, and gets a new name when the secret changes; name it with the label member")
        }
        if settings.probe.usesModuleFile, let error = WrittenTarget.error(in: text) {
            notes.warn(place, "\(text.quoted) \(error.found), and its module gets it as written. \(Self.relabelling)")
        } else if Self.hasFields(text) {
            notes.warn(place, "\(text.quoted) seems to have several fields, and is probed as \(target.address.quoted). \(Self.relabelling)")
        }
        let listed = ListedTarget(
            target: target, written: text, module: settings.probe.module ?? target.probedModule, place: notes.at(place),
            isExample: settings.isExample && text == WatchFiles.exampleAddress)
        targets.append(listed)
        var kind: Guess.Kind = Guess.Kind(of: listed)
        if settings.probe.module != nil {
            guard kind == .bareHost, target.module.isEmpty, target.probe == .tcp else { return }
            kind = .defaultPort
        }
        guard let known = guesses.firstIndex(where: { $0.kind == kind }) else { return guesses.append(Guess(kind: kind, first: listed)) }
        guesses[known].count += 1
    }

    /// Whether the address seems to pack several fields for relabelling to split: it has a separator such as `;` before any query.
    private static func hasFields(_ text: String) -> Bool {
        let bytes: Span<UInt8> = text.utf8.span
        for position in bytes.indices {
            switch bytes[position] {
            case UInt8(ascii: "?"): return false
            case UInt8(ascii: ";"), UInt8(ascii: "|"), UInt8(ascii: ","), UInt8(ascii: " "): return true
            case UInt8(ascii: "_") where position > 0 && bytes[position - 1] == UInt8(ascii: ":"): return true
            default: continue
            }
        }
        return false
    }
}
