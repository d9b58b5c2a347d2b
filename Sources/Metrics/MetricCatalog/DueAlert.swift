import ClusterHealth
import Exposition
import Findings
import RaftCore
import Redaction
import StatusDocuments

/// One series of `quorum_alert_due`. Its texts are labels, so they have no figures: each change would begin another series.
struct DueAlert {
    let name: String
    let severity: String
    /// Whether the cluster posts it itself.
    let isPosted: Bool
    let summary: String
    var member: String = ""
    var title: String = ""
    var own: [(name: String, value: String)] = []
    /// A target's labels.
    var listed: [Target.Label] = []

    /// `rules/essential.yml` drops those that begin with `quorum_`, so they may change while the alert fires.
    static let commonLabels: [String] = [
        "alertname", "severity", "member", "quorum_posted", "quorum_summary", "quorum_display_name", "quorum_url",
    ]

    /// A target's label that has the name of one of ours gets the prefix `exported_`, as in the cluster's own alerts.
    func labels(url: String) -> Labels {
        let base: String = url.hasSuffix("/") ? String(url.dropLast()) : url
        let values: [String] = [name, severity, member, isPosted ? "true" : "", summary, title, base]
        var all: [(name: String, value: String)] = zip(Self.commonLabels, values).map { (name: $0, value: $1) } + own
        for label in listed where label.name != "severity" {
            var name: String = label.name
            while all.contains(where: { $0.name == name }) { name = "exported_" + name }
            all.append((name, label.value))
        }
        return Labels(all)
    }
}

extension ScrapedView {
    /// Outages and findings have outlasted their holds. For the others, the rules wait.
    ///
    /// - Complexity: O(targets), with a small constant for the healthy ones.
    var dueAlerts: [DueAlert] {
        let open: OpenOutages = openOutages
        return membersDown(open) + open.targets.compactMap(targetDown) + missingData + warnings(open) + findings
    }

    private func membersDown(_ open: OpenOutages) -> [DueAlert] {
        members.compactMap { member in
            guard let outage = open.members[member.id], outage.page != nil else { return nil }
            return DueAlert(
                name: "QuorumNodeDown", severity: "critical", isPosted: facts.decisions.delivers,
                summary: "member \(member.name) is down: \(Self.words(for: outage.reason))", member: member.name)
        }
    }

    private func targetDown(_ item: OpenOutages.Item) -> DueAlert? {
        guard let page = item.details.page else { return nil }
        let title: String = title(at: item.position)
        return DueAlert(
            name: "QuorumServerDown", severity: page.subject.severity, isPosted: facts.decisions.delivers,
            summary: "\(title) is down: \(Self.words(for: item.details.reason))", member: page.subject.name, title: title,
            own: [
                ("address", Redaction.text(page.subject.address)), ("reason", item.details.reason), ("since", Self.label(page.since)),
                ("incident", Self.label(item.details.incident)),
            ], listed: page.subject.labels)
    }

    private var missingData: [DueAlert] {
        guard targets.indices.contains(where: { targets[$0].state == .unknown }) else { return [] }
        let losses: [DueAlert] = facts.view.proberLosses.filter { !$0.isPlanned }.map { loss in
            DueAlert(
                name: "QuorumProbersMissing", severity: "critical", isPosted: facts.decisions.delivers,
                summary: "no data on \(loss.titles(title)): \(loss.missing)", own: [("probers", loss.probers)])
        }
        let unwatched: DueAlert = DueAlert(
            name: "QuorumServersUnwatched", severity: "critical", isPosted: facts.decisions.delivers, summary: "no data on most targets")
        return losses + (facts.view.isUnwatched ? [unwatched] : [])
    }

    private func warnings(_ open: OpenOutages) -> [DueAlert] {
        let isPosted: Bool = postsWarnings && facts.view.member(below: FeatureLevel.warningAlerts) == nil
        var alerts: [DueAlert] = []
        for at in targets.indices where targets[at].isFlapping || !targets[at].warnings.isEmpty {
            let (one, title): (TargetFacts, String) = (targets[at], targets[at].title ?? targets[at].target.name)
            let pages: Bool = facts.view.roster.position(of: one.id).flatMap { open.details(at: $0) }?.page != nil
            let kinds: [(applies: Bool, name: String, summary: String)] = [
                (one.isFlapping && one.maintenance == nil && !pages, "QuorumServerFlapping", "\(title) is flapping"),
                (one.warnings.contains(.unreliable), "QuorumServerUnreliable", "\(title) is unreliable"),
                (one.warnings.contains(.slow), "QuorumServerSlow", "\(title) is slow"),
                (one.warnings.contains(.partial), "QuorumServerPartial", "\(title) is reachable only in part"),
                (one.warnings.contains(.certificate), "QuorumServerCertificateEnds", "A certificate of \(title) needs renewal"),
                (one.warnings.contains(.fallback), "QuorumServerFallback", "\(title) is up only through a fallback"),
            ]
            // The view does not keep the settings that a warning began with, and an edited one would restart the alert.
            alerts += kinds.filter(\.applies).map { kind in
                DueAlert(
                    name: kind.name, severity: ["info", "none"].contains(one.target.severity) ? one.target.severity : "warning",
                    isPosted: isPosted, summary: kind.summary, member: one.target.name, title: title,
                    listed: one.target.labels.filter { !$0.isSetting })
            }
        }
        return alerts
    }

    private var findings: [DueAlert] {
        facts.decisions.dueFindings.filter { $0.row.alert != nil }.map { finding in
            DueAlert(
                name: FindingRow.sharedAlert, severity: "warning", isPosted: postsWarnings && finding.row.isPosted(in: facts.view),
                summary: finding.phrase, member: finding.member,
                own: [("kind", finding.kind.rawValue), ("subject", finding.subject), ("finding", finding.key)])
        }
    }

    private var postsWarnings: Bool { facts.decisions.delivers && facts.decisions.sendsWarnings }

    private static func words(for reason: String) -> String {
        ["refused", "closed"].contains(reason) ? "connection " + reason : Words.reason(reason)
    }

    /// Such as `2026-03-01 12:30:05 UTC`.
    private static func label(_ time: WallTime) -> String {
        let text: String = Timestamp(milliseconds: time.milliseconds).description
        return "\(text.prefix(10)) \(text.dropFirst(11).prefix(8)) UTC"
    }
}

extension Target {
    fileprivate var severity: String { labels.first { $0.name == "severity" && !$0.value.isEmpty }?.value ?? "critical" }
}
