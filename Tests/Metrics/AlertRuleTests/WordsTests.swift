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

    @Test func theRulesHaveEachWarning() throws {
        #expect(Set(WarningRow.all.map(\.alert)).isSubset(of: try RulesFile.ours().alerts.map(\.name)))
    }
}
