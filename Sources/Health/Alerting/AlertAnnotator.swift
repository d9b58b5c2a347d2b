import ClusterHealth
import RaftCore
import StatusDocuments

/// Adds to alerts what only the view knows, as annotations. rules/README.md lists them.
///
///     annotator.observe(view, overview, titles: titles, firing: alerts)
///     annotator.annotated(alert, probes: probes)
///     annotator.resolved(formerAlert, successor: nil)
///
/// An alert that changes is posted again. So no annotation counts the targets that are down, and a figure changes once a minute.
struct AlertAnnotator: Sendable {
    private(set) var view: ClusterHealthView = ClusterHealthView()
    /// At the positions of the targets. Empty before the first round.
    private(set) var states: [TargetState] = []
    private(set) var titles: [String] = []
    /// The positions of the targets, ascending by name.
    private var byName: [Int] = []
    /// Made when an outage first needs it.
    private var groups: FailedGroups?
    private var blamesGroups: Bool = false

    /// - Complexity: O(targets + labels of those that are down), unless the list has changed.
    mutating func observe(_ new: ClusterHealthView, _ overview: RosterOverview, titles: [String], firing: [Alert]) {
        let targets: [Target] = new.roster.targets
        // Arrays that share their storage compare in constant time.
        if targets != view.roster.targets { (byName, groups) = (targets.indices.sorted { targets[$0].name < targets[$1].name }, nil) }
        (view, states, self.titles) = (new, overview.states, titles)
        // When most targets are down, so are most of each rack, and no rack is the cause.
        blamesGroups =
            !firing.isEmpty && overview.count(.down) >= FailedGroups.fewest
            && !firing.contains { $0.subject.name == Alert.Name.mostServersDown.rawValue }
        guard blamesGroups else { return }
        if groups == nil { groups = FailedGroups(targets) }
        groups?.count(states)
    }

    /// The same alert with its start, its failed group and its exact cause. Without data, it stays as it is.
    func annotated(_ alert: Alert, reports: [TargetReport] = [], probes: OwnProbes.Lookup) -> Alert {
        if alert.subject.name == Alert.Name.nodeDown.rawValue {
            guard let row = member(of: alert), row.state == .down else { return alert }
            return alert.setting(["down_since": alert.labels.value(of: "since") ?? row.sinceWall.alertLabel])
        }
        guard alert.subject.name == Alert.Name.serverDown.rawValue, let position = position(of: alert), states[position] == .down else {
            return alert
        }
        let group: FailedGroups.Group? = blamesGroups ? groups?.group(ofTargetAt: position) : nil
        return withCause(alert, at: position, reports, probes).setting([
            "down_since": alert.annotations.value(of: "down_since") ?? start(of: alert, view.roster.rows[position]),
            "failed_group": group?.name, "failed_group_size": group.map { String($0.size) },
            "failed_group_all": group?.isAllDown == true ? "true" : nil,
        ])
    }

    /// The label `reason` stays, so that nothing pages twice, and the texts follow what most probers report now. Only the leader's own
    /// probes see a redirect, and when a certificate expired.
    private func withCause(_ alert: Alert, at position: Int, _ reports: [TargetReport], _ probes: OwnProbes.Lookup) -> Alert {
        let (row, target): (TargetRow, Target) = (view.roster.rows[position], view.roster.targets[position])
        guard let first = row.problem?.label else { return alert }
        let own: OwnProbes? = probes(row.id, target)
        let seen: [TargetException] = reports.compactMap { report in
            report.exceptions.position(of: row.id, by: \.target).map { report.exceptions[$0] }
        }
        let present: PresentCause? = PresentCause(
            among: seen.filter { $0.stage != .unprobed }.map(\.problem.label), first: first, own: own?.cause)
        // A new leader has no reports yet, and keeps the texts that it has found.
        guard present != nil || first == "certificate" || first != alert.labels.value(of: "reason") else { return alert }
        var (cause, advice): (String, String) = AlertSender.words(for: present?.reason ?? first, of: target)
        if let host = present?.host { advice = "The target redirects to \(host.plain), so check that server." }
        if let text = present?.text(first: first) {
            cause = text.plain
        } else if first == "certificate", let expiry = own?.certificateExpiry, let now = view.wallTime,
            expiry < now
        {
            cause = "its certificate expired \(OwnProbes.text(seconds: now.milliseconds / 1_000 - expiry.milliseconds / 1_000)) ago"
            advice = "Renew it."
        }
        guard let former = alert.annotations.value(of: "cause"), former != cause, let summary = alert.annotations.value(of: "summary")
        else { return alert }
        return alert.setting(["cause": cause, "summary": String(summary.dropLast(former.count)) + cause, "description": advice])
    }

    /// In a mass failure, the label `since` is the incident's start, and not the target's own.
    private func start(of alert: Alert, _ row: TargetRow) -> String? {
        let since: String? = alert.labels.value(of: "since")
        return since == row.incident?.alertLabel ? row.sinceWall.alertLabel : since
    }

    func position(of alert: Alert) -> Int? {
        byName.position(of: alert.subject.member) { view.roster.targets[$0].name }.map { byName[$0] }
    }

    func member(of alert: Alert) -> MemberRow? { view.rows.map(\.value).first { $0.name == alert.subject.member } }

    /// Nil unless the alert says that a target or member of the view is down.
    func course(of alert: Alert) -> OutageCourse? {
        if alert.name == .serverDown { return position(of: alert).map { OutageCourse(view.roster.rows[$0], in: view) } }
        guard alert.name == .nodeDown else { return nil }
        return view.rows.first { $1.name == alert.subject.member }.map { OutageCourse($0, $1, in: view) }
    }

    /// A target that has left keeps the title of its alert.
    func title(of alert: Alert) -> String {
        (position(of: alert).map { titles[$0] } ?? alert.annotations.value(of: "title") ?? alert.subject.member).plain
    }
}

extension Alert {
    /// With these annotations, and without those that are nil. It shares this one's storage if nothing changes.
    func setting(_ texts: KeyValuePairs<String, String?>) -> Alert {
        if texts.allSatisfy({ annotations.value(of: $0.key) == $0.value }) { return self }
        let others: [Target.Label] = annotations.filter { old in !texts.contains { $0.key == old.name } }
        return Alert(labels: labels, annotations: others + [Target.Label](texts))
    }
}

extension String {
    /// On one line, with a space for control and direction characters, as `rules/alertmanager.tmpl` shows it.
    var plain: String {
        guard utf8.contains(where: { $0 < 0x20 || $0 > 0x7E }) else { return self }
        let parts: [Substring.UnicodeScalarView] = unicodeScalars.split { $0.isControl || $0.properties.isBidiControl }
        return parts.map { String($0) }.joined(separator: " ")
    }
}
