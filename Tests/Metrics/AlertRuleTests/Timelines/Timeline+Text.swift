import Findings
import Foundation
import TestSupport
import Testing

extension Timeline {
    /// Lets promtool run timelines side by side.
    ///
    /// - Parameters:
    ///   - rules: the text of the rules; nil for the bundled ones.
    ///   - interval: the seconds between two scrapes of a target.
    ///   - checks: as `promql_expr_test` and `alert_rule_test` have them.
    static func expectSuccess(_ timelines: [Timeline], rules: String? = nil, every interval: Int = 30, checks: [String]) throws {
        try withTemporaryFolder { folder in
            let rules: String = try rules ?? Repository.text("rules/quorum.rules.yml")
            try rules.write(to: folder.appending(path: "rules.yml"), atomically: true, encoding: .utf8)
            try text(timelines, every: interval, checks: checks)
                .write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result: Promtool.Result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }

    private static func text(_ timelines: [Timeline], every interval: Int, checks: [String]) throws -> String {
        var lines = [
            "rule_files: [rules.yml]", "evaluation_interval: \(evaluationSeconds(timelines))s", "tests:",
            "  - name: scraped every \(interval) s", "    interval: \(grid)s", "    input_series:",
            // No rule reads it. The list may not be empty.
            "      - series: 'unrelated'", "        values: '1'",
        ]
        for timeline in timelines {
            for (name, marks) in try timeline.series(every: interval) {
                lines.append("      - series: '\(name)'")
                lines.append("        values: '\(notation(marks))'")
            }
        }
        return (lines + checks).joined(separator: "\n") + "\n"
    }

    /// promtool evaluates all groups at one interval. Long stories are told more coarsely.
    static func evaluationSeconds(_ timelines: [Timeline]) -> Int { timelines.contains { $0.minutes > 20 } ? 60 : 10 }

    /// By how many seconds an alert of the rules may outlast its cause.
    private static let lateResolve: Int = 120

    /// What the alerts have to do, as queries and their results. `findings.story` has the findings, which a timeline's leader does not
    /// export.
    func expectations(every interval: Int) -> [String] {
        let clusters = Set(worlds.compactMap(\.cluster)).sorted().joined(separator: "|")
        // An alert that has lost its cluster is everybody's.
        let own = clusters.isEmpty ? "" : ",cluster=~\"\(clusters)|\""
        let all = "ALERTS{alertstate=\"firing\",alertname!=\"QuorumWatchdog\"\(own)}"
        // An alert starts where it fires and did not at the evaluation before.
        let step = "\(Timeline.evaluationSeconds([self]))s"
        let begins = "count_over_time((\(all) unless \(all) offset \(step))[\(minutes)m:\(step)])"
        var lines = Self.expectation(begins, at: minutes * 60, starts.map { ($0.key, $0.value) })
        // Alertmanager waits five more seconds. Slower scrapes cost twice the difference. Only `up` shows that all nodes are gone, so that
        // alert waits for a further scrape.
        let deadlines = notifications.map { event, alerts in
            (event + (alerts.contains { $0.name == "QuorumAllTargetsGone" } ? 110 : 80) + 2 * max(interval - 30, 0), alerts)
        }
        for (seconds, alerts) in moments + deadlines {
            let expected: String = alerts.map { "ALERTS" + $0.matchers }.joined(separator: " or ")
            if !alerts.isEmpty { lines += Self.expectation("\(all) and (\(expected))", at: seconds, alerts.map { ($0, 1) }) }
            // Any other alert that fires now must be about to resolve.
            let late: Int = min(Self.lateResolve, minutes * 60 - seconds)
            let lasting: String = late > 0 ? "\(all) and \(all) offset \(late)s" : all
            let others: String = alerts.map { " unless last_over_time(ALERTS\($0.matchers)[5m])" }.joined()
            lines += Self.expectation(lasting + others, at: seconds + late, [])
        }
        return lines
    }

    private static func expectation(_ query: String, at seconds: Int, _ samples: [(alert: Alert, value: Int)]) -> [String] {
        let wanted: [String] = samples.filter { sample in !FindingKind.ownAlerts.contains { $0.name == sample.alert.name } }
            .map { "{labels: '\($0.alert.matchers)', value: \($0.value)}" }
        let sum: String = "sum by (alertname, cluster, instance, job, member) (\(query))"
        return ["      - {expr: '\(sum)', eval_time: \(seconds)s, exp_samples: [\(wanted.sorted().joined(separator: ", "))]}"]
    }
}
