import ClusterHealth
import StatusDocuments

/// Tells which of a view's alerts a silence covers.
struct SilenceFilter {
    private let tests: [LabelFilter.Test]
    private let start: WallTime

    init(_ silence: Silence, compile: LabelFilter.Compiler) {
        (tests, start) = (LabelFilter(silence.matchers, compile: compile).tests, WallTime(milliseconds: silence.start.milliseconds))
    }

    /// As far as the view tells.
    func covered(among due: DueAlerts) -> [Alert] {
        guard !tests.isEmpty else { return [] }
        // Most silences of a shared Alertmanager are about other programs' alerts.
        return due.groups.filter { group in
            tests.allSatisfy { $0.matcher.name != "alertname" || $0.accepts(group.first?.subject.name ?? "") }
        }.flatMap { $0.filter { covers($0, due) } }
    }

    /// Alertmanager's button "Silence" copies all labels of an alert, also those that the view does not tell: those that it started with,
    /// and what Prometheus has added. They count as met once the other matchers single out the alert.
    private func covers(_ alert: Alert, _ due: DueAlerts) -> Bool {
        let isOutage: Bool = alert.name?.isOutage ?? false
        var times: [LabelFilter.Test] = []
        for test in tests {
            let (name, value): (String, String) = (test.matcher.name, alert.labels[test.matcher.name])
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
        // Last, because they need the history. A later outage can join the incident of a silence.
        return times.allSatisfy { test in
            test.literals?.contains { due.mayHaveKept($0, as: test.matcher.name, alert) } == true && due.began(alert, by: start)
        }
    }

    private func requires(_ name: String) -> Bool { tests.contains { $0.matcher.name == name && $0.matcher.isEqual && $0.literals != nil } }
}
