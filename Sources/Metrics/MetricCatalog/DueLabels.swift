import ClusterHealth
import Exposition
import Findings
import RaftCore

/// Makes the labels of the series of `quorum_alert_due`, and keeps those about targets for the next view.
///
/// The series' value changes with each round, but their labels rarely do. Making thousands of them anew would cost most of a scrape.
public struct DueLabels: Sendable {
    /// The fixed labels of `quorum_alert_due`. The Prometheus rules drop the `quorum_` labels, so their values may change while the alert
    /// fires.
    static let names: [String] = [
        "alertname", "severity", "member", "quorum_posted", "quorum_summary", "quorum_display_name", "quorum_url",
    ]

    /// Those of the latest view.
    private(set) var scraped: ScrapedOutages?
    private var sender: Sender?
    private var outages: Kept<DueList.TargetDown> = Kept()
    private var warnings: Kept<DueList.Warning> = Kept()
    /// The figures that `warnings` were made with.
    private var figures: [WarningFigures] = []

    /// What the labels of all alerts depend on.
    private struct Sender: Equatable {
        let url: String
        /// The lowest `FeatureLevel` of any member; nil unless the cluster delivers its own alerts.
        let level: UInt32?
        let sendsWarnings: Bool
    }

    /// The labels of one view's alerts, and all that they were made from.
    private struct Kept<Source: Equatable & Sendable> {
        private var sources: [Source] = []
        private var labels: [Labels] = []

        /// - Parameter present: sorted by `position`, which is that of the alert's target.
        mutating func labels(of present: [Source], position: (Source) -> Int, make: (Source) -> Labels) -> [Labels] {
            // Keep the newest array even if it is equal, because arrays that share their storage compare in constant time.
            defer { sources = present }
            guard present != sources else { return labels }
            var next: Int = 0
            labels = present.map { source in
                let place: Int = position(source)
                while next < sources.count, position(sources[next]) < place { next += 1 }
                let known: Int? = sources.indices[next...].prefix { position(sources[$0]) == place }.first { sources[$0] == source }
                return known.map { labels[$0] } ?? make(source)
            }
            return labels
        }
    }

    public init() {}

    /// The labels of all alerts that are due, in the order of the scrape.
    mutating func labels(_ facts: ViewFacts) -> [Labels] {
        let view: ClusterHealthView = facts.view
        let decisions: DecisionFacts = facts.decisions
        let present: Sender = Sender(
            url: decisions.url, level: decisions.delivers ? view.lowestLevel : nil, sendsWarnings: decisions.sendsWarnings)
        if present != sender { self = DueLabels() }
        sender = present
        let latest: ScrapedOutages = ScrapedOutages(facts, after: scraped)
        scraped = latest
        guard view.clusterTime != nil else { return [] }
        let due: DueList = latest.due
        if decisions.warningFigures != figures { warnings = Kept() }
        figures = decisions.warningFigures
        let ofOutages: [Labels] = outages.labels(of: due.targets, position: \.item.position) { DueAlert($0).labels(facts) }
        let ofWarnings: [Labels] = warnings.labels(of: due.warnings, position: \.position) { warning in
            let known: Int? = decisions.warningFigures.position(of: facts.reading[warning.position].id, by: \.target)
            return DueAlert(warning, figures: known.map { decisions.warningFigures[$0] }).labels(facts)
        }
        let ofMembers: [DueAlert] = due.members.map { DueAlert(member: $0.member.name, $0.outage, isBack: $0.isBack) }
        let ofCluster: [DueAlert] = due.losses + [due.unwatched, view.uptime?.massFailure.map(DueAlert.init)].compactMap(\.self)
        let ofFindings: [DueAlert] = decisions.dueFindings.compactMap(DueAlert.init)
        func labels(_ alerts: [DueAlert]) -> [Labels] { alerts.map { $0.labels(facts) } }
        return [labels(ofMembers), ofOutages, labels(ofCluster), ofWarnings, labels(ofFindings)].flatMap(\.self)
    }
}

extension ClusterHealthView {
    /// The highest level that all members have. `DueAlert.Posting` reads nothing else from a view.
    fileprivate var lowestLevel: UInt32 { (0...FeatureLevel.own).last { member(below: $0) == nil } ?? 0 }
}

extension DueAlert {
    /// The labels of this alert's `quorum_alert_due` series. A target's label `severity` is left out. Any other label whose name is already
    /// taken gets the prefix `exported_`, as in the alerts that the cluster posts itself.
    fileprivate func labels(_ facts: ViewFacts) -> Labels {
        let decisions: DecisionFacts = facts.decisions
        let isPosted: Bool = decisions.delivers && posting.applies(in: facts.view, sendsWarnings: decisions.sendsWarnings)
        let url: String = decisions.url.hasSuffix("/") ? String(decisions.url.dropLast()) : decisions.url
        let values: [String] = [name, severity, member, isPosted ? "true" : "", summary, title, url]
        var all: [(name: String, value: String)] = zip(DueLabels.names, values).map { (name: $0, value: $1) }
        all += own.map { (name: $0.name, value: $0.value) }
        for label in listed where label.name != "severity" && label.name != ResponseHistogram.label {
            var name: String = label.name
            while all.contains(where: { $0.name == name }) { name = "exported_" + name }
            all.append((name, label.value))
        }
        return Labels(all)
    }
}
