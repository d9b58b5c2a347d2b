public import RaftCore

/// A leader's helper: keeps the newest report of each place, and says what a round must hold about targets.
///
/// One is made at each start of leadership. It looks at the targets only when a report has come or a wait is over, so that it costs
/// nothing at other inputs.
public struct RosterPlanner: Equatable, Sendable {
    public let timing: RosterTiming
    private let leadingSince: MonotonicInstant
    private var reports = NodeMap<ProberPanel.Arrival>()
    private var panel: ProberPanel
    private var warner: WarningPlanner
    /// Since when too few places can judge; nil while enough can.
    private var blindSince: MonotonicInstant?
    /// When a round last had only targets that came back. A thousand that return within seconds need no round each.
    private var lastRecovery: MonotonicInstant?
    /// Something may have to be decided from then on.
    private var lookAgain: MonotonicInstant

    /// - Parameter lastView: when this node last applied a round of an earlier leader.
    public init(timing: RosterTiming = .standard, leadingSince: MonotonicInstant, lastView: MonotonicInstant? = nil) {
        panel = ProberPanel(timing: timing, lastView: lastView)
        warner = WarningPlanner(timing: timing)
        self.timing = timing
        self.leadingSince = leadingSince
        lookAgain = leadingSince
    }

    /// A place's report, the leader's own included. Replaces the one before.
    public mutating func received(_ report: TargetReport, at instant: MonotonicInstant) {
        reports[report.observer] = ProberPanel.Arrival(report: report, at: instant)
        lookAgain = min(lookAgain, instant)
    }

    /// The roster has changed, so that reports may mean something else.
    public mutating func rosterChanged(at instant: MonotonicInstant) { lookAgain = min(lookAgain, instant) }

    /// When `plan` may have something to say without a new report.
    var nextDue: MonotonicInstant { lookAgain }

    /// The fresh reports.
    public func reports(at now: MonotonicInstant) -> [TargetReport] {
        reports.filter { now < $0.value.at + timing.reportFreshness }.map(\.value.report)
    }

    /// The verdicts and warnings that a round must hold now; nil when there are none.
    ///
    /// - Parameters:
    ///   - view: with everything applied that is in the log.
    ///   - time: of the round.
    public mutating func plan(_ view: ClusterHealthView, time: ClusterTime, at now: MonotonicInstant) -> RosterRound? {
        let (roster, voters): (Roster, [NodeID]) = (view.roster, view.membership?.voters ?? [])
        guard now >= lookAgain else { return nil }
        lookAgain = .never
        guard !roster.rows.isEmpty else { return nil }
        let fresh = reports.filter { now < $0.value.at + timing.reportFreshness }
        // A report that ends its freshness may change what the others mean.
        if let oldest = fresh.map(\.value.at).min() { lookAgain = oldest + timing.reportFreshness }
        let reporting = voters.count { voter in fresh.contains { $0.id == voter } }
        guard reporting >= Quorum.majority(of: voters.count) else {
            // A new leader has not heard all places yet.
            let allHeard = leadingSince + timing.reportFreshness
            guard now >= allHeard else {
                lookAgain = min(lookAgain, allHeard)
                return nil
            }
            return blindness(roster, at: now)
        }
        let places = panel.voting(fresh.map(\.value), of: voters, roster, at: now)
        var round: RosterRound = verdicts(roster, places, voters: voters, at: now) ?? RosterRound()
        round.warnings = warner.plan(
            roster, reports: fresh.map(\.value.report), voting: places.map(\.report), voters: voters,
            down: voters.filter { view.rows[$0]?.isUp == false }, time: time, at: now)
        return round == RosterRound() ? nil : round
    }

    private mutating func verdicts(_ roster: Roster, _ places: [RosterRule.Place], voters: [NodeID], at now: MonotonicInstant)
        -> RosterRound?
    {
        guard places.count >= RosterRule.needed(fit: places.count, voters: voters.count) else { return blindness(roster, at: now) }
        blindSince = nil
        let finding = RosterRule.judge(roster, places: places, voters: voters.count, timing: timing)
        if let wait = finding.waitTenths { lookAgain = min(lookAgain, now + .milliseconds(100 * Int64(wait))) }
        var round = RosterRound(isBlind: roster.isBlind ? false : nil, verdicts: finding.verdicts)
        (round.dataLost, round.dataRegained) = (finding.dataLost, finding.dataRegained)
        guard round != RosterRound() else { return nil }
        if !roster.isBlind, finding.verdicts.allSatisfy(\.isUp) {
            if let last = lastRecovery, now < last + timing.second {
                lookAgain = min(lookAgain, last + timing.second)
                return nil
            }
            lastRecovery = now
        }
        round.fit = places.reduce(0) { $0 | $1.bit }
        return round
    }

    /// Too few probers vote.
    ///
    /// - Returns: the round that says so, once it has lasted.
    private mutating func blindness(_ roster: Roster, at now: MonotonicInstant) -> RosterRound? {
        let since = blindSince ?? now
        blindSince = since
        guard !roster.isBlind else { return nil }
        guard now >= since + timing.blindAfter else {
            lookAgain = min(lookAgain, since + timing.blindAfter)
            return nil
        }
        return RosterRound(isBlind: true)
    }
}
