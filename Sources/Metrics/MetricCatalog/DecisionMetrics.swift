public import ClusterHealth
import Exposition
public import Findings
import RaftCore

/// What the leader's decisions depend on besides the view.
public struct DecisionFacts: Equatable, Sendable {
    public var holds: PageHolds = PageHolds()
    /// Whether the cluster's own alerts reach an Alertmanager.
    public var delivers: Bool = false
    /// Whether those include the warnings.
    public var sendsWarnings: Bool = false
    public var dueFindings: [Finding] = []
    /// Of the leader's status page.
    public var url: String = ""

    public init() {}
}

extension Catalog {
    /// What the leader has decided about alerts. The clock comes last, so that remote write usually delivers it after the decisions.
    static let decisions: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_page_waiting", help: "1 for an outage whose page is not due, labelled by why; absent otherwise",
            .by("member", "role", "reason") { view -> [([String], Bool?)] in
                let open: OpenOutages = view.openOutages
                let members: [[String]] = view.members.compactMap { member in
                    open.members[member.id]?.wait.map { [member.name, "", $0.rawValue] }
                }
                let targets: [[String]] = open.targets.compactMap { item in
                    let name: String = view.facts.view.roster.targets[item.position].name
                    guard let wait = item.details.wait, !view.members.contains(where: { $0.name == name }) else { return nil }
                    return [name, "target", wait.rawValue]
                }
                return (members + targets).map { ($0, true) }
            }),
        .gauge(
            "quorum_alert_due", help: "The view's cluster time, for each alert that is due, with that alert's labels; absent otherwise",
            Series(labels: DueAlert.commonLabels) { view in
                guard let seconds = view.clusterSeconds else { return [] }
                return view.dueAlerts.map { Sample($0.labels(url: view.facts.decisions.url), .unsigned(seconds)) }
            }),
        .gauge(
            "quorum_view_cluster_time_seconds",
            help: "A replicated clock that begins at the wall time of the bootstrap, never falls, and stops while all nodes are down",
            .value { $0.clusterSeconds }),
    ]
}

extension ScrapedView {
    var openOutages: OpenOutages { OpenOutages(facts.view, holds: facts.decisions.holds) }

    /// Whole seconds, because some stores round values with many digits.
    fileprivate var clusterSeconds: UInt64? { facts.view.clusterTime.map { $0.milliseconds / 1_000 } }
}
