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
    func covered(among alerts: [ExpectedAlert]) -> [ExpectedAlert] {
        guard !tests.isEmpty else { return [] }
        // Most silences of a shared Alertmanager are about other programs' alerts.
        let names: [String] = Set(alerts.lazy.map(\.name)).filter { name in
            tests.allSatisfy { $0.matcher.name != "alertname" || $0.accepts(name) }
        }
        return names.isEmpty ? [] : alerts.filter { names.contains($0.name) && covers($0) }
    }

    /// Alertmanager's button "Silence" copies all labels of an alert, also those that the view does not tell: the `reason` that it started
    /// with, and what Prometheus has added. They count as met once the other matchers single out the alert.
    private func covers(_ alert: ExpectedAlert) -> Bool {
        let isSingledOut: Bool = requires("member") && (alert.isWarning ? requires("alertname") : requires("since") || requires("incident"))
        return tests.allSatisfy { test in
            let (name, value): (String, String) = (test.matcher.name, alert.labels[test.matcher.name])
            if test.accepts(value) { return true }
            // In a mass failure, `since` is the start of the incident. But a later outage can join the same incident.
            if name == "since" { return test.matcher.isEqual && test.accepts(alert.labels["incident"]) && alert.began(by: start) }
            guard isSingledOut, test.matcher.isEqual else { return false }
            return AlertSender.reservedLabels.contains(name) ? name == "reason" && !alert.isWarning : value.isEmpty
        }
    }

    private func requires(_ name: String) -> Bool { tests.contains { $0.matcher.name == name && $0.matcher.isEqual && $0.literals != nil } }
}

extension [Target.Label] {
    /// A label's value; empty when it is missing.
    subscript(name: String) -> String { first { $0.name == name }?.value ?? "" }
}
