public import ClusterHealth
import RaftCore
import Redaction

/// Turns views into alerts, as `rules/quorum.rules.yml` does with scrapes. `BothPathsTests` compares the two.
///
///     rules.adopt(alertsThatAlertmanagerHas)
///     rules.evaluate(view, titles: titles)
///     rules.firing
public struct AlertRules: Sendable {
    private let sender: AlertSender
    /// Ascending by subject.
    private var entries: [Entry] = []
    private var annotator: AlertAnnotator = AlertAnnotator()

    private struct Entry {
        var alert: Alert
        /// What the alert of a target was made from. Making thousands anew for each view would cost too much.
        var source: (target: Target, title: String)?
    }

    private static let flappingHold: Duration = .seconds(300)

    public init(_ sender: AlertSender) { self.sender = sender }

    /// Sorted, as `Outbox` needs them.
    public var firing: [Alert] { entries.map(\.alert) }

    /// Takes the alerts of a former leader as its own. They keep their labels, and fire on if the next view supports them.
    public mutating func adopt(_ found: [Alert]) {
        let unknown: [Entry] = found.filter { entry(about: $0.subject) == nil }.map { Entry(alert: $0) }
        entries = (entries + unknown).sorted { $0.alert.precedes($1.alert) }
    }

    /// - Parameter titles: at the positions of the targets.
    /// - Complexity: O(targets + alerts × log alerts)
    public mutating func evaluate(_ view: ClusterHealthView, titles: [String]) {
        guard let time = view.clusterTime else { return entries = [] }
        let all: [Entry] = members(view, at: time) + targets(RosterOverview(view.roster, at: time), titles, at: time)
        entries = all.sorted { $0.alert.precedes($1.alert) }
        annotator.observe(view, titles: titles, firing: firing)
        for position in entries.indices { entries[position].alert = annotator.annotated(entries[position].alert) }
    }

    /// An alert that no longer fires, with the same labels and the annotations of its end, by the latest view.
    public func resolved(_ alert: Alert) -> Alert { annotator.resolved(alert, isReplaced: entry(about: alert.subject) != nil) }

    private func entry(about subject: Alert.Subject) -> Entry? {
        let position: Int = entries.firstPosition { $0.alert.subject < subject }
        return position < entries.count && entries[position].alert.subject == subject ? entries[position] : nil
    }

    private func entry(_ name: Alert.Name, _ member: String = "") -> Entry? {
        entry(about: Alert.Subject(name: name.rawValue, member: member))
    }

    private func members(_ view: ClusterHealthView, at time: ClusterTime) -> [Entry] {
        let voters: [MemberRow] = view.rows.map(\.value).filter { $0.role == .voter }
        let tolerance: Int = max(0, voters.count { $0.isUp != false } - (voters.count / 2 + 1))
        return view.rows.compactMap { _, row in
            let held: Entry? = entry(.nodeDown, row.name)
            guard row.state == .down else { return row.state == .unknown ? held : nil }
            guard held != nil || .milliseconds(time.millisecondsSince(row.since)) >= sender.hold else { return nil }
            return Entry(alert: sender.nodeDown(row, tolerance: tolerance))
        }
    }

    private func targets(_ overview: RosterOverview, _ titles: [String], at time: ClusterTime) -> [Entry] {
        let roster: Roster = overview.roster
        var kept: [(position: Int, entry: Entry)] = []
        var starting: [Int] = []
        var down: Int = overview.count(.down)
        for (position, state) in overview.states.enumerated() where state == .down || state == .unknown {
            let (row, target): (TargetRow, Target) = (roster.rows[position], roster.targets[position])
            let hold: Duration = row.isFlapping(at: time) ? max(sender.hold, Self.flappingHold) : sender.hold
            if let held = entry(.serverDown, target.name), let entry = keep(held, row, target, titles[position]) {
                kept.append((position, entry))
                if state == .unknown { down += 1 }
            } else if state == .down, .milliseconds(time.millisecondsSince(row.since)) >= hold {
                starting.append(position)
            }
        }
        let up: Int = overview.count(.up) + overview.count(.flapping)
        let isMost: Bool = down > 2 && down * 100 >= (down + up) * 55
        for position in starting {
            let (row, target): (TargetRow, Target) = (roster.rows[position], roster.targets[position])
            let incident: WallTime = row.incident ?? row.sinceWall
            let outage: AlertSender.Outage = AlertSender.Outage(
                address: Redaction.text(target.address), reason: (row.problem ?? .silent).label,
                since: (isMost ? incident : row.sinceWall).alertLabel, incident: incident.alertLabel)
            kept.append((position, Entry(alert: sender.serverDown(target, titles[position], outage), source: (target, titles[position]))))
        }
        let held: Entry? = entry(.mostServersDown)
        guard !roster.isBlind else { return kept.map(\.entry) + (held.flatMap { kept.isEmpty ? nil : [$0] } ?? []) }
        guard isMost, let incident = massIncident(overview, alerting: kept.map(\.position), held: held, isAnyUp: up > 0) else {
            return kept.map(\.entry)
        }
        let all: Int = roster.rows.count - overview.count(.maintenance)
        return kept.map(\.entry) + [Entry(alert: sender.mostServersDown(kept.map(\.entry.alert), down: down, of: all, incident: incident))]
    }

    /// An alert keeps its cause and its times, and follows the target's labels. Nil when it is about an outage that has ended.
    private func keep(_ held: Entry, _ row: TargetRow, _ target: Target, _ title: String) -> Entry? {
        guard let isUp = row.isUp else { return held }
        guard !isUp else { return nil }
        if let source = held.source, source == (target, title) { return held }
        let outage: AlertSender.Outage = AlertSender.Outage(of: held.alert)
        guard outage.address == Redaction.text(target.address), outage.incident == row.incident?.alertLabel else { return nil }
        return Entry(alert: sender.serverDown(target, title, outage), source: (target, title))
    }

    /// The incident in which most targets were lost, or later the last of them. Nil until a target of it alerts, so that the two share a
    /// notification.
    private func massIncident(_ overview: RosterOverview, alerting: [Int], held: Entry?, isAnyUp: Bool) -> String? {
        let rows: [TargetRow] = overview.roster.rows
        guard let latestAlert = alerting.map({ rows[$0].sinceWall }).max() else { return nil }
        let latest: WallTime? = rows.indices.compactMap { overview.states[$0] == .down ? rows[$0].incident : nil }.max()
        guard let former = held?.alert.labels.value(of: "incident") else {
            return latest.flatMap { $0 <= latestAlert ? $0.alertLabel : nil }
        }
        return isAnyUp ? former : max(former, latest?.alertLabel ?? former)
    }
}
