import ClusterHealth
import Findings
import RaftCore
import StatusDocuments

/// The part of `AlertRules` about the warnings of targets, and about targets that have no data.
///
/// Each condition must last for some time before it alerts, as with `for` in a Prometheus rule. The exception is a warning that stands in
/// for a page. A new leader restarts the wait, unless the alert already fires or the view records when the wait began (see `unwatched`).
struct WarningRules: Sendable {
    private let sender: AlertSender
    /// The conditions that currently hold, pending or firing, sorted by subject.
    private var conditions: [Condition] = []

    private struct Condition {
        let subject: Alert.Subject
        var since: ClusterTime
        /// The inputs from which a target's alert was made. They include the current minute, so the alert's figures are refreshed only once
        /// a minute. Refreshing them more often would cause more posts.
        var source: (target: Target, title: String, parent: String?, minute: UInt64)?
    }

    /// The inputs of one evaluation.
    private struct Moment {
        let reading: ViewReading
        let time: ClusterTime
        let wall: WallTime
        let probes: OwnProbes.Lookup
        let reports: [TargetReport]
        /// The alerts that were firing before this evaluation, ascending by subject.
        let former: [Alert]

        func held(_ subject: Alert.Subject) -> Alert? { former.position(of: subject, by: \.subject).map { former[$0] } }
    }

    private typealias Result = (condition: Condition, alert: Alert?)

    /// `targetWait` is how long a warning waits before it alerts, and `unwatchedWait` is the same for `QuorumServersUnwatched`. Both match
    /// the Prometheus rules unless the operator has set a shorter hold. `unwatchedWait` has a minimum, because a restart of all probers
    /// must not page.
    private var targetWait: Duration { min(sender.hold * 2, .seconds(60)) }
    private var unwatchedWait: Duration { max(targetWait * 2, .seconds(30)) }

    init(_ sender: AlertSender) { self.sender = sender }

    /// - Parameter former: the alerts that were firing before this evaluation, sorted.
    mutating func evaluate(
        _ due: DueList, _ reading: ViewReading, probes: @escaping OwnProbes.Lookup, reports: [TargetReport], former: [Alert]
    ) -> [Alert] {
        let view: ClusterHealthView = reading.view
        guard let time = view.clusterTime, let wall = view.wallTime else { return [] }
        let moment: Moment = Moment(reading: reading, time: time, wall: wall, probes: probes, reports: reports, former: former)
        var results: [Result] = due.unwatched.map { [unwatched($0, at: moment)] } ?? []
        for loss in due.losses {
            let condition: Condition = condition(loss.name, loss.own["probers"], at: moment)
            let alert: Alert = sender.probersMissing(loss).identified(by: since(condition, at: moment))
            results.append((condition, isDue(condition, after: targetWait, at: moment) ? alert : nil))
        }
        for warning in due.warnings where sender.isImmediate || warning.row.posting.applies(in: view, sendsWarnings: sender.sendsWarnings) {
            results.append(target(warning, at: moment))
        }
        conditions = results.map(\.condition).sorted { $0.subject < $1.subject }
        return results.compactMap(\.alert)
    }

    private func condition(_ name: String, _ member: String, at moment: Moment) -> Condition {
        let subject: Alert.Subject = Alert.Subject(name: name, member: member)
        return conditions.position(of: subject, by: \.subject).map { conditions[$0] } ?? Condition(subject: subject, since: moment.time)
    }

    private func isDue(_ condition: Condition, after wait: Duration, at moment: Moment) -> Bool {
        sender.isImmediate || .milliseconds(moment.time.millisecondsSince(condition.since)) >= wait || moment.held(condition.subject) != nil
    }

    /// The label `since`, which distinguishes this page from an earlier one about the same subject. Only the leader that first saw the
    /// condition knows the time, so an adopted alert keeps its label.
    private func since(_ condition: Condition, at moment: Moment) -> String {
        if let held = moment.held(condition.subject) { return held.labels["since"] }
        guard !sender.isImmediate else { return "" }
        return WallTime(milliseconds: moment.wall.milliseconds &- Int64(clamping: moment.time.millisecondsSince(condition.since)))
            .alertLabel
    }

    private func unwatched(_ due: DueAlert, at moment: Moment) -> Result {
        let targetSet: TargetSet = moment.reading.view.targetSet
        var condition: Condition = condition(due.name, "", at: moment)
        // If too few probers are ready (`isBlind`), count the wait from when that began, so that a change of leader does not postpone the
        // alert. Skip this if every target has the label `quorum_probers`, because `QuorumProbersMissing` may then already have alerted for
        // that period.
        if moment.reading.isBlind, targetSet.proberGroups.contains(where: { $0.names == nil }),
            let event = targetSet.events.last(where: { $0.kind == .blind })
        {
            condition.since = min(condition.since, event.clusterTime)
        }
        let alert: Alert = sender.serversUnwatched(due, moment.reading).identified(by: since(condition, at: moment))
        return (condition, isDue(condition, after: unwatchedWait, at: moment) ? alert : nil)
    }

    private func target(_ warning: DueList.Warning, at moment: Moment) -> Result {
        let status: TargetStatus = moment.reading[warning.position]
        let id: TargetID = status.id
        let target: Target = status.target
        var condition: Condition = condition(warning.row.alert, target.name, at: moment)
        guard warning.row.standsInForPage || isDue(condition, after: targetWait, at: moment) else { return (condition, nil) }
        let held: Alert? = moment.held(condition.subject)
        let minute: UInt64 = moment.time.milliseconds / 60_000
        if let held, let source = condition.source, source == (target, warning.title, warning.parent, minute) { return (condition, held) }
        condition.source = (target, warning.title, warning.parent, minute)
        // The view records only when a target's newest warning was raised. If this node saw this warning earlier, use that earlier time.
        let raisedAt: ClusterTime = min(condition.since, moment.reading.view.targetSet.warnings.item(of: id)?.raisedAt ?? condition.since)
        let age: Int64 = Int64(clamping: moment.time.millisecondsSince(raisedAt))
        let facts: AlertSender.WarningFacts = AlertSender.WarningFacts(
            raisedAt: WallTime(milliseconds: moment.wall.milliseconds &- age), now: moment.wall, probes: moment.probes(id, target),
            losses: warning.row.kind == "partial" ? moment.reports.losses(of: id, in: moment.reading.view) : [],
            downSince: warning.row.standsInForPage ? status.outage?.since : nil)
        return (condition, sender.warning(warning, facts, continuing: held))
    }
}
