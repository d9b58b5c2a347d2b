import DocumentFiles
import RegularExpressions

/// An element of `metric_relabel_configs` that changes labels.
///
/// Source: Prometheus's documentation of `<relabel_config>`.
struct RelabelRule: Sendable {
    private let action: Action
    private let sources: [String]
    private let separator: String
    private let pattern: RegularExpression
    private let target: String
    private let replacement: String

    private enum Action: String { case replace, lowercase, uppercase, labelmap, labeldrop, labelkeep }

    struct Unsupported: Error { let action: String }

    /// The actions that only filter series. They are ignored, because a target is probed whether or not Prometheus keeps its
    /// `probe_success`.
    private static let filters: Set<String> = ["keep", "drop", "keepequal", "dropequal", "keep_metrics", "drop_metrics"]
    /// Each rule can double the number or the length of the labels, so both are limited, far above what a target may have.
    private static let maximumLabels: Int = 1_000
    private static let maximumValueBytes: Int = 16_384

    /// Parses a rule. Returns nil for a rule that only filters series.
    ///
    /// - Parameters:
    ///   - spellsOutDefaults: true if the server prints all defaults, as Prometheus does. A missing key then means an empty value. vmagent
    ///     prints the file as it was written, so there a missing key means the default.
    ///   - patterns: a cache of compiled patterns, because generated jobs repeat them.
    init?(_ node: DocumentNode, spellsOutDefaults: Bool, patterns: inout [String: RegularExpression]) throws(Unsupported) {
        let name: String = node["action"]?.text?.lowercased() ?? "replace"
        guard !Self.filters.contains(name) else { return nil }
        let regex: String =
            node["regex"].map { $0.elements.isEmpty ? $0.text ?? "" : $0.elements.compactMap(\.text).joined(separator: "|") } ?? "(.*)"
        guard let action = Action(rawValue: name), node["if"] == nil,
            let pattern = patterns[regex] ?? (try? RegularExpression("^(?s:\(regex))$"))
        else { throw Unsupported(action: name) }
        patterns[regex] = pattern
        func text(_ key: String, default value: String) -> String {
            node[key].map { $0.text ?? "" } ?? (spellsOutDefaults && node["action"] != nil ? "" : value)
        }
        self.action = action
        self.pattern = pattern
        sources = node["source_labels"]?.elements.compactMap(\.text) ?? []
        separator = text("separator", default: ";")
        target = text("target_label", default: "")
        replacement = text("replacement", default: "$1")
    }

    func apply(to labels: inout [String: String]) {
        switch action {
        case .replace:
            guard let match = pattern.firstMatch(in: Array(value(in: labels).utf8)) else { return }
            Self.set(match.expand(target), to: match.expand(replacement), in: &labels)
        case .lowercase: Self.set(target, to: value(in: labels).lowercased(), in: &labels)
        case .uppercase: Self.set(target, to: value(in: labels).uppercased(), in: &labels)
        case .labelmap:
            for (name, value) in labels.sorted(by: { $0.key < $1.key }) {
                if let match = pattern.firstMatch(in: Array(name.utf8)) { Self.set(match.expand(replacement), to: value, in: &labels) }
            }
        case .labeldrop: labels = labels.filter { !pattern.matches($0.key) }
        case .labelkeep: labels = labels.filter { pattern.matches($0.key) }
        }
    }

    private func value(in labels: [String: String]) -> String { sources.map { labels[$0] ?? "" }.joined(separator: separator) }

    private static func set(_ name: String, to value: String, in labels: inout [String: String]) {
        guard !name.isEmpty, name.utf8.count <= maximumValueBytes, labels.count < maximumLabels else { return }
        labels[name] = value.isEmpty ? nil : String(decoding: value.utf8.prefix(maximumValueBytes), as: UTF8.self)
    }
}
