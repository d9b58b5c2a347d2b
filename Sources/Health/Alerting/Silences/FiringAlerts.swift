import ClusterHealth

/// The firing alerts that the command `alerts silence` would silence, whether this cluster has sent them or Prometheus has.
public struct FiringAlerts: Sendable {
    public private(set) var chosen: [Alert]
    /// The targets and members of the scope that are down, and have no alert yet.
    public let waiting: [String]
    /// Whether `QuorumMostServersDown` stays unsilenced, because a target outside the scope is down and has no silence.
    public private(set) var leavesMass: Bool = false
    private let due: DueAlerts

    /// How many down targets do not page because they depend on a target of the `chosen` alerts.
    public var dependents: Int {
        chosen.map(\.subject).distinct.reduce(0) { $0 + (due.alert(about: $1).flatMap { Int($0.annotations["waiting_targets"]) } ?? 0) }
    }

    /// - Parameters:
    ///   - found: the alerts of all clusters that share the Alertmanagers.
    ///   - silences: the active silences.
    public init(_ found: [Alert], in scope: SilenceScope, due: DueAlerts, silences: [Silence], compile: LabelFilter.Compiler) {
        let own: [Alert] = LeaderAlerts.distinct(found).filter { Self.belongs($0, to: due) }
        self.due = due
        chosen = own.filter { scope.includes($0.subject) }
        let members: [String] = chosen.map { due.presentName(of: $0.labels["member"]) }.distinct
        waiting = scope.names.filter { name in
            members.position(of: name) == nil
                && [Alert.Name.serverDown, .nodeDown].contains { due.alert(about: Alert.Subject(name: $0.rawValue, member: name)) != nil }
        }
        let mass: [Alert] = own.filter { $0.name == .mostServersDown && !scope.includes($0.subject) }
        guard !mass.isEmpty, chosen.contains(where: { $0.name == .serverDown }) else { return }
        let filters: [LabelFilter] = silences.map { LabelFilter($0.matchers, compile: compile) }
        leavesMass = own.contains { alert in
            alert.name == .serverDown && !scope.includes(alert.subject) && !filters.contains { $0.matches(alert.labels) }
        }
        if !leavesMass { chosen += mass }
    }

    /// Whether an alert belongs to this cluster. The Prometheus rules do not know the cluster's ID, so an alert without an ID is assumed to
    /// belong to this cluster, with two exceptions: its `cluster` or `job` differs from `--alert.label`, or it reports an outage that the
    /// view does not have.
    private static func belongs(_ alert: Alert, to due: DueAlerts) -> Bool {
        let labels: [Target.Label] = alert.labels
        let sender: AlertSender = due.sender
        if let id = labels.value(of: sender.ownOrRules.name) { return id == sender.clusterID }
        let isOther: Bool = ["cluster", "job"].contains { name in
            !labels[name].isEmpty && !sender.labels[name].isEmpty && labels[name] != sender.labels[name]
        }
        guard !isOther, alert.name?.isOutage == true else { return !isOther }
        guard let outage = due.alert(about: alert.subject) else { return false }
        let incident: String = labels["incident"]
        return alert.name != .serverDown || outage.labels["incident"] == incident || due.mayHaveKept(incident, as: "incident", outage)
    }
}
