import StatusDocuments
import TestSupport
import Testing

/// Holds the rules, the status page and the dashboards to `CauseRow` and `WarningRow`.
struct WordsTests {
    /// The pairs of a table in Python or JavaScript.
    private func table(_ name: String, in path: String) throws -> [String: String] {
        let text: String = try Repository.text(path)
        let start: Range<String.Index> = try #require(text.firstRange(of: "\(name) = {"), "\(path) lacks \(name)")
        let pairs = text[start.upperBound...].prefix { $0 != "}" }.matches(of: #/(?:"([^"]+)"|(\w+)): "([^"]+)"/#)
        return Dictionary(uniqueKeysWithValues: pairs.map { (String($0.1 ?? $0.2 ?? ""), String($0.3)) })
    }

    /// Without those that are the label itself.
    private func phrases(_ rows: [CauseRow]) -> [String: String] {
        Dictionary(uniqueKeysWithValues: rows.filter { $0.phrase != $0.reason }.map { ($0.reason, $0.phrase) })
    }

    private func rule(_ name: String) throws -> RulesFile.Rule { try #require(try RulesFile.ours().rules.first { $0.name == name }) }

    @Test func theStatusPageHasThePhrasesOfTheCauses() throws {
        let members: [String: String] = try table("reasons", in: "Sources/Web/StatusPage/Resources/details.js")
        #expect(members == phrases(CauseRow.ofMembers))
        let own: [String: String] = try table("targetReasons", in: "Sources/Web/StatusPage/Resources/targets.js")
        #expect(members.filter { $0.key != "stopped" }.merging(own) { $1 } == phrases(CauseRow.ofTargets))
    }

    @Test func theDashboardsHaveThePhrasesOfCausesAndWarnings() throws {
        #expect(try table("MEMBER_REASONS", in: "grafana/source/words.py") == phrases(CauseRow.ofMembers))
        #expect(try table("TARGET_REASONS", in: "grafana/source/words.py") == phrases(CauseRow.ofTargets))
        let voted: [(String, String)] = WarningRow.all.filter { $0.relief != nil }.map { ($0.kind, $0.phrase) }
        #expect(try table("WARNINGS", in: "grafana/source/words.py") == Dictionary(uniqueKeysWithValues: voted))
    }

    @Test func theFullRulesHaveTheClausesAndTheAdviceOfTheCauses() throws {
        let down: RulesFile.Rule = try rule("QuorumServerDown")
        for row in CauseRow.ofTargets {
            let branch: String = "eq $labels.reason \"\(row.reason)\" }}"
            #expect(down.fields["summary"]?.contains(branch + row.clause + "\n") == true, "\(row.reason)")
            let advised: String = branch + row.clause + ".\n" + (row.advice ?? "")
            #expect(down.fields["description"]?.contains(advised) == (row.advice != nil), "\(row.reason)")
        }
        let members = try rule("member:quorum_member_down:reason").expression.matches(of: #/reason="(\w+)"[^}]*\},\s*"words", "([^"]+)"/#)
        #expect(members.map { "\($0.1): \($0.2)" }.sorted() == CauseRow.ofMembers.map { "\($0.reason): \($0.clause)" }.sorted())
    }

    @Test(arguments: WarningRow.all.map(\.kind)) func bothRuleFilesHaveEachWarningInItsWords(kind: String) throws {
        let row: WarningRow = try #require(WarningRow.of(kind: kind))
        #expect(try Repository.text("rules/essential.yml").contains("- alert: \(row.alert)\n"))
        let fields: [String: String] = try rule(row.alert).fields
        let summary: String = try #require(fields["summary"])
        let parts: [Substring] = row.summary(of: "\0").split(separator: "\0").map { $0.trimmingPrefix(" ").prefix { $0 != "," } }
        #expect(summary.contains("quorum_summary") || parts.allSatisfy { summary.contains($0) }, "\(summary)")
        #expect(fields["description"]?.contains(row.advice) == true)
    }
}
