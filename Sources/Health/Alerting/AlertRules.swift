public import ClusterHealth
import RaftCore
import Redaction

/// Turns views into alerts, as `rules/quorum.rules.yml` does with scrapes. `BothPathsTests` compares the two.
///
///     rules.adopt(alertsThatAlertmanagerHas)
///     rules.evaluate(view, titles: titles)
///     rules.firing
public struct AlertRules: Sendable {
    let sender: AlertSender
    /// Ascending by subject.
    private var entries: [Entry] = []
    private(set) var annotator: AlertAnnotator = AlertAnnotator()
    private var warnings: WarningRules
    private var findings: FindingRules

    private struct Entry {
        var alert: Alert
        /// What the alert of a target was made from. Making thousands anew for each view would cost too much.
        var source: (target: Target, title: String, start: WallTime)?
    }

    private static let flappingHold: Duration = .seconds(300)
    /// How long the probers may need to find a target up that was repaired at the end of its maintenance.
    private static let shortestHoldAfterMaintenance: Duration = .seconds(10)

    public init(_ sender: AlertSender) { (self.sender, warnings, findings) = (sender, WarningRules(sender), FindingRules(sender)) }

    /// Sorted, as `Outbox` needs them.
    public var firing: [Alert] { entries.map(\.alert) }

    /// Takes the alerts of a former leader as its own. They keep their labels, and fire on if the next view supports them.
    public mutating func adopt(_ found: [Alert]) {
        let unknown: [Entry] = found.filter { entry(about: $0.subject) == nil }.map { Entry(alert: $0) }
        entries = (entries + unknown).sorted { $0.alert.precedes($1.alert) }
    }

    /// - Parameters:
    ///   - titles: at the positions of the targets.
    ///   - tolerance: Raft's. The view does not show a voter that is up and does not keep up.
    ///   - reports: the probers' latest ones, which tell who has lost a target.
    /// - Complexity: O(targets + alerts × log alerts)
    public mutating func evaluate(
        _ view: ClusterHealthView, titles: [String], tolerance: Int? = nil, reports: [TargetReport] = [],
        probes: @escaping OwnProbes.Lookup = { _, _ in nil }
    ) {
        guard let time = view.clusterTime else { return entries = [] }
        let (overview, former): (RosterOverview, [Alert]) = (RosterOverview(view.roster, at: time), firing)
        var all: [Entry] = members(view, tolerance: tolerance, at: time) + targets(view, overview, titles, at: time)
        all += warnings.evaluate(view, overview, titles: titles, probes: probes, reports: reports, former: former).map { Entry(alert: $0) }
        all += findings.evaluate(view, at: time, former: former).map { Entry(alert: $0) }
        entries = all.sorted { $0.alert.precedes($1.alert) }
        annotator.observe(view, overview, titles: titles, firing: firing)
        for position in entries.indices {
            entries[position].alert = annotator.annotated(entries[position].alert, reports: reports, probes: probes)
        }
    }

    /// An alert that no longer fires, with the same labels and the annotations of its end, by the latest view.
    public func resolved(_ alert: Alert) -> Alert { annotator.resolved(alert, successor: entry(about: alert.subject)?.alert) }

    /// The same, or nil while its target or member is down again and has no alert yet. If that outage ends within its hold, no further
    /// notification follows, and the last one must not say that it is down.
    func finalResolve(_ alert: Alert) -> Alert? {
        let resolve: Alert = resolved(alert)
        let isAboutOne: Bool = alert.name == .serverDown || alert.name == .nodeDown
        return isAboutOne && resolve.outcome == .down && entry(about: alert.subject) == nil ? nil : resolve
    }

    /// The alert that fires about the same outage as another one, which a leader that could not read may have made with other labels.
    func counterpart(of alert: Alert) -> Alert? {
        guard let own = entry(about: alert.subject)?.alert else { return nil }
        guard alert.start != own.start, let course = annotator.course(of: alert) else { return own }
        return course.includes(alert) ? own : nil
    }

    private func entry(about subject: Alert.Subject) -> Entry? {
        let position: Int = entries.firstPosition { $0.alert.subject < subject }
        return position < entries.count && entries[position].alert.subject == subject ? entries[position] : nil
    }

    private func entry(_ name: Alert.Name, _ member: String = "") -> Entry? {
        entry(about: Alert.Subject(name: name.rawValue, member: member))
    }

    private func members(_ view: ClusterHealthView, tolerance known: Int?, at time: ClusterTime) -> [Entry] {
        let voters: [MemberRow] = view.rows.map(\.value).filter { $0.role == .voter }
        let tolerance: Int = min(known ?? .max, max(0, voters.count { $0.isUp != false } - (voters.count / 2 + 1)))
        return view.rows.compactMap { id, row in
            let former: Entry? = entry(.nodeDown, row.name)
            guard row.state == .down else { return row.state == .unknown ? former : nil }
            let held: Alert? = former.flatMap { OutageCourse(id, row, in: view).includes($0.alert) ? $0.alert : nil }
            guard held != nil || sender.isImmediate || .milliseconds(time.millisecondsSince(row.since)) >= sender.hold else { return nil }
            let since: String = held?.labels["since"] ?? (view.identifiesOutages ? row.sinceWall.alertLabel : "")
            return Entry(alert: sender.nodeDown(row, tolerance: tolerance).identified(by: since))
        }
    }

    private func targets(_ view: ClusterHealthView, _ overview: RosterOverview, _ titles: [String], at time: ClusterTime) -> [Entry] {
        let roster: Roster = overview.roster
        var kept: [(position: Int, entry: Entry)] = []
        var starting: [Int] = []
        var unknown: Int = 0
        for (position, state) in overview.states.enumerated() where state == .down || state == .unknown {
            let (row, target): (TargetRow, Target) = (roster.rows[position], roster.targets[position])
            if let held = entry(.serverDown, target.name), let entry = keep(held, row, target, titles[position], view) {
                kept.append((position, entry))
                if state == .unknown { unknown += 1 }
            } else if sender.isImmediate ? row.isUp == false : state == .down && hasOutlastedHold(row, view, at: time) {
                starting.append(position)
            }
        }
        let down: Int = overview.count(.down) + unknown
        let isMost: Bool = overview.isMost(down, unknownAsDown: unknown)
        for position in starting {
            let (row, target): (TargetRow, Target) = (roster.rows[position], roster.targets[position])
            // By the history, so that an alert that all Alertmanagers have lost returns to the group whose page has left.
            let course: OutageCourse = OutageCourse(row, in: view)
            let unbroken: OutageCourse = course.withoutLongGap(at: view.wallTime)
            let incident: String = unbroken.incident(of: row, events: roster.events).alertLabel
            // For routes that group by `since`. A second outage in one incident must not get the labels of the first.
            let sharesStart: Bool = isMost && course.hasNotRecovered(since: incident)
            let outage: AlertSender.Outage = AlertSender.Outage(
                address: Redaction.text(target.address), reason: (row.problem ?? .silent).label,
                since: sharesStart ? incident : unbroken.start, incident: incident)
            let alert: Alert = sender.serverDown(target, titles[position], outage)
            kept.append((position, Entry(alert: alert, source: (target, titles[position], row.sinceWall))))
        }
        let held: Entry? = entry(.mostServersDown)
        guard !roster.isBlind else { return kept.map(\.entry) + (held.flatMap { kept.isEmpty ? nil : [$0] } ?? []) }
        let isAnyUp: Bool = overview.count(.up) + overview.count(.flapping) > 0
        // It has the hold too: it starts when most targets alert.
        guard held == nil ? overview.isMost(kept.count, unknownAsDown: unknown) : isMost,
            let incident = massIncident(overview, alerting: kept, held: held, isAnyUp: isAnyUp)
        else { return kept.map(\.entry) }
        let newestFirst: [Alert] = kept.sorted {
            (roster.rows[$1.position].since, $0.position) < (roster.rows[$0.position].since, $1.position)
        }
        .map(\.entry.alert)
        let all: Int = roster.rows.count - overview.count(.maintenance)
        return kept.map(\.entry) + [Entry(alert: sender.mostServersDown(newestFirst, down: down, of: all, incident: incident))]
    }

    /// The hold starts again at the end of a maintenance. The history knows that under any leader.
    private func hasOutlastedHold(_ row: TargetRow, _ view: ClusterHealthView, at time: ClusterTime) -> Bool {
        let hold: Duration = row.isFlapping(at: time) ? max(sender.hold, Self.flappingHold) : sender.hold
        guard .milliseconds(time.millisecondsSince(row.since)) >= hold else { return false }
        let milliseconds: Int64 = max(sender.hold, Self.shortestHoldAfterMaintenance).wholeNanoseconds / 1_000_000
        return view.uptime.map { $0.targets.totals(of: UInt64(row.id.rawValue), last: milliseconds).maintenance == 0 } ?? true
    }

    /// An alert keeps its address, cause, times and settings, and follows the other labels. Nil when its outage has ended.
    private func keep(_ held: Entry, _ row: TargetRow, _ target: Target, _ title: String, _ view: ClusterHealthView) -> Entry? {
        guard let isUp = row.isUp else { return held }
        guard !isUp else { return nil }
        if let source = held.source, source == (target, title, row.sinceWall) { return held }
        guard OutageCourse(row, in: view).includes(held.alert) else { return nil }
        let alert: Alert = sender.serverDown(target, title, AlertSender.Outage(of: held.alert), held: held.alert)
        return Entry(
            alert: alert.setting(["down_since": held.alert.annotations.value(of: "down_since")]), source: (target, title, row.sinceWall))
    }

    /// The incident in which most targets were lost, or later the last of them. Nil until a target of it alerts, so that the two share a
    /// notification.
    private func massIncident(_ overview: RosterOverview, alerting: [(position: Int, entry: Entry)], held: Entry?, isAnyUp: Bool) -> String?
    {
        let rows: [TargetRow] = overview.roster.rows
        guard let latestAlert = alerting.map({ rows[$0.position].sinceWall }).max() else { return nil }
        var incidents: [WallTime?] = rows.indices.map { overview.states[$0] == .down ? rows[$0].incident : nil }
        guard let former = held?.alert.labels.value(of: "incident") else {
            guard let latest = incidents.compactMap({ $0 }).max(), latest <= latestAlert else { return nil }
            let own: [String] = alerting.filter { rows[$0.position].incident == latest }.map { $0.entry.alert.labels["incident"] }
            return own.max() ?? latest.alertLabel
        }
        guard !isAnyUp else { return former }
        // The row of a target that has moved has a later incident than its alert.
        for (position, _) in alerting { incidents[position] = nil }
        let alerted: [String] = alerting.compactMap { $0.entry.alert.labels.value(of: "incident") }
        return (alerted + [former, incidents.compactMap { $0 }.max()?.alertLabel ?? former]).max()
    }
}
