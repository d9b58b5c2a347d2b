import ClusterHealth
import StatusDocuments

/// One of an Alertmanager's `inhibit_rules`.
///
/// Source: Alertmanager, inhibit/inhibit.go.
public struct InhibitRule: Equatable, Sendable {
    private let source: LabelFilter
    private let target: LabelFilter
    private let equal: [String]

    public init(source: LabelFilter, target: LabelFilter, equal: [String]) {
        self.source = source
        self.target = target
        self.equal = equal
    }

    /// Whether this rule lets a page about an unrelated target mute the alert about an outage of one of `targets`. That can happen when
    /// both alerts lack the labels named in `equal`, because Alertmanager treats missing labels as equal.
    ///
    /// A rule does not count if it relates two targets on purpose. Such a rule requires a label from the target list, or compares one of
    /// `Routing.outageLabels`.
    func mutesUnrelated(_ targets: [Target], _ sender: AlertSender) -> Bool {
        let page: [Target.Label] = sender.alert(.serverDown, ["member": "another", "severity": "critical"]).labels
        guard source.matches(page), !equal.contains(where: Routing.outageLabels.contains) else { return false }
        let isPageTarget: Bool = target.matches(page)
        func mutes(_ name: String, severity: String, of listed: Target) -> Bool {
            let own: [Target.Label] = [Target.Label](["member": listed.name, "severity": severity])
            let labels: [Target.Label] = sender.alert(named: name, runbook: nil, own, listed: listed.labels, texts: KeyValuePairs()).labels
            // As in Alertmanager, two alerts that each match both the source and the target do not mute each other.
            return target.matches(labels) && equal.allSatisfy { labels[$0] == page[$0] } && !(isPageTarget && source.matches(labels))
        }
        let comparesNames: Bool = equal.contains("alertname")
        return targets.contains { listed in
            let severity: String = listed.labels["severity"]
            let isLower: Bool = !severity.isEmpty && severity != "critical"
            if isLower, mutes(Alert.Name.serverDown.rawValue, severity: severity, of: listed) { return true }
            return !comparesNames && listed.parentName != nil && mutes(WarningRow.waiting.alert, severity: "warning", of: listed)
        }
    }
}
