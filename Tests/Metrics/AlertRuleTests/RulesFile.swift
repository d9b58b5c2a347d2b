import TestSupport

/// A rules file, read by its layout: enough for ours, which is written by hand in one way.
struct RulesFile {
    struct Rule: Equatable {
        /// `alert` or `record`.
        var kind: String
        var name: String
        var expression = ""
        /// Everything else, line breaks included: `for`, `severity`, `summary`, …
        var fields: [String: String] = [:]
    }

    var rules: [Rule]

    var records: Set<String> { Set(rules.filter { $0.kind == "record" }.map(\.name)) }
    var alerts: [Rule] { rules.filter { $0.kind == "alert" } }

    static func ours() throws -> RulesFile { RulesFile(try Repository.text("rules/quorum.rules.yml")) }

    init(_ text: String) {
        var rules: [Rule] = []
        var block: (key: String, indent: Int)?
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let indent = line.prefix { $0 == " " }.count
            let content = line.dropFirst(indent)
            if let open = block {
                if content.isEmpty || indent > open.indent {
                    if open.key == "expr", !rules.isEmpty, !content.hasPrefix("#") {
                        rules[rules.count - 1].expression += content + "\n"
                    }
                    if open.key != "expr", !rules.isEmpty { rules[rules.count - 1].fields[open.key, default: ""] += content + "\n" }
                    continue
                }
                block = nil
            }
            if let match = content.firstMatch(of: #/^- (alert|record): (\S+)/#) {
                rules.append(Rule(kind: String(match.1), name: String(match.2)))
            } else if let match = content.firstMatch(of: #/^([a-z_]+): (.+)$/#), !rules.isEmpty {
                let (key, value) = (String(match.1), String(match.2))
                if ["|", "|-", ">-", ">"].contains(value) {
                    block = (key, indent)
                } else if key == "expr" {
                    rules[rules.count - 1].expression = value
                } else {
                    rules[rules.count - 1].fields[key] = value
                }
            }
        }
        self.rules = rules
    }

    /// A file with these rules, whose alerts have no labels and texts.
    static func withoutTexts(_ rules: [Rule]) -> String {
        var lines = ["groups:", "  - name: quorum", "    rules:"]
        for rule in rules {
            lines.append("      - \(rule.kind): \(rule.name)")
            lines.append("        expr: |")
            lines += rule.expression.split(separator: "\n").map { "          " + $0 }
            for key in ["for", "keep_firing_for"] { if let hold = rule.fields[key] { lines.append("        \(key): \(hold)") } }
        }
        return lines.joined(separator: "\n") + "\n"
    }
}
