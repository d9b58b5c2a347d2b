public import ClusterHealth
import Findings
import RaftCore
import StatusDocuments

/// All alerts that a view could lead to, as `AlertRules` makes them when it skips every wait. With these, any node can tell what a silence
/// covers without listing Alertmanager's alerts.
///
/// Some of these alerts may not be firing yet.
public struct DueAlerts: Sendable {
    let sender: AlertSender
    /// The alerts, sorted. If the Prometheus rules send an alert, the real one may have more labels than it has here.
    private let all: [Alert]
    /// The same alerts grouped by name, so that each silence examines only the names that it matches.
    let groups: [ArraySlice<Alert>]
    private var annotator: AlertAnnotator = AlertAnnotator()

    /// - Parameters:
    ///   - listed: the alerts that cannot be derived from a view, from `Delivery.listed`.
    ///   - targets: the names of the targets whose `QuorumServerDown` the caller needs, or nil for all. Thousands of those take long to make.
    /// - Complexity: O(targets × log targets)
    public init(_ reading: ViewReading, sender: AlertSender, listed: [Alert] = [], targets: [String]? = nil) {
        var immediate: AlertSender = sender
        immediate.isImmediate = true
        var rules: AlertRules = AlertRules(immediate)
        rules.onlyTargets = targets?.sorted()
        rules.evaluate(reading)
        let ofView: [Alert] = rules.firing.map { alert in
            guard alert.name == nil, let posting = alert.warning?.posting ?? alert.finding.flatMap(DueAlert.init)?.posting else {
                return alert
            }
            return posting.applies(in: reading.view, sendsWarnings: sender.sendsWarnings)
                ? alert : sender.fromRules(alert.subject.name, like: alert)
        }
        self.init(ofView + listed, sender: sender)
        annotator = rules.annotator
    }

    init(_ alerts: [Alert], sender: AlertSender) {
        let sorted: [Alert] = LeaderAlerts.distinct(alerts)
        let starts: [Int] = sorted.indices.filter { $0 == 0 || sorted[$0 - 1].subject.name != sorted[$0].subject.name }
        self.sender = sender
        all = sorted
        groups = zip(starts, starts.dropFirst() + [sorted.count]).map { sorted[$0..<$1] }
    }

    public func alerts(in scope: SilenceScope) -> [Alert] { all.filter { scope.includes($0.subject) } }

    /// The alert about `subject`. The alert of a renamed target keeps the former name, but is also found by the current name, which the
    /// Prometheus rules use.
    func alert(about subject: Alert.Subject) -> Alert? {
        if let position = all.position(of: subject, by: \.subject) { return all[position] }
        guard let page = annotator.position(named: subject.member).flatMap(annotator.outages.details)?.page else { return nil }
        return all.position(of: Alert.Subject(name: subject.name, member: page.subject.name), by: \.subject).map { all[$0] }
    }

    /// The present name of the target or member that an alert is about.
    public func presentName(of member: String) -> String {
        annotator.renamedPosition(of: member).map { annotator.reading[$0].name } ?? member
    }

    /// Whether `time` is a possible value of the label `since` or `incident` for the outage that `alert` is about. The Prometheus rules and
    /// an old store may give the same outage other times than `alert` has.
    func mayHaveKept(_ time: String, as label: String, _ alert: Alert) -> Bool {
        guard let outage = annotator.presentOutage(of: alert) else { return time == alert.labels["incident"] }
        if time == outage.since.alertLabel || time == outage.verdictWall.alertLabel { return true }
        if outage.isAssumed, label == "incident", time < outage.since.alertLabel { return true }
        return (time == alert.labels["incident"] || outage.isAssumed) && annotator.hasNotRecovered(alert, since: time)
    }

    /// Whether `alert` is about an outage that had begun by `time`.
    func began(_ alert: Alert, by time: WallTime) -> Bool {
        alert.start.map { $0 <= time.alertLabel } ?? false
    }
}

extension AlertSender {
    /// The alert as the Prometheus rules would send it. It has no label `sender`. Nor does it have the cluster's ID, because Prometheus
    /// does not know that ID.
    fileprivate func fromRules(_ name: String, like alert: Alert) -> Alert {
        let kept: [Target.Label] = alert.labels.filter { !["alertname", "sender", ownOrRules.name].contains($0.name) }
        return Alert(labels: kept + [Target.Label(name: "alertname", value: name)], annotations: [])
    }
}
