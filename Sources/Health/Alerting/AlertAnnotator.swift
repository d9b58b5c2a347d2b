import ClusterHealth
import Findings
import RaftCore
import StatusDocuments

/// Adds to alerts what only the view knows, as annotations. rules/README.md lists them.
///
///     annotator.observe(reading, outages)
///     annotator.blameGroups(firing: alerts)
///     annotator.annotated(alert, probes: probes)
///     annotator.resolved(formerAlert)
///
/// An alert is posted again whenever its annotations change, so two rules keep changes rare. First, a target's alert counts other down
/// targets only if they depend on that target, directly or indirectly. Second, a measured figure changes at most once a minute.
struct AlertAnnotator: Sendable {
    private(set) var reading: ViewReading = ViewReading(ClusterHealthView())
    /// The positions of the targets, ascending by name.
    private(set) var byName: [Int] = []
    private(set) var outages: OpenOutages = OpenOutages(undecided: ClusterHealthView())
    /// The renamed targets whose page still has the former name. `member` is that former name, by which the array is sorted.
    private(set) var renamed: [(member: String, position: Int)] = []
    /// Indexes into `view.uptime.targets.closedPages`, sorted by the name of each page's target.
    private(set) var closedByName: [Int] = []
    /// For each item of `outages.targets`, the positions of the down targets that depend on it, and whose own pages are therefore held
    /// back.
    private var waiting: [[Int]] = []
    /// The targets, grouped by label. The groups are computed when an outage first needs them.
    private var groups: FailedGroups?
    private var blamesGroups: Bool = false

    /// - Complexity: O(targets + labels of those that are down), unless the list or the closed pages have changed.
    mutating func observe(_ new: ViewReading, _ open: OpenOutages) {
        // Arrays that share their storage compare in constant time.
        if new.view.targetSet.targets != reading.view.targetSet.targets {
            let names: [String] = new.map(\.name)
            byName = names.indices.sorted { names[$0] < names[$1] }
            groups = nil
        }
        if case let closed = new.view.uptime?.targets.closedPages ?? [], closed != reading.view.uptime?.targets.closedPages {
            let names: [String] = closed.map(\.name)
            closedByName = closed.indices.sorted { names[$0] < names[$1] }
        }
        reading = new
        outages = open
        waiting = open.waiting(in: new.view.targetSet)
        renamed = open.targets.compactMap { item in
            item.details.page.flatMap { $0.subject.name == new[item.position].name ? nil : ($0.subject.name, item.position) }
        }.sorted { $0.member < $1.member }
    }

    mutating func blameGroups(firing: [Alert]) {
        // While most targets are down, do not name a group, such as a rack, as the cause. Most targets of every rack are then down too.
        blamesGroups =
            !firing.isEmpty && reading.overview.count(.down) >= FailedGroups.fewest
            && !firing.contains { $0.subject.name == Alert.Name.mostServersDown.rawValue }
        guard blamesGroups else { return }
        if groups == nil { groups = FailedGroups(reading.map(\.published)) }
        groups?.count(reading)
    }

    /// Annotates a target's alert with the exact cause, the group that failed with the target (`FailedGroups`), and the dependent targets
    /// whose pages are held back. While the target has no data, only the cause is updated.
    func annotated(_ alert: Alert, probes: OwnProbes.Lookup) -> Alert {
        guard alert.subject.name == Alert.Name.serverDown.rawValue, let position = firingPosition(of: alert),
            let index = outages.index(of: position)
        else { return alert }
        let outage: Outage.Details = outages.targets[index].details
        let status: TargetStatus = reading[position]
        let own: OwnProbes? = probes(status.id, status.target)
        // If the outage has no `lastReason`, take the cause from the target's last verdict. The target's address may have been edited, and
        // only the verdict says why the new address fails.
        let first: String? = outage.lastReason == nil ? status.lastProblem?.label : nil
        let present: PresentCause? = PresentCause(agreed: outage.lastReason, respondsAgain: outage.respondsAgain, own: own?.cause)
        let caused: Alert = withCause(
            alert, of: status.published, first: first ?? alert.labels["reason"], present, certificateExpiry: own?.certificateExpiry)
        guard status.state == .down else { return caused }
        let group: FailedGroups.Group? = blamesGroups ? groups?.group(ofTargetAt: position) : nil
        return caused.setting([
            "failed_group": group?.name, "failed_group_size": group.map { String($0.size) },
            "failed_group_all": group?.isAllDown == true ? "true" : nil,
            "waiting_targets": waiting[index].isEmpty ? nil : String(waiting[index].count),
            "waiting_names": waiting[index].isEmpty
                ? nil : Words.first(of: waiting[index].lazy.map { [reading] in reading[$0].title.plain }),
        ])
    }

    /// Updates an alert's texts with the cause that most probers report now. The label `reason` stays unchanged, so that the outage does
    /// not page twice. A redirect and a certificate's expiry are known only from the leader's own probes.
    func withCause(
        _ alert: Alert, of target: PublishedTarget, first: String, _ present: PresentCause?, certificateExpiry: WallTime? = nil,
        isOver: Bool = false
    ) -> Alert {
        guard present != nil || first == "certificate" || first != alert.labels["reason"] else { return alert }
        var cause: String = CauseRow.ofTarget(first).clause
        var advice: String? = nil
        if let host = present?.host { advice = "The target redirects to \(host.plain), so check that server." }
        if present == .responding { advice = "It has failed repeatedly, so it is up only after more probes in a row have succeeded." }
        if let text = present?.text(first: first, isOver: isOver) {
            cause = text.plain
        } else if first == "certificate", let expiry = certificateExpiry, let now = reading.view.wallTime, expiry < now {
            cause = "its certificate expired \(OwnProbes.text(seconds: now.milliseconds / 1_000 - expiry.milliseconds / 1_000)) ago"
            advice = "Renew it."
        }
        // Store the cause in the past tense too. The resolved notification needs it, and by then the view may no longer have the last
        // cause.
        let past: String? = present?.text(first: first, isOver: true).flatMap { $0.plain == cause ? nil : $0.plain }
        guard let former = alert.annotations.value(of: "cause"), (former, alert.annotations["past_cause"]) != (cause, past ?? "") else {
            return alert
        }
        let summary: String = summary(of: alert, cause: cause)
        return alert.setting([
            "cause": cause, "summary": summary, "past_cause": past,
            "description": Alert.description(summary, advice: advice ?? AlertSender.advice(for: present?.reason ?? first, of: target)),
        ])
    }

    /// The summary of a target's alert. For a removed target, the address comes from the alert's label.
    func summary(of alert: Alert, cause: String) -> String {
        let labelled: Target = Target(name: alert.subject.member, address: alert.labels["address"])
        let address: String = position(of: alert).map { reading[$0].published.address } ?? labelled.publishedAddress
        return DueAlert.summary(alert.annotations.value(of: "title") ?? title(of: alert), at: address, cause: cause).plain
    }

    /// The title of an alert's target. For a removed target, the title comes from the alert itself.
    func title(of alert: Alert) -> String {
        (position(of: alert).map { reading[$0].title } ?? alert.annotations.value(of: "title") ?? alert.subject.member).plain
    }
}

extension Alert {
    /// This alert with the given annotations set, and those with a nil value removed. If nothing changes, no copy is made.
    func setting(_ texts: KeyValuePairs<String, String?>) -> Alert {
        if texts.allSatisfy({ annotations.value(of: $0.key) == $0.value }) { return self }
        let others: [Target.Label] = annotations.filter { old in !texts.contains { $0.key == old.name } }
        return Alert(labels: labels, annotations: others + [Target.Label](texts))
    }
}

extension String {
    /// The text on one line, with spaces in place of control and bidirectional characters, as `rules/alertmanager.tmpl` shows it.
    var plain: String {
        guard utf8.contains(where: { $0 < 0x20 || $0 > 0x7E }) else { return self }
        let parts: [Substring.UnicodeScalarView] = unicodeScalars.split { $0.isControl || $0.properties.isBidiControl }
        return parts.map { String($0) }.joined(separator: " ")
    }
}
