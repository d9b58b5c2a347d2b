extension Timeline {
    /// A file for promtool in which timelines happen side by side, with what is expected of them.
    ///
    /// - Parameters:
    ///   - rules: the path of the rules.
    ///   - interval: the seconds between two scrapes of a target.
    ///   - checks: the checks of one timeline, as `promql_expr_test` and `alert_rule_test` have them.
    static func text(_ timelines: [Timeline], rules: String, every interval: Int, checks: [String]) throws -> String {
        var lines = [
            "rule_files: [\(rules)]", "evaluation_interval: \(evaluationSeconds(timelines))s", "tests:",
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

    /// Twice as slow as the rules ask for, which is harder for them and faster here. Long stories are told more coarsely.
    static func evaluationSeconds(_ timelines: [Timeline]) -> Int { timelines.contains { $0.minutes > 20 } ? 60 : 10 }

    private static let labels = "sum by (cluster, instance, job, member, subject)"

    /// What the alerts have to do, as queries and their answers.
    ///
    /// - Parameters:
    ///   - subject: the alert in question; nil for all but the one that always fires.
    ///   - standIn: an alert that is judged in its place.
    func expectations(every interval: Int, of subject: String? = nil, standIn: String? = nil) -> [String] {
        let clusters = Set(worlds.compactMap(\.cluster)).sorted().joined(separator: "|")
        // An alert that has lost its cluster is everybody's.
        let own = clusters.isEmpty ? "" : ",cluster=~\"\(clusters)|\""
        let name = (standIn ?? subject).map { "alertname=\"\($0)\"" } ?? "alertname!=\"QuorumWatchdog\""
        let all = "ALERTS{alertstate=\"firing\",\(name)\(own)}"
        let firing =
            subject.map { "label_replace(\(all), \"subject\", \"\($0)\", \"\", \"\")" }
            ?? "label_replace(\(all), \"subject\", \"$1\", \"alertname\", \"(.*)\")"
        // An alert starts where it fires and did not at the evaluation before.
        let step = "\(Timeline.evaluationSeconds([self]))s"
        let begins = "count_over_time((\(all) unless \(all) offset \(step))[\(minutes)m:\(step)])"
        let beginnings = firing.replacing(all, with: begins)
        var lines = expectation("\(Timeline.labels) (\(beginnings))", minutes * 60, starts.map { ($0.key, $0.value) }, subject)
        // Alertmanager waits five more seconds. Slower scrapes cost twice the difference, as the rule file says.
        let deadlines = notifications.map { ($0.event + 80 + 2 * max(interval - 30, 0), $0.alerts) }
        for (seconds, alerts) in moments + deadlines {
            lines += expectation("\(Timeline.labels) (\(firing))", seconds, alerts.map { ($0, 1) }, subject)
        }
        return lines
    }

    private func expectation(_ query: String, _ seconds: Int, _ samples: [(alert: Alert, value: Int)], _ subject: String?) -> [String] {
        var lines = ["      - expr: '\(query)'", "        eval_time: \(seconds)s"]
        let wanted = samples.filter { subject == nil || $0.alert.name == subject }
        lines.append(wanted.isEmpty ? "        exp_samples: []" : "        exp_samples:")
        for (labels, value) in wanted.map({ ($0.alert.labels, $0.value) }).sorted(by: { $0.0 < $1.0 }) {
            lines.append("          - labels: '\(labels)'")
            lines.append("            value: \(value)")
        }
        return lines
    }
}
