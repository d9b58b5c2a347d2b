import ClusterHealth
import DocumentFiles
import RegularExpressions

/// One label matcher of an `OwnerRoute`. Users write it for the labels in their target list, but Alertmanager applies it to alerts.
struct OwnerMatcher: Equatable, Sendable {
    private(set) var name: String
    /// `=`, `!=`, `=~` or `!~`.
    private let comparison: String
    /// The value, with its quotes and escapes.
    private let quoted: String

    /// Parses a matcher such as `team=db`, `team="db"` or `team=~"db|web"`.
    init(_ text: String) throws(SetupError) {
        let pattern = /\ *([A-Za-z_][A-Za-z0-9_]*)\ *(=~|!~|!=|=)\ *(?:("(?:[^"\\]|\\.)*")|([^",\ =~](?:[^",]*[^",\ ])?))\ */
        guard text.utf8.count <= 4_096, !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control }),
            let match = text.wholeMatch(of: pattern.matchingSemantics(.unicodeScalar))
        else {
            throw SetupError(#"\#(text.quoted) is not a matcher; allowed: one label with =, !=, =~ or !~ and a value, such as team="db""#)
        }
        name = String(match.1)
        comparison = String(match.2)
        quoted = match.3.map(String.init) ?? "\"" + (match.4 ?? "").replacing("\\", with: "\\\\") + "\""
    }

    /// The matcher in Alertmanager's syntax.
    var text: String { name + comparison + quoted }

    /// Whether the matcher accepts the usual page of every target, as `severity=critical` does. Such a matcher may reject
    /// `QuorumServerWaiting`, the warning that is sent in place of a page.
    var fitsEveryPage: Bool { name == "severity" && accepts("critical") || name == "alertname" && accepts("QuorumServerDown") }

    /// Whether the matcher depends on a label or a severity that only pages have, so that it does not select a target's warnings.
    var missesWarnings: Bool {
        name == "severity" ? !["critical", "warning", "info", "none"].contains(where: accepts) : ["address", "reason"].contains(name)
    }

    /// Adds the prefix `exported_` to the matcher's label name if alerts rename a target's label of that name, such as `job`. A matcher
    /// whose value matches one of the `fixed` labels is meant for that label, and stays unchanged.
    ///
    /// - Parameter fixed: the labels of all alerts, each as `NAME=VALUE`.
    func exported(beside fixed: [String]) -> OwnerMatcher {
        let renamed: [String] = Target.Label.reservedNames.filter { !["address", "member", "reason"].contains($0) } + ["job", "instance"]
        let own: [String] = fixed.filter { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
        guard renamed.contains(name), !own.contains(where: { fits($0) == true }) else { return self }
        var result: OwnerMatcher = self
        result.name = Target.Label.prefix + name
        return result
    }

    /// Why the matcher is unlikely to match what the user means, or nil if it looks right.
    func doubt(among all: [OwnerMatcher]) -> String? {
        if let first = value.first, "'`‘“„".contains(first) {
            return "its quotes are part of the value. Use straight double quotes, or none"
        }
        if fits("") == nil { return "its value is no regular expression, so Alertmanager refuses it" }
        if !isPattern, value.contains(where: "*|".contains) { return "it compares * and | as text. A regular expression needs =~ or !~" }
        if isPattern, value.wholeMatch(of: /[\w\-]+\*/) != nil { return "* repeats only the character before it. For any text, write .*" }
        if name.hasPrefix("__") || Target.Check(rawValue: name) != nil { return "no alert has this label" }
        if name == "alertname", !["QuorumServerDown", "QuorumMostServersDown"].contains(where: accepts) {
            return "an owner gets only the pages about targets"
        }
        if name == "severity", comparison == "=", ["warning", "info", "none"].contains(value) {
            return "no page has this severity. Warnings go to the owner's key warnings"
        }
        return all.first { $0.name == name && $0.comparison == "=" && !accepts($0.value) }.map {
            "a target must also match \($0.text). For one of several values, write \(name)=~\"one|other\""
        }
    }

    private var isPattern: Bool { comparison.hasSuffix("~") }

    private var value: String { String(quoted.dropFirst().dropLast()).replacing(/\\([\\"])/) { String($0.1) } }

    private func accepts(_ label: String) -> Bool { fits(label) == comparison.hasPrefix("=") }

    /// Whether the matcher's value or pattern matches this label value, ignoring negation. Nil for an invalid pattern.
    private func fits(_ label: String) -> Bool? {
        guard isPattern else { return label == value }
        do {
            return try RegularExpression("^(?:\(value))$").matches(label)
        } catch {
            return nil
        }
    }
}
