import Addresses
import ClusterHealth
import Diagnostics
import DocumentFiles

/// A target group's labels, split into the published labels, the target's name and the probe's settings.
struct GroupSettings {
    /// The labels that appear in the metrics, ascending by name.
    private(set) var labels: [Target.Label] = []
    /// The name that the group gives to its only target.
    private(set) var member: String?
    /// Whether the group has the label `quorum_example`, which is not published.
    private(set) var isExample: Bool = false
    let probe: GroupProbe

    /// Interprets a group's labels as the file has them, and adds errors and warnings to `notes`.
    init(_ entries: [DocumentEntry], _ context: ListContext, notes: inout FileNotes) {
        self.init(texts: Self.texts(entries, &notes), context, notes: &notes)
    }

    init(texts written: [LabelText], _ context: ListContext, notes: inout FileNotes) {
        var texts: LabelTexts = LabelTexts(written)
        probe = GroupProbe(&texts, context, notes: &notes)
        member = texts.remove("member")?.text
        if texts[WatchFiles.exampleLabel]?.text == "true" { isExample = texts.remove(WatchFiles.exampleLabel) != nil }
        readLabels(texts.visible, &notes)
    }

    /// The target for an entry under `targets`.
    func target(_ text: String) throws(AddressError) -> Target {
        var target: Target = try probe.target(text)
        target.labels = labels
        target.name = member ?? text + target.variantSuffix
        guard let member, Redaction.address(member) != Redaction.prose(member), target.nameRule == .address else { return target }
        // `watch export` also writes generated names as `member`. Nobody has chosen to publish those.
        let isGenerated: Bool = member.contains(Redaction.mask) || member.contains("#" + target.probedModule)
        if !isGenerated, target.label(Target.unmaskedName.name) == nil, labels.count < PublishedLabels.maximumCount {
            target.labels = (labels + [Target.unmaskedName]).sorted { $0.name < $1.name }
        }
        return target
    }

    /// Returns the labels that have a usable value, which may be empty.
    private static func texts(_ entries: [DocumentEntry], _ notes: inout FileNotes) -> [LabelText] {
        warnOfCommas(in: entries, &notes)
        var texts: [LabelText] = []
        texts.reserveCapacity(entries.count)
        for entry in entries {
            let check: Target.Check? = Target.Label(name: entry.key, value: "").check
            switch entry.value.content {
            case .text where check != nil && entry.value.tag == .other:
                notes.refuse(entry.value.place, "the label \(entry.key) begins with !, which YAML drops; allowed: the value in quotes")
            case .nothing where check != nil:
                notes.refuse(
                    entry.place, "the label \(entry.key) is empty, so it checks nothing; quote null, and a text that begins with #")
            case .text(let text): texts.append(LabelText(name: entry.key, text: text, place: entry.place))
            case .nothing: texts.append(LabelText(name: entry.key, text: "", place: entry.place))
            case .list, .map:
                let joined: String = entry.value.elements.compactMap(\.text).joined(separator: ",")
                let example: String = joined.isEmpty || ![nil, .status].contains(check) ? "" : ", as in \(joined.quoted)"
                let lines: String = [.headers, .dnsAnswer].contains(check) ? " with one a line, which begins with | in YAML" : ""
                let allowed: String = entry.key == Dependencies.label ? "only one parent, as a text" : "one text" + example + lines
                notes.refuse(entry.value.place, "the label \(entry.key.quoted) has several values; allowed: \(allowed)")
            }
        }
        return texts
    }

    /// Warns about an unquoted comma in a label's value, as in `{a: x,y}`. YAML ends the value at the comma, and reads `y` as a key without
    /// a value.
    private static func warnOfCommas(in entries: [DocumentEntry], _ notes: inout FileNotes) {
        guard entries.contains(where: { $0.value.text == nil }) else { return }
        for (index, entry) in entries.enumerated() {
            let next: Range<Int> = index + 1..<entries.count
            guard let text = entry.value.text else { continue }
            let bare: [DocumentEntry] = next.prefix { entries[$0].isBareKey(after: entries[$0 - 1]) }.map { entries[$0] }
            guard let first = bare.first else { continue }
            guard Target.Check(rawValue: entry.key)?.isSecret != true else {
                notes.refuse(first.place, "the label \(entry.key) ends at a comma; allowed: the whole value in quotes")
                continue
            }
            let isTight: Bool = Int(first.place.column) == Int(entry.value.place.column) + text.unicodeScalars.count + 1
            let whole: String = ([text] + bare.map(\.key)).joined(separator: isTight ? "," : ", ")
            let isMistypedLabel: Bool = Target.Check(rawValue: entry.key) != .json && first.key.contains(where: ":=".contains)
            let cure: String =
                entry.key == Dependencies.label
                ? "a target can have only one parent" : "if the label \(entry.key.quoted) goes on behind the comma, write \(whole.quoted)"
            let advice: String = isMistypedLabel ? "a label needs a colon and a space" : cure
            let finding: String = "the key \(first.key.quoted) has no value; \(advice)"
            // A check that ends at the comma would test less than the user has written, and a histogram would lack bounds.
            let isError: Bool = Target.Check(rawValue: entry.key) != nil || entry.key == ResponseHistogram.label
            if isError { notes.refuse(first.place, finding) } else { notes.ignore(first.place, finding) }
        }
    }

    private mutating func readLabels(_ kept: [LabelText], _ notes: inout FileNotes) {
        labels.reserveCapacity(kept.count)
        if kept.count > PublishedLabels.maximumCount, let place = kept.first?.place {
            notes.refuse(place, "the group has \(kept.count) labels; allowed: at most \(PublishedLabels.maximumCount)")
            return
        }
        let names: [String] = PublishedLabels.names(for: kept.map(\.name))
        var isRenamed: Bool = false
        for (value, name) in zip(kept, names) {
            let written: String = value.name
            let label: Target.Label = Target.Label(name: name, value: value.text)
            let longestValue: Int = PublishedLabels.longestValue(of: label)
            guard name.utf8.count <= PublishedLabels.maximumNameBytes, value.text.utf8.count <= longestValue else {
                notes.refuse(
                    value.place,
                    "the label \(written.quoted) is too long; allowed: \(PublishedLabels.maximumNameBytes) bytes for its name in the "
                        + "metrics, \(longestValue) for the value")
                continue
            }
            if name != written { isRenamed = true }
            if name != written, Target.Label.plainName(written) != written {
                notes.warn(value.place, "the label \(written.quoted) is called \(name) in the metrics")
            }
            labels.append(label)
            guard SettingLabel.mayConcern(label) else { continue }
            var all: [Target.Label] { zip(names, kept).map { Target.Label(name: $0, value: $1.text) } }
            if let error = SettingLabel.error(in: label, among: all, patterns: notes.patterns) {
                notes.refuse(value.place, error)
            } else if let complaint = SettingLabel.complaint(about: label) {
                notes.ignore(value.place, complaint)
            }
            if let advice = SettingLabel.advice(about: label) { notes.warn(value.place, advice) }
        }
        if isRenamed { labels.sort { $0.name < $1.name } }
    }
}

extension DocumentEntry {
    /// Whether nothing follows the key, not even a colon.
    ///
    /// The parser gives both `key }` and `key:` an empty value, positioned one column after the key. To tell them apart, such a key counts
    /// as bare only if it is on the same line as the previous entry.
    fileprivate func isBareKey(after former: DocumentEntry) -> Bool {
        guard case .nothing = value.content else { return false }
        let gap: Int = Int(value.place.column) - Int(place.column) - key.unicodeScalars.count
        return value.place.line > place.line || gap <= (former.place.line == place.line ? 1 : 0)
    }
}
