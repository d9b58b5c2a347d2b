import Alerting
import ClusterHealth
import RaftCore
import RegularExpressions
import StatusDocuments

/// A silence's matchers, ready to be applied.
///
/// Source: Alertmanager, pkg/labels/matcher.go. A pattern has to match the whole value, and a missing label is empty.
struct SilenceFilter {
    private let tests: [Test]
    private let start: WallTime

    private struct Test {
        let matcher: Silence.Matcher
        /// Thousands of names would be too large a pattern for RE2.
        let literals: Set<String>?
        let pattern: RegularExpression?

        func accepts(_ value: String) -> Bool { (literals?.contains(value) ?? pattern?.matches(value)) == matcher.isEqual }
    }

    init(_ silence: Silence) {
        start = WallTime(milliseconds: silence.start.milliseconds)
        tests = silence.matchers.map { matcher in
            if let literals = matcher.literals { return Test(matcher: matcher, literals: Set(literals), pattern: nil) }
            do {
                return Test(matcher: matcher, literals: nil, pattern: try RegularExpression("^(?:\(matcher.value))$"))
            } catch {
                // Nobody is told that an alert is silenced unless that is known.
                return Test(matcher: matcher, literals: nil, pattern: nil)
            }
        }
    }

    func matches(_ labels: [Target.Label]) -> Bool { tests.allSatisfy { $0.accepts(labels[$0.matcher.name]) } }

    /// The alerts that it covers, as far as the view tells.
    func covered(among alerts: AlertsByName) -> [ExpectedAlert] {
        guard !tests.isEmpty else { return [] }
        // Most silences of a shared Alertmanager are about other programs' alerts.
        return alerts.groups.filter { name, _ in tests.allSatisfy { $0.matcher.name != "alertname" || $0.accepts(name) } }
            .flatMap { $0.value.filter(covers) }
    }

    /// Alertmanager's button "Silence" copies all labels of an alert, also those that the view does not tell: those that it started with,
    /// and what Prometheus has added. They count as met once the other matchers single out the alert.
    private func covers(_ alert: ExpectedAlert) -> Bool {
        tests.allSatisfy { test in
            let (name, value): (String, String) = (test.matcher.name, alert.labels[test.matcher.name])
            if test.accepts(value) { return true }
            guard test.matcher.isEqual else { return false }
            if name == "since" || name == "incident" {
                // In a mass failure, `since` is the start of the incident. But a later outage can join the same incident.
                let isKept: Bool = test.accepts(alert.labels["incident"]) || test.literals?.contains(where: alert.mayHaveKept) == true
                return isKept && alert.began(by: start)
            }
            guard requires("member"), alert.isOutage ? requires("since") || requires("incident") : requires("alertname") else {
                return false
            }
            return AlertSender.reservedLabels.contains(name) ? alert.isOutage && ["reason", "address"].contains(name) : value.isEmpty
        }
    }

    private func requires(_ name: String) -> Bool { tests.contains { $0.matcher.name == name && $0.matcher.isEqual && $0.literals != nil } }
}

/// Grouped once, so that each silence looks only at the names that it matches.
struct AlertsByName {
    let groups: [String: [ExpectedAlert]]

    init(_ alerts: [ExpectedAlert]) { groups = Dictionary(grouping: alerts, by: \.name) }
}

extension [Target.Label] {
    /// A label's value; empty when it is missing.
    subscript(name: String) -> String { first { $0.name == name }?.value ?? "" }
}
