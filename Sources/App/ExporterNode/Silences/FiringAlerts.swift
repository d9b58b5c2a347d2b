import Alerting
import ClusterHealth

/// The alerts in Alertmanager that belong to this cluster, whether it has sent them or Prometheus has.
struct FiringAlerts {
    private let alerts: [Alert]

    /// Several clusters can share an Alertmanager, and the rules do not know a cluster's ID. So their alert counts unless a label
    /// contradicts: `cluster` or `job` those of `--alert.label`, or an outage the view.
    init(_ found: [Alert], sender: AlertSender, expected: [ExpectedAlert]) {
        let cluster: Target.Label = sender.ownOrRules
        let outages: [String: ExpectedAlert] = Dictionary(expected.filter(\.isOutage).map { ($0.member, $0) }) { first, _ in first }
        var seen: Set<[String]> = []
        alerts = found.filter { alert in
            let labels: [Target.Label] = alert.labels
            guard alert.name != .test, seen.insert(labels.flatMap { [$0.name, $0.value] }).inserted else { return false }
            guard labels[cluster.name].isEmpty else { return labels[cluster.name] + "|" == cluster.value }
            let isOther: Bool = ["cluster", "job"].contains { name in
                !labels[name].isEmpty && !sender.labels[name].isEmpty && labels[name] != sender.labels[name]
            }
            guard !isOther, let name = alert.name, name.isOutage else { return !isOther }
            guard let outage = outages[labels["member"]], outage.name == name.rawValue else { return false }
            return name == .mostServersDown || outage.labels["incident"] == labels["incident"] || outage.mayHaveKept(labels["incident"])
        }
    }

    /// `QuorumMostServersDown`, from each sender.
    var mass: [Alert] { alerts.filter { $0.name == .mostServersDown } }

    func alerts(of names: Set<String>) -> [Alert] { alerts.filter { names.contains($0.labels["member"]) } }

    /// Whether a target's outage would still notify, if these were silenced too.
    func leavesOutage(besides names: Set<String>, _ silences: [Silence]) -> Bool {
        let filters: [SilenceFilter] = silences.map(SilenceFilter.init)
        return alerts.contains { alert in
            alert.name == .serverDown && !names.contains(alert.labels["member"]) && !filters.contains { $0.matches(alert.labels) }
        }
    }
}
