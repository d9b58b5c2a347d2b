public import ClusterHealth
import RaftCore
import Redaction

/// An alert that a view gives cause for, from the cluster or from the rules. Every node can tell these without asking Alertmanager.
///
/// It may not fire yet, and a firing one keeps the `reason` and the `address` that it started with.
public struct ExpectedAlert: Sendable {
    public let name: String
    /// Empty for `QuorumMostServersDown`.
    public let member: String
    /// Prometheus may add more to the alerts of the rules.
    public let labels: [Target.Label]
    /// Only for a target that got another address during its outage: when that began, and when the one before it ended.
    var moved: (start: String, formerEnd: String)?

    public init(_ labels: [Target.Label]) {
        (name, member, self.labels) = (labels.value(of: "alertname") ?? "", labels.value(of: "member") ?? "", labels)
    }

    public var isOutage: Bool { Alert.Name(rawValue: name)?.isOutage ?? false }

    /// Whether it is about an outage that had begun by then.
    public func began(by time: WallTime) -> Bool { (moved?.start ?? labels.value(of: "since")).map { $0 <= time.alertLabel } ?? false }

    /// Whether the firing alert may have this `since` or `incident`, from before the target got another address.
    public func mayHaveKept(_ time: String) -> Bool {
        moved.map { $0.formerEnd <= time && time <= labels.value(of: "since") ?? "" } ?? false
    }
}

extension Alert.Name {
    /// Whether it says that something is down.
    public var isOutage: Bool { self == .serverDown || self == .nodeDown || self == .mostServersDown }
}

extension AlertSender {
    /// The matcher's name and pattern that select this cluster's own alerts, and those of the rules, which have no such label.
    public var ownOrRules: Target.Label { Target.Label(name: "quorum_cluster_id", value: clusterID + "|") }

    /// - Complexity: O(targets)
    public func expectedAlerts(in view: ClusterHealthView) -> [ExpectedAlert] {
        guard let time = view.clusterTime else { return [] }
        let overview: RosterOverview = RosterOverview(view.roster, at: time)
        let members: [ExpectedAlert] = view.rows.flatMap { id, row -> [ExpectedAlert] in
            if row.state == .down { return [expected(.nodeDown, ["member": row.name, "severity": "critical"])] }
            let names: [String?] = [
                row.flapping ? "QuorumMemberFlapping" : nil, row.state == .degraded ? "QuorumMemberDegraded" : nil,
                view.roster.warnings.probers[id].map { _ in "QuorumProberImpaired" },
            ]
            return names.compactMap { $0.map { warning($0, of: row.name, in: view) } }
        }
        let targets: [ExpectedAlert] = overview.states.indices.flatMap { expectedAlerts(at: $0, overview, view) }
        var rules: AlertRules = AlertRules(ofOutagesAtOnce)
        if overview.count(.down) > overview.count(.up) { rules.evaluate(view, titles: view.roster.targets.map(\.name)) }
        let most: [Alert] = rules.firing.filter { $0.name == .mostServersDown }
        let lost: [ProberLoss] = view.proberLosses
        let blind: [ExpectedAlert] = overview.isBlind(besides: lost) ? [expected(.serversUnwatched, ["severity": "critical"])] : []
        let losses: [ExpectedAlert] = lost.filter { !$0.isPlanned }.map {
            expected(.probersMissing, ["probers": $0.probers, "severity": "critical"])
        }
        return members + targets + blind + losses + most.map { ExpectedAlert($0.labels) }
    }

    private var ofOutagesAtOnce: AlertSender {
        var sender: AlertSender = self
        (sender.hold, sender.sendsWarnings) = (.zero, false)
        return sender
    }

    private func expectedAlerts(at position: Int, _ overview: RosterOverview, _ view: ClusterHealthView) -> [ExpectedAlert] {
        let (state, warnings): (TargetState, TargetWarnings) = (overview.states[position], overview.warnings[position])
        guard state != .maintenance, state != .up || !warnings.isEmpty else { return [] }
        let (row, target): (TargetRow, Target) = (overview.roster.rows[position], overview.roster.targets[position])
        guard row.isUp == false else {
            let names: [(isRaised: Bool, name: String)] = [
                (state == .flapping, "QuorumServerFlapping"), (warnings.contains(.unreliable), "QuorumServerUnreliable"),
                (warnings.contains(.slow), "QuorumServerSlow"), (warnings.contains(.partial), "QuorumServerPartial"),
                (warnings.contains(.certificate), "QuorumServerCertificateEnds"),
            ]
            return names.filter(\.isRaised).map { warning($0.name, of: target.name, listed: target.labels, in: view) }
        }
        let severity: String = target.labels.value(of: "severity") ?? ""
        let own: KeyValuePairs<String, String?> = [
            "member": target.name, "address": Redaction.text(target.address), "reason": (row.problem ?? .silent).label,
            "since": row.sinceWall.alertLabel, "incident": (row.incident ?? row.sinceWall).alertLabel,
            "severity": severity.isEmpty ? "critical" : severity,
        ]
        var down: ExpectedAlert = expected(.serverDown, own, listed: target.labels)
        let outages: [ClusterHealth.Outage] = view.uptime?.targets.outages(of: UInt64(row.id.rawValue)) ?? []
        if let open = outages.first, open.end == nil, open.start.alertLabel < row.sinceWall.alertLabel {
            down.moved = (open.start.alertLabel, outages.dropFirst().first?.end?.alertLabel ?? "")
        }
        return [down]
    }

    private func expected(_ name: Alert.Name, _ own: KeyValuePairs<String, String?>, listed: [Target.Label] = []) -> ExpectedAlert {
        ExpectedAlert(alert(name, own, listed: listed).labels)
    }

    private func warning(_ name: String, of member: String, listed: [Target.Label] = [], in view: ClusterHealthView) -> ExpectedAlert {
        let isOwn: Bool = sendsWarnings && view.supportsWarningAlerts && Alert.Name(rawValue: name) != nil
        let dropped: [String] = isOwn ? ["alertname"] : ["alertname", "sender", ownOrRules.name]
        let severity: String = listed.value(of: "severity").flatMap { ["info", "none"].contains($0) ? $0 : nil } ?? "warning"
        let others: [Target.Label] = alert(.serverDown, ["member": member, "severity": severity], listed: listed).labels
            .filter { !dropped.contains($0.name) }
        return ExpectedAlert(others + [Target.Label(name: "alertname", value: name)])
    }
}
