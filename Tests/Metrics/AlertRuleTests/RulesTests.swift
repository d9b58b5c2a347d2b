import Alerting
import Foundation
import TestSupport
import Testing

struct RulesTests {
    @Test(.needs("promtool")) func promtoolAcceptsTheConfigurationAndItsRules() throws {
        let configuration = try Promtool.run(["check", "config", "prometheus.yml"])
        #expect(configuration.succeeded, "\(configuration.output)")
        let rules = try Promtool.run(["check", "rules", "rules/quorum.rules.yml"])
        #expect(rules.succeeded, "\(rules.output)")
    }

    /// Prometheus starts in silence without a rule file that it names.
    @Test func theOtherNameOfTheFileIsALink() throws {
        let path: String = Repository.url("rules/essential.yml").path
        #expect(try FileManager.default.destinationOfSymbolicLink(atPath: path) == "quorum.rules.yml")
    }

    @Test func theFileIsShortEnoughToRead() throws {
        #expect(try Repository.text("rules/quorum.rules.yml").count { $0 == "\n" } <= 620)
    }

    @Test func everyRunbookHasAnAlert() throws {
        let headings = try Repository.text("docs/runbooks.md").matches(of: #/\n## (Quorum[A-Za-z]+)\n/#).map { String($0.1) }
        let alerts = try RulesFile.ours().alerts.map(\.name) + Alert.Name.allCases.filter { $0 != .test }.map(\.rawValue)
        #expect(headings.sorted() == Set(alerts).sorted())
    }

    @Test func everyDescriptionBeginsWithItsSummary() throws {
        func words(_ text: String) -> String { text.filter { !$0.isWhitespace && $0 != "\"" } }
        for alert in try RulesFile.ours().alerts {
            guard let summary = alert.fields["summary"] else { continue }
            #expect(words(alert.fields["description"] ?? "").hasPrefix(words(summary) + "."), "\(alert.name)")
        }
    }

    @Test func everyNameInTheRulesExists() throws {
        let catalog = CatalogNames.ours
        let file = try RulesFile.ours()
        #expect(file.rules.allSatisfy { !$0.expression.isEmpty })
        for rule in file.rules {
            let mistakes = Query(text: rule.expression).mistakes(catalog, records: file.records)
            #expect(mistakes.isEmpty, "\(rule.name): \(mistakes)")
        }
    }

    /// The texts of the alerts ask Prometheus, too.
    @Test(.needs("promtool")) func everyQueryInTheTextsIsUnderstood() throws {
        let catalog = CatalogNames.ours
        let file = try RulesFile.ours()
        var queries: [String] = []
        for alert in file.alerts {
            let texts = ["summary", "description", "runbook_url", "page_url"].compactMap { alert.fields[$0] }.joined(separator: "\n")
            for match in texts.matches(of: #/(?:printf|query) "([a-z][^"]+)"/#) {
                queries.append(String(match.1).replacing("%q", with: "\"x\""))
            }
        }
        #expect(queries.count > 5)
        for query in Set(queries) {
            let mistakes = Query(text: query).mistakes(catalog, records: file.records)
            #expect(mistakes.isEmpty, "\(query): \(mistakes)")
        }
        let mistake = try Promtool.mistake(in: Set(queries).sorted())
        #expect(mistake == nil, "\(mistake ?? "")")
    }

    @Test func wrongNamesAreFound() {
        let catalog = CatalogNames(entries: [
            .init(name: "quorum_a", isHistogram: false, labels: ["member"]), .init(name: "quorum_b_seconds", isHistogram: true, labels: []),
        ])
        func mistakes(_ text: String) -> [String] { Query(text: text).mistakes(catalog, records: ["job:quorum_a:sum"]) }
        #expect(mistakes("sum(quorum_a{member=\"quorum_z\",job=\"b\"}) + job:quorum_a:sum + rate(quorum_b_seconds_bucket[5m])").isEmpty)
        #expect(mistakes("quorum_z") == ["no metric is called quorum_z"])
        #expect(mistakes("quorum_b_seconds") == ["no metric is called quorum_b_seconds"])
        #expect(mistakes("job:quorum_z:sum") == ["no rule records job:quorum_z:sum"])
        #expect(mistakes("quorum_a{peer=\"b\"}") == ["quorum_a has no label peer"])
    }

    @Test func theAlertmanagerExampleNamesOnlyAlertsThatExist() throws {
        let text = try Repository.text("rules/alertmanager.example.yml")
        let named = text.matches(of: #/Quorum[A-Za-z]+/#).map { String($0.0) }
        #expect(!named.isEmpty)
        let alerts = try RulesFile.ours().alerts.map(\.name) + Alert.Name.allCases.map(\.rawValue)
        for name in named { #expect(alerts.contains(name), "\(name)") }
    }
}
