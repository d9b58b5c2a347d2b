public import ClusterHealth
import Findings
import RaftCore
public import StatusDocuments

/// Turns the `DueList` of each view into alerts, as the Prometheus rules do with scrapes. `BothPathsTests` compares the two.
///
///     rules.adopt(alertsThatAlertmanagerHas)
///     rules.evaluate(reading)
///     rules.firing
public struct AlertRules: Sendable {
    let sender: AlertSender
    /// If set, only the targets with these names get a `QuorumServerDown`. The names are sorted, and each may be a target's present name or
    /// that of its page.
    var onlyTargets: [String]?
    /// The firing alerts, sorted by subject.
    private var entries: [Entry] = []
    private(set) var annotator: AlertAnnotator = AlertAnnotator()
    private var warnings: WarningRules
    private var findings: FindingRules

    private struct Entry {
        var alert: Alert
        /// The inputs from which a target's alert was made. The alert is reused while they are unchanged, because rebuilding thousands of
        /// alerts for each view would cost too much.
        var source: (target: PublishedTarget, title: String, since: WallTime, subject: Target)?
    }

    public init(_ sender: AlertSender) {
        self.sender = sender
        warnings = WarningRules(sender)
        findings = FindingRules(sender)
    }

    /// The firing alerts, sorted as `Outbox` needs them.
    public var firing: [Alert] { entries.map(\.alert) }

    /// Adopts the alerts of a former leader. They keep their labels, and keep firing if the next view shows that they are still due.
    public mutating func adopt(_ found: [Alert]) {
        let unknown: [Entry] = found.filter { entry(about: $0.subject) == nil }.map { Entry(alert: $0) }
        entries = (entries + unknown).sorted { $0.alert.precedes($1.alert) }
    }

    /// - Parameters:
    ///   - standing: the cluster's standing as the leader sees it. Without it, an alert about a member does not state the failure
    ///     tolerance.
    ///   - reports: the probers' latest reports, which say for which probers a target fails.
    /// - Complexity: O(targets + alerts × log alerts), except that the targets and their labels are sorted once for each new list.
    public mutating func evaluate(
        _ reading: ViewReading, standing: ClusterStanding? = nil, reports: [TargetReport] = [],
        probes: @escaping OwnProbes.Lookup = { _, _ in nil }
    ) {
        let view: ClusterHealthView = reading.view
        guard let time = view.clusterTime else { return entries = [] }
        let former: [Alert] = firing
        annotator.observe(reading, OpenOutages(view, holds: PageHolds(usual: sender.hold)))
        let due: DueList = DueList(
            reading, annotator.outages, isProbed: { probes($0.id, $0.target) != nil },
            firesAlready: { held($0, $1, about: $2) != nil }, listsWaitingPages: sender.isImmediate)
        var all: [Entry] = members(due, view, standing) + targets(due, reading)
        all += warnings.evaluate(due, reading, probes: probes, reports: reports, former: former).map { Entry(alert: $0) }
        all += findings.evaluate(view, at: time, former: former).map { Entry(alert: $0) }
        entries = all.sorted { $0.alert.precedes($1.alert) }
        // Grouping sorts the labels of all targets, and matters only to an alert that is sent.
        if !sender.isImmediate { annotator.blameGroups(firing: firing) }
        for position in entries.indices {
            entries[position].alert = annotator.annotated(entries[position].alert, probes: probes)
        }
    }

    /// The resolved form of an alert that no longer fires. It has the same labels, and annotations that say how it ended according to the
    /// latest view.
    public func resolved(_ alert: Alert) -> Alert { annotator.resolved(alert) }

    /// Like `resolved`, but returns nil while the target or member is down again and its new outage has no alert yet.
    ///
    /// A resolved notification sent now would say that the target is down. If the new outage ended before it alerted, no later notification
    /// would correct that.
    func finalResolve(_ alert: Alert) -> Alert? {
        let resolve: Alert = resolved(alert)
        let awaitsPage: Bool = annotator.presentOutage(of: alert).map { $0.page == nil } ?? false
        return awaitsPage && resolve.outcome == .down && entry(about: alert.subject) == nil ? nil : resolve
    }

    /// This leader's firing alert about the same outage as `alert`. The two alerts may have different labels, if a leader made the second
    /// while it could not read the first from Alertmanager.
    func counterpart(of alert: Alert) -> Alert? {
        guard let own = entry(about: alert.subject)?.alert else { return nil }
        // One outage can alert twice, if a maintenance or an edit of the list ends its first alert. The two alerts then have different due
        // times, and are not counterparts.
        let dues: [String] = [alert, own].compactMap { $0.annotations.value(of: "due_since") }
        guard dues.first == dues.last else { return nil }
        guard alert.start != own.start, alert.name == .serverDown || alert.name == .nodeDown else { return own }
        return annotator.isAboutPresentOutage(alert) && annotator.position(of: alert) == annotator.firingPosition(of: own) ? own : nil
    }

    private func entry(about subject: Alert.Subject) -> Entry? {
        let position: Int = entries.firstPosition { $0.alert.subject < subject }
        return position < entries.count && entries[position].alert.subject == subject ? entries[position] : nil
    }

    private func entry(_ name: Alert.Name, _ member: String = "") -> Entry? {
        entry(about: Alert.Subject(name: name.rawValue, member: member))
    }

    /// The alert that already fires for `outage`. Nil unless the outage's details were reconstructed rather than recorded
    /// (`Outage.Details.isAssumed`). An old store does not say whether its leader has sent such an alert, so the alert keeps firing even if
    /// the view does not say that it is due.
    private func held(_ name: String, _ member: String, about outage: Outage.Details) -> Alert? {
        guard outage.isAssumed, let alert = entry(about: Alert.Subject(name: name, member: member))?.alert else { return nil }
        return annotator.isAboutPresentOutage(alert) ? alert : nil
    }

    private func members(_ due: DueList, _ view: ClusterHealthView, _ standing: ClusterStanding?) -> [Entry] {
        // If a member was replaced by a new one of the same name, keep its alert. The new member inherits the outage only with the next
        // round.
        let successors: [Entry] = view.rows.compactMap { id, row in
            row.state == .unknown && annotator.outages.members[id] == nil ? entry(.nodeDown, row.name) : nil
        }
        return successors
            + due.members.map { down in
                let held: Alert? = held(DueAlert.nodeDown, down.member.name, about: down.outage)
                let since: String = held?.labels["since"] ?? down.outage.since.alertLabel
                return Entry(alert: sender.nodeDown(down.member, down.outage, since: since, standing: standing, isBack: down.isBack))
            }
    }

    private func targets(_ due: DueList, _ reading: ViewReading) -> [Entry] {
        let wanted: [DueList.TargetDown] = due.targets.filter { down in
            onlyTargets.map { $0.position(of: down.page.subject.name) != nil || $0.position(of: reading[down.item.position].name) != nil }
                ?? true
        }
        let alerting: [(item: OpenOutages.Item, entry: Entry)] = wanted.map { down in
            let outage: Outage.Details = down.item.details
            let page: Outage.Page = down.page
            let target: PublishedTarget = down.target
            let source: (PublishedTarget, String, WallTime, Target) = (
                target, down.title, outage.isAssumed ? outage.since : page.dueAt, page.subject
            )
            if let former = entry(.serverDown, page.subject.name), former.source.map({ $0 == source }) == true {
                return (down.item, former)
            }
            let held: Alert? = held(DueAlert.serverDown, page.subject.name, about: outage)
            return (down.item, Entry(alert: sender.serverDown(target, down.title, outage, page, held: held), source: source))
        }
        guard let mass = massFailure(reading, alerting: due.targets.map(\.item)) else { return alerting.map(\.entry) }
        let newestFirst: [Alert] = alerting.sorted { $0.item.details.since > $1.item.details.since }.map(\.entry.alert)
        return alerting.map(\.entry) + [Entry(alert: sender.mostServersDown(newestFirst, mass))]
    }

    /// The current mass failure, which normally comes from the history. It is computed again from `alerting` if `sender.isImmediate` is
    /// set, or if an outage's details were reconstructed (`isAssumed`). In those cases, this node's alerts may differ from the ones that
    /// the history records as due.
    private func massFailure(_ reading: ViewReading, alerting: [OpenOutages.Item]) -> MassFailure? {
        let stored: MassFailure? = reading.view.uptime?.massFailure
        guard sender.isImmediate || alerting.contains(where: \.details.isAssumed) else { return stored }
        let held: WallTime? = entry(.mostServersDown).flatMap { WallTime(alertLabel: $0.alert.labels["incident"]) }
        return MassFailure(reading.overview, alerting: alerting.map(PagingOutage.init), after: held ?? stored?.incident)
    }
}
