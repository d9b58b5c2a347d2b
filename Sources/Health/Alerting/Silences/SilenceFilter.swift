import ClusterHealth
import StatusDocuments

/// Tells which of a view's alerts a silence covers.
struct SilenceFilter {
    private let tests: [LabelFilter.Test]
    private let start: WallTime

    init(_ silence: Silence, compile: LabelFilter.Compiler) {
        tests = LabelFilter(silence.matchers, compile: compile).tests
        start = WallTime(milliseconds: silence.start.milliseconds)
    }

    /// The alerts that the silence covers, as far as the view can tell.
    func covered(among due: DueAlerts) -> [Alert] {
        guard !tests.isEmpty else { return [] }
        // Filter by alert name first, because most silences in a shared Alertmanager are about other programs' alerts.
        return due.groups.filter { group in
            tests.allSatisfy { $0.matcher.name != "alertname" || $0.accepts(group.first?.subject.name ?? "") }
        }.flatMap { $0.filter { covers($0, due) } }
    }

    /// Whether the silence covers `alert`.
    ///
    /// Alertmanager's "Silence" button makes a matcher of every label of an alert. The view does not know some of those labels: those that
    /// Prometheus added, and those such as `reason` that keep their value from when the alert began. A matcher on an unknown label counts
    /// as met, provided that the other matchers identify the alert.
    private func covers(_ alert: Alert, _ due: DueAlerts) -> Bool {
        let isOutage: Bool = alert.name?.isOutage ?? false
        var times: [LabelFilter.Test] = []
        for test in tests {
            let name: String = test.matcher.name
            let value: String = alert.labels[test.matcher.name]
            if test.accepts(value) { continue }
            guard test.matcher.isEqual else { return false }
            if name == "since" || name == "incident" {
                times.append(test)
                continue
            }
            guard requires("member"), isOutage ? requires("since") || requires("incident") : requires("alertname"),
                AlertSender.reservedLabels.contains(name) ? isOutage && ["reason", "address"].contains(name) : value.isEmpty
            else { return false }
        }
        // Check the matchers on `since` and `incident` last, because they need the history. The outage must also have begun before the
        // silence. Otherwise a later outage that joins the same incident would count as covered.
        return times.allSatisfy { test in
            test.literals?.contains { due.mayHaveKept($0, as: test.matcher.name, alert) } == true && due.began(alert, by: start)
        }
    }

    private func requires(_ name: String) -> Bool { tests.contains { $0.matcher.name == name && $0.matcher.isEqual && $0.literals != nil } }
}
