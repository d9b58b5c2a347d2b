public import RaftCore

/// A leader's helper: keeps the newest report of each place, and says what a round must hold about targets.
///
/// One is made at each start of leadership. It looks at the targets only when a report has come or a wait is over, so that it costs
/// nothing at other inputs.
public struct RosterPlanner: Equatable, Sendable {
    public let timing: RosterTiming
    private let leadingSince: MonotonicInstant
    private var reports = NodeMap<ProberPanel.Arrival>()
    private var benches: [Bench] = []
    /// When this leader or the one before it last judged the targets.
    private var lastView: MonotonicInstant?
    private var warner: WarningPlanner
    /// When a round last had only targets that came back. A thousand that return within seconds need no round each.
    private var lastRecovery: MonotonicInstant?
    /// Something may have to be decided from then on.
    private var lookAgain: MonotonicInstant

    /// By the latest reports.
    public private(set) var tolerance: TargetTolerance?

    /// What is remembered of one set of probers.
    private struct Bench: Equatable, Sendable {
        let set: ProberSet
        var panel: ProberPanel
        /// Since when too few places can judge; nil while enough can.
        var blindSince: MonotonicInstant?
    }

    /// - Parameter lastView: when this node last applied a round of an earlier leader.
    public init(timing: RosterTiming = .standard, leadingSince: MonotonicInstant, lastView: MonotonicInstant? = nil) {
        self.lastView = lastView
        warner = WarningPlanner(timing: timing)
        self.timing = timing
        self.leadingSince = leadingSince
        lookAgain = leadingSince
    }

    /// A place's report, the leader's own included. Replaces the one before.
    ///
    /// While thousands of targets fail, reports come faster than a busy leader can judge them, and would leave it no time for heartbeats.
    /// So a report waits 50 ms for each 2,000 exceptions, and one look serves all that have come meanwhile.
    public mutating func received(_ report: TargetReport, at instant: MonotonicInstant) {
        reports[report.observer] = ProberPanel.Arrival(report: report, at: instant)
        lookAgain = min(lookAgain, instant + timing.second / 20 * (report.exceptions.count / 2_000))
    }

    /// The roster has changed, so that reports may mean something else.
    public mutating func rosterChanged(at instant: MonotonicInstant) { lookAgain = min(lookAgain, instant) }

    /// When `plan` may have something to say without a new report.
    var nextDue: MonotonicInstant { lookAgain }

    /// The fresh reports.
    public func reports(at now: MonotonicInstant) -> [TargetReport] {
        reports.filter { now < $0.value.at + timing.reportFreshness }.map(\.value.report)
    }

    /// The fresh reports, with their times of recovery as of now.
    public func agedReports(at now: MonotonicInstant) -> [TargetReport] {
        reports.values.filter { now < $0.at + timing.reportFreshness }.map { arrival in
            var report: TargetReport = arrival.report
            for index in report.exceptions.indices where report.exceptions[index].recoveryTenths != nil {
                report.exceptions[index].recoveryTenths? &+= Int32(clamping: (now - arrival.at).tenths)
            }
            return report
        }
    }

    /// The verdicts and warnings that a round must hold now; nil when there are none.
    ///
    /// - Parameters:
    ///   - view: with everything applied that is in the log.
    ///   - time: of the round.
    public mutating func plan(_ view: ClusterHealthView, time: ClusterTime, at now: MonotonicInstant) -> RosterRound? {
        let (roster, voters): (Roster, [NodeID]) = (view.roster, view.membership?.voters ?? [])
        guard now >= lookAgain else { return nil }
        (lookAgain, tolerance) = (.never, nil)
        guard !roster.rows.isEmpty else { return nil }
        let fresh = reports.filter { now < $0.value.at + timing.reportFreshness }
        // A report that ends its freshness may change what the others mean.
        if let oldest = fresh.map(\.value.at).min() { lookAgain = oldest + timing.reportFreshness }
        let heard: [ProberPanel.Heard] = heard(fresh.map(\.value), of: voters, roster)
        let hasMajority: Bool = heard.count >= Quorum.majority(of: voters.count)
        let sets: [(set: ProberSet, positions: [Int])] = roster.proberSets(in: view.membership)
        benches = sets.map { set, _ in
            benches.first { $0.set.isSame(as: set) } ?? Bench(set: set, panel: ProberPanel(timing: timing, lastView: lastView))
        }
        var juries: [RosterRule.Jury] = []
        for (number, (set, positions)) in sets.enumerated() {
            let all: ProberPanel? = number > 0 && sets[0].set.isAll ? benches[0].panel : nil
            let places =
                hasMajority ? benches[number].panel.voting(heard, of: set.voters, roster.rows, positions, beside: all, at: now) : []
            juries.append(RosterRule.Jury(set: set, positions: positions, places: places))
        }
        var round: RosterRound = verdicts(roster, juries, heard: hasMajority ? heard.map(\.arrival.report.observer) : [], at: now)
        if hasMajority {
            lastView = now
            round.warnings = warner.plan(
                roster, reports: fresh.map(\.value.report), juries: juries, voters: voters,
                down: voters.filter { view.rows[$0]?.isUp == false }, time: time, known: view.knownWarnings, at: now)
        }
        return round == RosterRound() ? nil : round
    }

    private func heard(_ fresh: [ProberPanel.Arrival], of voters: [NodeID], _ roster: Roster) -> [ProberPanel.Heard] {
        var heard: [ProberPanel.Heard] = []
        for (position, voter) in voters.prefix(UInt8.bitWidth).enumerated() {
            guard let arrival = fresh.first(where: { $0.report.observer == voter }) else { continue }
            let known = heard.first { $0.classes != nil && $0.arrival.report.timing == arrival.report.timing }?.classes
            let classes: TimingClasses? =
                arrival.report.exceptions.isEmpty
                ? nil : known ?? TimingClasses(roster.targets, of: arrival.report.timing, defaults: timing)
            heard.append(ProberPanel.Heard(arrival: arrival, bit: 1 << UInt8(position), classes: classes))
        }
        return heard
    }

    /// - Parameter juries: at the positions of their benches.
    /// - Returns: an empty round when nothing changes.
    private mutating func verdicts(_ roster: Roster, _ juries: [RosterRule.Jury], heard: [NodeID], at now: MonotonicInstant) -> RosterRound
    {
        var (able, blind): ([RosterRule.Jury], [RosterRule.Jury]) = ([], [])
        let allHeard: MonotonicInstant = leadingSince + timing.reportFreshness
        for (number, jury) in juries.enumerated() {
            let deadline: MonotonicInstant
            if now < allHeard, jury.set.voters.count(where: heard.contains) < Quorum.majority(of: jury.set.voters.count) {
                // A new leader has not heard all places yet.
                deadline = allHeard
            } else if jury.places.count < jury.needed {
                let since: MonotonicInstant = benches[number].blindSince ?? now
                (benches[number].blindSince, deadline) = (since, since + timing.blindAfter)
            } else {
                benches[number].blindSince = nil
                able.append(jury)
                continue
            }
            if now < deadline { lookAgain = min(lookAgain, deadline) }
            if now >= deadline || roster.isBlind { blind.append(jury) }
        }
        guard blind.count < juries.count else { return RosterRound(isBlind: roster.isBlind ? nil : true) }
        let finding = RosterRule.judge(roster, juries: able, timing: timing)
        tolerance = finding.tolerance
        if let wait = finding.waitTenths { lookAgain = min(lookAgain, now + .milliseconds(100 * Int64(wait))) }
        var round = RosterRound(isBlind: roster.isBlind ? false : nil, verdicts: finding.verdicts)
        let unprobed: [TargetID] = blind.flatMap { $0.positions.compactMap { roster.rows[$0].hasNoData ? nil : roster.rows[$0].id } }
        (round.dataLost, round.dataRegained) = ((finding.dataLost + unprobed).sorted(), finding.dataRegained.sorted())
        guard round != RosterRound() else { return round }
        if !roster.isBlind, finding.verdicts.allSatisfy(\.isUp) {
            if let last = lastRecovery, now < last + timing.second {
                lookAgain = min(lookAgain, last + timing.second)
                return RosterRound()
            }
            lastRecovery = now
        }
        round.fit = finding.fit
        return round
    }
}
