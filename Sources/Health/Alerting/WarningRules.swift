public import ClusterHealth
import Findings
import RaftCore

/// The part of `AlertRules` about the warnings of targets, and about targets that have no data.
///
/// Each finding has to last before it alerts, as with `for` in a Prometheus rule. A new leader waits anew, unless the alert fires already.
struct WarningRules: Sendable {
    private let sender: AlertSender
    /// Ascending by subject.
    private var findings: [Finding] = []

    private struct Finding {
        let subject: Alert.Subject
        var since: ClusterTime
        /// What the alert of a target was made from. Its figures change once a minute, because each change is posted.
        var source: (target: Target, title: String, minute: UInt64)?
    }

    /// What one evaluation works on.
    private struct Moment {
        let view: ClusterHealthView
        let overview: RosterOverview
        let time: ClusterTime
        let wall: WallTime
        let probes: OwnProbes.Lookup
        let reports: [TargetReport]
        /// The alerts that have fired so far, ascending by subject.
        let former: [Alert]

        func held(_ subject: Alert.Subject) -> Alert? { former.position(of: subject, by: \.subject).map { former[$0] } }

        /// The probers that have lost a target, each with the reason, ascending.
        func losses(of target: TargetID) -> [(prober: String, reason: String)] {
            reports.compactMap { report -> (prober: String, reason: String)? in
                guard let name = view.rows[report.observer]?.name, let position = report.exceptions.position(of: target, by: \.target),
                    report.exceptions[position].stage == .lost
                else { return nil }
                return (name, report.exceptions[position].problem.label)
            }.sorted { $0 < $1 }
        }

        func isDown(_ position: Int) -> Bool {
            let name: String = view.outage(ofTargetAt: position)?.page?.subject.name ?? overview.roster.targets[position].name
            return held(Alert.Subject(name: Alert.Name.serverDown.rawValue, member: name)) != nil
        }
    }

    private typealias Result = (finding: Finding, alert: Alert?)

    private static let names: [(kind: TargetWarnings, name: Alert.Name)] = [
        (.unreliable, .serverUnreliable), (.slow, .serverSlow), (.partial, .serverPartial), (.certificate, .certificateEnds),
        (.fallback, .serverFallback),
    ]

    /// Those of the rules, unless the operator wants quicker alerts. A start of all probers must not page, so that wait has a floor.
    private var targetWait: Duration { min(sender.hold * 2, .seconds(60)) }
    private var unwatchedWait: Duration { max(targetWait * 2, .seconds(30)) }

    init(_ sender: AlertSender) { self.sender = sender }

    /// - Parameter former: all alerts that have fired so far, sorted.
    mutating func evaluate(
        _ view: ClusterHealthView, _ overview: RosterOverview, titles: [String], probes: @escaping OwnProbes.Lookup,
        reports: [TargetReport], former: [Alert]
    ) -> [Alert] {
        guard let time = view.clusterTime, let wall = view.wallTime else { return [] }
        let moment: Moment = Moment(
            view: view, overview: overview, time: time, wall: wall, probes: probes, reports: reports, former: former)
        let losses: [ProberLoss] = overview.count(.unknown) > 0 ? view.proberLosses : []
        var results: [Result] = unwatched(besides: losses, at: moment).map { [$0] } ?? []
        for loss in losses where !loss.isPlanned {
            let finding: Finding = finding(.probersMissing, loss.probers, at: moment)
            let alert: Alert = sender.probersMissing(loss, titles: titles).identified(by: since(finding, at: moment))
            results.append((finding, isDue(finding, after: targetWait, at: moment) ? alert : nil))
        }
        if sender.isImmediate || sender.sendsWarnings && view.supportsWarningAlerts {
            results += targets(titles, at: moment)
        }
        findings = results.map(\.finding).sorted { $0.subject < $1.subject }
        return results.compactMap(\.alert)
    }

    private func finding(_ name: Alert.Name, _ member: String, at moment: Moment) -> Finding {
        let subject: Alert.Subject = Alert.Subject(name: name.rawValue, member: member)
        return findings.position(of: subject, by: \.subject).map { findings[$0] } ?? Finding(subject: subject, since: moment.time)
    }

    private func isDue(_ finding: Finding, after wait: Duration, at moment: Moment) -> Bool {
        sender.isImmediate || .milliseconds(moment.time.millisecondsSince(finding.since)) >= wait || moment.held(finding.subject) != nil
    }

    /// The label that tells a page from an earlier one about the same. Only the leader that made the finding knows it.
    private func since(_ finding: Finding, at moment: Moment) -> String {
        if let held = moment.held(finding.subject) { return held.labels["since"] }
        guard moment.view.identifiesOutages, !sender.isImmediate else { return "" }
        return WallTime(milliseconds: moment.wall.milliseconds &- Int64(clamping: moment.time.millisecondsSince(finding.since))).alertLabel
    }

    private func unwatched(besides losses: [ProberLoss], at moment: Moment) -> Result? {
        let roster: Roster = moment.view.roster
        let lacksMostData: Bool = moment.view.lacksMostData(
            moment.overview, besides: losses, isDown: moment.isDown,
            isProbed: { moment.probes(roster.rows[$0].id, roster.targets[$0]) != nil })
        guard lacksMostData else { return nil }
        var finding: Finding = finding(.serversUnwatched, "", at: moment)
        // So that leader changes do not put the page off. Where all targets name probers, a loss may have explained that time.
        if roster.isBlind, roster.proberGroups.contains(where: { $0.names == nil }),
            let event = roster.events.last(where: { $0.kind == .blind })
        {
            finding.since = min(finding.since, event.clusterTime)
        }
        let alert: Alert = sender.serversUnwatched(moment.view).identified(by: since(finding, at: moment))
        return (finding, isDue(finding, after: unwatchedWait, at: moment) ? alert : nil)
    }

    private func targets(_ titles: [String], at moment: Moment) -> [Result] {
        var results: [Result] = []
        for (position, row) in moment.view.roster.rows.enumerated() where moment.overview.states[position] != .maintenance {
            if row.isFlapping(at: moment.time), !moment.isDown(position) {
                results.append(target(position, titles[position], .serverFlapping, at: moment))
            }
            for (kind, name) in Self.names where moment.overview.warnings[position].contains(kind) {
                results.append(target(position, titles[position], name, at: moment))
            }
        }
        return results
    }

    private func target(_ position: Int, _ title: String, _ name: Alert.Name, at moment: Moment) -> Result {
        let (id, target): (TargetID, Target) = (moment.view.roster.rows[position].id, moment.view.roster.targets[position])
        var finding: Finding = finding(name, target.name, at: moment)
        guard isDue(finding, after: targetWait, at: moment) else { return (finding, nil) }
        let (held, minute): (Alert?, UInt64) = (moment.held(finding.subject), moment.time.milliseconds / 60_000)
        if let held, let source = finding.source, source == (target, title, minute) { return (finding, held) }
        finding.source = (target, title, minute)
        // The view has only the time of a target's latest warning.
        let raisedAt: ClusterTime = min(finding.since, moment.view.roster.warnings.item(of: id)?.raisedAt ?? finding.since)
        let age: Int64 = Int64(clamping: moment.time.millisecondsSince(raisedAt))
        let facts: AlertSender.WarningFacts = AlertSender.WarningFacts(
            raisedAt: WallTime(milliseconds: moment.wall.milliseconds &- age), now: moment.wall, probes: moment.probes(id, target),
            losses: name == .serverPartial ? moment.losses(of: id) : [])
        return (finding, sender.warning(name, target, title, facts, continuing: held))
    }
}

extension ClusterHealthView {
    /// Whether every member would continue and resolve the alerts about warnings. Version 0.2.0 ignores them until they expire.
    public var supportsWarningAlerts: Bool { member(below: FeatureLevel.warningAlerts) == nil }
}
