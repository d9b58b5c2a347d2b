public import ClusterHealth
import Exposition
public import Findings
import RaftCore

/// The inputs of the leader's decisions about alerts, apart from the view.
public struct DecisionFacts: Equatable, Sendable {
    public var holds: PageHolds = PageHolds()
    /// Whether the cluster's own alerts reach an Alertmanager.
    public var delivers: Bool = false
    /// Whether the cluster's own alerts include the warnings.
    public var sendsWarnings: Bool = false
    public var dueFindings: [Finding] = []
    /// For each target that has a warning, sorted by target.
    public var warningFigures: [WarningFigures] = []
    /// The URL of the leader's status page.
    public var url: String = ""

    public init() {}
}

extension Catalog {
    /// The metrics of the leader's decisions about alerts. The cluster time comes last, so that remote write usually delivers it after the
    /// decisions.
    static let decisions: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_page_waiting", help: "1 for an outage whose alert does not fire yet, labelled by why; absent otherwise",
            Series(labels: ["member", "role", "reason"]) { view in
                guard let outages = view.outages else { return [] }
                let members: [Labels] = view.members.compactMap { member in
                    outages.open.members[member.id]?.wait.map { Labels(("member", member.name), ("role", ""), ("reason", $0.rawValue)) }
                }
                return (members + outages.waitingTargets).map { Sample($0, .flag(true)) }
            }),
        .gauge(
            "quorum_page_own_hold",
            help: "1 for a target whose page waits for a hold while its label quorum_alert_for is in effect; absent otherwise",
            .by("member", "role") { view -> [([String], Bool?)] in
                let holds: OwnHolds = view.facts.view.targetSet.ownHolds
                guard !holds.isEmpty, let open = view.outages?.open else { return [] }
                return open.targets.compactMap { item -> ([String], Bool?)? in
                    let isHeld: Bool = item.details.wait == .hold || item.details.wait == .flapping
                    guard isHeld, holds.milliseconds(at: item.position) != nil else { return nil }
                    let name: String = view.facts.reading[item.position].name
                    return view.members.contains { $0.name == name } ? nil : ([name, "target"], true)
                }
            }),
        .gauge(
            "quorum_alert_due", help: "One series for each alert that should fire, with its labels; the value is the cluster's time",
            Series(labels: DueLabels.names) { view in
                guard let seconds = view.clusterSeconds else { return [] }
                return view.dueLabels.map { Sample($0, .unsigned(seconds)) }
            }),
        .gauge(
            "quorum_view_cluster_time_seconds",
            help: "A replicated clock that begins at the wall time of the bootstrap, never falls, and stops while all nodes are down",
            .value { $0.clusterSeconds }),
    ]
}

extension ScrapedView {
    /// The cluster time in whole seconds, because some time series databases round values with many digits.
    fileprivate var clusterSeconds: UInt64? { facts.view.clusterTime.map { $0.milliseconds / 1_000 } }
}
