import Addresses
public import ClusterHealth

/// A target file that reads back as the given targets.
///
///     let export = ListExport(targetSet.listedTargets, modules: .builtIn)
///     print(export.yaml)
public struct ListExport: Sendable {
    /// The names of the targets that no file can describe exactly. Such targets come only from the API and from old stores.
    public private(set) var inexact: [String] = []
    /// The name of a label whose mask would replace a secret of the former file, if there is one.
    public private(set) var lostLabel: String?
    /// The sorted names of the labels that are written with a mask, because neither the cluster nor the former file has their values.
    public private(set) var maskedLabels: [String] = []
    /// The groups, ordered by the name of each group's first target.
    private var groups: [(labels: [Target.Label], targets: [String])] = []

    /// Arranges the targets in groups with equal labels.
    ///
    /// - Parameters:
    ///   - modules: the modules of the node that will read the file. A built-in module that they shadow is written as `builtin:NAME`.
    ///   - former: the file that the export replaces.
    public init(_ targets: [Target], modules: ListModules, replacing former: ReplacedFile = ReplacedFile()) {
        // The key is bytes, because `String` equates canonically equivalent texts, whose digests differ.
        var positions: [[UInt8]: Int] = Dictionary(minimumCapacity: targets.count)
        for target in TargetList(targets).targets {
            let spelling: TargetSpelling =
                former.entryWithFragment(named: target.name).flatMap { TargetSpelling(of: target, writtenAs: $0, modules: modules) }
                ?? TargetSpelling(of: target, modules: modules)
            if !spelling.isExact { inexact.append(target.name) }
            let labels: [Target.Label] = spelling.labels.map {
                Target.Label(name: $0.name, value: former.value(behind: $0, of: spelling.text) ?? $0.value)
            }
            let key: [UInt8] = Self.key(of: labels)
            if let position = positions[key] {
                groups[position].targets.append(spelling.text)
            } else {
                positions[key] = groups.count
                groups.append((labels, [spelling.text]))
            }
        }
        let all: [Target.Label] = groups.flatMap(\.labels)
        lostLabel = former.firstLoss(among: all)?.name
        // A masked name works as well as the full one.
        let names: [String] = ["member", Dependencies.label]
        maskedLabels = Set(all.filter { MaskedName.hasMask($0.value) && $0.check == nil }.map(\.name)).subtracting(names).sorted()
    }

    /// The file as YAML. A user can append a group to the text, so an empty list is written as a group without targets.
    public var yaml: String {
        let header: String = "# Written by `quorum-exporter watch export`, in the format of Prometheus's file_sd_configs.\n"
        guard !groups.isEmpty else { return header + "- targets: []\n" }
        return groups.reduce(into: header) { text, group in
            let targets: [String] = group.targets.map(Self.quoted)
            text += "- targets:" + (targets.count == 1 ? " [\(targets[0])]" : targets.map { "\n    - " + $0 }.joined())
            text += "\n  labels: {"
            for (index, label) in group.labels.enumerated() {
                if index > 0 { text += ", " }
                text += Self.word(label.name)
                text += ": "
                text += Self.word(label.value)
            }
            text += "}\n"
        }
    }

    public var json: String {
        let lines: [String] = groups.map { group in
            let labels: String = group.labels.map { "\(Self.quoted($0.name)): \(Self.quoted($0.value))" }.joined(separator: ", ")
            return "\n  {\"targets\": [\(group.targets.map(Self.quoted).joined(separator: ", "))], \"labels\": {\(labels)}}"
        }
        return "[\(lines.joined(separator: ","))\n]\n"
    }

    /// The labels' texts, each followed by a byte that UTF-8 does not use.
    private static func key(of labels: [Target.Label]) -> [UInt8] {
        var key: [UInt8] = []
        key.reserveCapacity(labels.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 2 })
        for label in labels {
            key += label.name.utf8
            key.append(0xFF)
            key += label.value.utf8
            key.append(0xFF)
        }
        return key
    }

    /// Quotes the text, unless every YAML parser would read it as a string without quotes.
    private static func word(_ text: String) -> String {
        func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte | 0x20) || byte == UInt8(ascii: "_") }
        func isInWord(_ byte: UInt8) -> Bool { isLetter(byte) || byte.isDigit || byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".") }
        guard text.utf8.first.map(isLetter) == true, text.utf8.allSatisfy(isInWord) else { return quoted(text) }
        let keywords: [String] = ["null", "true", "false", "yes", "no", "on", "off", "y", "n"]
        return text.utf8.count <= "false".utf8.count && keywords.contains(text.lowercased()) ? quoted(text) : text
    }

    /// Quotes a string for YAML and JSON. It escapes what these formats forbid or read as a line break, and what a terminal would act on.
    private static func quoted(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 < 0x20 || $0 >= 0x7F || $0 == 0x22 || $0 == 0x5C }) else { return "\"" + text + "\"" }
        var result: String = "\""
        for scalar in text.unicodeScalars {
            switch scalar.value {
            case 0x22, 0x5C: result += "\\" + String(scalar)
            case 0x0A: result += "\\n"
            case ..<0x20, 0x7F...0xA0, 0x2028...0x202E, 0x2066...0x2069, 0xFEFF, 0xFFFE, 0xFFFF:
                result += "\\u" + ("000" + String(scalar.value, radix: 16)).suffix(4)
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + "\""
    }
}
