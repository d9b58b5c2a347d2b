public import ClusterHealth
import Findings
import RaftCore
import StatusDocuments

/// The alerts that a view gives cause for: what `AlertRules` makes of it when it waits for nothing. So every node can tell what a silence
/// covers, without the cost of listing alerts.
///
/// One of these may not fire yet.
public struct DueAlerts: Sendable {
    let sender: AlertSender
    /// Sorted. Prometheus may add labels to those that the rules send.
    private let all: [Alert]
    /// The same by name, so that each silence looks only at the names that it matches.
    let groups: [ArraySlice<Alert>]
    private var annotator: AlertAnnotator = AlertAnnotator()

    /// - Parameter listed: `Delivery.listed`.
    /// - Complexity: O(targets × log targets)
    public init(_ view: ClusterHealthView, sender: AlertSender, listed: [Alert] = []) {
        var immediate: AlertSender = sender
        immediate.isImmediate = true
        var rules: AlertRules = AlertRules(immediate)
        rules.evaluate(view, titles: view.roster.targets.map(\.name))
        let ofView: [Alert] = rules.firing.map { alert in
            guard alert.name == nil, let posting = alert.warning?.posting ?? alert.finding.flatMap(DueAlert.init)?.posting else {
                return alert
            }
            return posting.applies(in: view, sendsWarnings: sender.sendsWarnings)
                ? alert : sender.fromRules(alert.subject.name, like: alert)
        }
        self.init(ofView + listed, sender: sender)
        annotator = rules.annotator
    }

    init(_ alerts: [Alert], sender: AlertSender) {
        let sorted: [Alert] = LeaderAlerts.distinct(alerts)
        let starts: [Int] = sorted.indices.filter { $0 == 0 || sorted[$0 - 1].subject.name != sorted[$0].subject.name }
        (self.sender, all) = (sender, sorted)
        groups = zip(starts, starts.dropFirst() + [sorted.count]).map { sorted[$0..<$1] }
    }

    public func alerts(in scope: SilenceScope) -> [Alert] { all.filter { scope.includes($0.subject) } }

    /// The subject may have the present name of a renamed target, as the alerts of the rules do.
    func alert(about subject: Alert.Subject) -> Alert? {
        if let position = all.position(of: subject, by: \.subject) { return all[position] }
        guard let page = annotator.position(named: subject.member).flatMap(annotator.outages.details)?.page else { return nil }
        return all.position(of: Alert.Subject(name: subject.name, member: page.subject.name), by: \.subject).map { all[$0] }
    }

    /// The present name of the target or member that an alert is about.
    public func presentName(of member: String) -> String {
        annotator.renamedPosition(of: member).map { annotator.view.roster.targets[$0].name } ?? member
    }

    /// Whether an alert of the rules, or of an earlier version, may have such a `since` or `incident` for this outage.
    func mayHaveKept(_ time: String, as label: String, _ alert: Alert) -> Bool {
        guard let outage = annotator.presentOutage(of: alert) else { return time == alert.labels["incident"] }
        if time == outage.since.alertLabel || time == outage.verdictWall.alertLabel { return true }
        if outage.isAssumed, label == "incident", time < outage.since.alertLabel { return true }
        return (time == alert.labels["incident"] || outage.isAssumed) && annotator.hasNotRecovered(alert, since: time)
    }

    /// Whether it is about an outage that had begun by then.
    func began(_ alert: Alert, by time: WallTime) -> Bool {
        alert.start.map { $0 <= time.alertLabel } ?? false
    }
}

extension AlertSender {
    /// Prometheus does not know the cluster's ID.
    fileprivate func fromRules(_ name: String, like alert: Alert) -> Alert {
        let kept: [Target.Label] = alert.labels.filter { !["alertname", "sender", ownOrRules.name].contains($0.name) }
        return Alert(labels: kept + [Target.Label(name: "alertname", value: name)], annotations: [])
    }
}
