public import ClusterHealth
import Findings
import RaftCore

/// The alerts that a view gives cause for: what `AlertRules` makes of it when it waits for nothing. So every node can tell what a silence
/// covers, without the cost of listing alerts.
///
/// One of these may not fire yet, and a firing one keeps the `reason` and the `address` that it started with.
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
            let isOwn: Bool = sender.sendsWarnings && alert.finding?.row.isPosted(in: view) ?? view.supportsWarningAlerts
            return isOwn || alert.isCritical || alert.name?.isOutage == true ? alert : sender.fromRules(alert.subject.name, like: alert)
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

    func alert(about subject: Alert.Subject) -> Alert? { all.position(of: subject, by: \.subject).map { all[$0] } }

    /// Whether the alert that fires about this outage may have such a `since` or `incident`.
    func mayHaveKept(_ time: String, as label: String, _ alert: Alert) -> Bool {
        guard let course = annotator.course(of: alert) else { return time == alert.labels["incident"] }
        let (start, rowStart): (String, String) = (course.start, course.rowStart.alertLabel)
        if time == rowStart || label == "incident" && course.mayHaveJoined(time) { return true }
        return (time == alert.labels["incident"] || start < rowStart && time < rowStart) && course.hasNotRecovered(since: time)
    }

    /// Whether it is about an outage that had begun by then.
    func began(_ alert: Alert, by time: WallTime) -> Bool {
        (annotator.course(of: alert)?.start ?? alert.start).map { $0 <= time.alertLabel } ?? false
    }
}

extension AlertSender {
    /// Prometheus does not know the cluster's ID.
    fileprivate func fromRules(_ name: String, like alert: Alert) -> Alert {
        let kept: [Target.Label] = alert.labels.filter { !["alertname", "sender", ownOrRules.name].contains($0.name) }
        return Alert(labels: kept + [Target.Label(name: "alertname", value: name)], annotations: [])
    }
}
