import ClusterHealth
import Findings
import RaftCore

/// The part of `AlertRules` about findings. It reads only the view, so no node's error text reaches an alert.
struct FindingRules: Sendable {
    private let sender: AlertSender
    private var tracker: FindingTracker

    init(_ sender: AlertSender) {
        self.sender = sender
        tracker = FindingTracker(hold: sender.hold)
    }

    /// - Parameter former: the alerts that were firing before this evaluation.
    mutating func evaluate(_ view: ClusterHealthView, at time: ClusterTime, former: [Alert]) -> [Alert] {
        guard sender.sendsWarnings || sender.isImmediate else { return [] }
        let held: [(finding: Finding, alert: Alert)] = former.compactMap { alert in alert.finding.map { ($0, alert) } }
        for one in held { tracker.adopt(one.finding, atMilliseconds: time.milliseconds) }
        tracker.update(view, atMilliseconds: time.milliseconds)
        let present: [Finding] = tracker.present
        if sender.isImmediate { return present.compactMap(sender.alert) }
        return tracker.due.filter { $0.row.isPosted(in: view) }.compactMap { finding in
            let former: Alert? = held.first { $0.finding.key == finding.key }?.alert
            return present.contains(finding) ? sender.alert(about: finding) : former
        }
    }
}

extension AlertSender {
    /// The alert about a finding. Nil for a finding that is only shown and never alerts.
    fileprivate func alert(about finding: Finding) -> Alert? {
        guard let due = DueAlert(finding), let name = finding.row.alert else { return nil }
        let own: [Target.Label] =
            name == due.name
            ? due.own + [Target.Label](["member": due.member]) : [Target.Label(name: Alert.subjectLabel(of: name), value: finding.subject)]
        return alert(
            named: name, runbook: finding.kind.runbook, own + [Target.Label](["severity": due.severity]),
            texts: [
                "title": finding.member, "summary": "Cluster \(title): \(due.summary)".plain, "description": finding.detail.plain,
                "page_url": url + "/",
            ])
    }
}

extension Alert {
    /// The finding that this alert is about, with only its kind and subject. Nil if this version does not know the kind.
    var finding: Finding? {
        guard name != .serverDown else { return nil }
        if subject.name == FindingRow.sharedAlert {
            return FindingKind(rawValue: labels["kind"]).map { Finding($0, of: labels["subject"]) }
        }
        return FindingKind.ownAlerts.first { $0.name == subject.name }.map { Finding($0.kind, of: subject.member) }
    }
}
