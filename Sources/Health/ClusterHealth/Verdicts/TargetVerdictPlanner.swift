public import RaftCore

/// Runs on the leader. It keeps each prober's latest report, and decides what the next round says about targets.
///
/// Each new leader creates its own planner. The planner examines the targets only when a report has arrived, the target set has changed or
/// a wait has ended, so other inputs cost nothing. Even then it skips the targets that a `ReportSurvey` has found settled.
public struct TargetVerdictPlanner: Equatable, Sendable {
    public let timing: TargetSetTiming
    private let leadingSince: MonotonicInstant
    private var reports = NodeMap<ProberPanel.Arrival>()
    private var setStates: [SetState] = []
    private var surveys: [ReportSurvey] = []
    /// Only the test that compares this planner with a full pass turns this off.
    var skipsSettled: Bool = true
    /// When the targets were last judged, by this leader or by the previous leader.
    private var lastView: MonotonicInstant?
    private var warner: WarningPlanner
    /// When this planner last returned a round that declares no target down, for example a round with only recoveries. Such rounds are at
    /// least a second apart, so that a thousand targets that recover within seconds do not get a round each.
    private var lastRecovery: MonotonicInstant?
    /// The earliest instant at which `plan` must examine the targets again.
    private var lookAgain: MonotonicInstant

    /// How many probers may fail before targets become unknown, according to the latest reports.
    public private(set) var tolerance: TargetTolerance?

    /// The state that the planner keeps for one `ProberSet` between rounds.
    private struct SetState: Equatable, Sendable {
        let set: ProberSet
        var panel: ProberPanel
        /// Since when too few probers of the set can vote. Nil while enough can.
        var blindSince: MonotonicInstant?
    }

    /// - Parameter lastView: when this node last applied a round of an earlier leader.
    public init(timing: TargetSetTiming = .standard, leadingSince: MonotonicInstant, lastView: MonotonicInstant? = nil) {
        self.lastView = lastView
        warner = WarningPlanner(timing: timing)
        self.timing = timing
        self.leadingSince = leadingSince
        lookAgain = leadingSince
    }

    /// Stores a prober's report in place of its previous one. The leader passes its own reports here too.
    ///
    /// While thousands of targets fail, reports arrive faster than a busy leader can judge them, and would leave it no time for heartbeats.
    /// So judging is delayed by 50 ms for each 2,000 failing targets in the report (`TargetReport.exceptions`), and one pass handles all
    /// reports that have arrived meanwhile.
    public mutating func received(_ report: TargetReport, at instant: MonotonicInstant) {
        var outline: TargetReport = report.outline
        // Keep the former outline if it is equal, because arrays that share their storage compare in constant time.
        if let former = reports[report.observer]?.outline, former == outline { outline = former }
        reports[report.observer] = ProberPanel.Arrival(report: report, outline: outline, at: instant)
        lookAgain = min(lookAgain, instant + timing.second / 20 * (report.exceptions.count / 2_000))
    }

    /// Schedules a new pass over the reports, because they may lead to other verdicts now that the target set has changed.
    public mutating func targetSetChanged(at instant: MonotonicInstant) { lookAgain = min(lookAgain, instant) }

    /// When `plan` may next return a round even if no new report arrives.
    var nextDue: MonotonicInstant { lookAgain }

    /// The reports that are younger than `TargetSetTiming.reportFreshness`.
    public func reports(at now: MonotonicInstant) -> [TargetReport] {
        reports.filter { now < $0.value.at + timing.reportFreshness }.map(\.value.report)
    }

    /// The fresh reports. Each `TargetException.recoveryTenths` in them is increased by the time since the report arrived.
    public func agedReports(at now: MonotonicInstant) -> [TargetReport] {
        reports.values.filter { now < $0.at + timing.reportFreshness }.map { arrival in
            var report: TargetReport = arrival.report
            for index in report.exceptions.indices where report.exceptions[index].recoveryTenths != nil {
                report.exceptions[index].recoveryTenths? &+= Int32(clamping: (now - arrival.at).tenths)
            }
            return report
        }
    }

    /// The `outline` of each fresh report.
    public func outlines(at now: MonotonicInstant) -> [TargetReport] {
        reports.values.filter { now < $0.at + timing.reportFreshness }.map(\.outline)
    }

    /// The verdicts and warnings for the next round, or nil if there are none.
    ///
    /// - Parameters:
    ///   - view: the view, with every entry of the log applied.
    ///   - time: the cluster time of the round.
    public mutating func plan(_ view: ClusterHealthView, time: ClusterTime, at now: MonotonicInstant) -> TargetSetRound? {
        let targetSet: TargetSet = view.targetSet
        let voters: [NodeID] = view.membership?.voters ?? []
        guard now >= lookAgain else { return nil }
        lookAgain = .never
        tolerance = nil
        guard !targetSet.rows.isEmpty else { return nil }
        let fresh = reports.filter { now < $0.value.at + timing.reportFreshness }
        // Look again when the oldest report goes stale, because the remaining reports may then lead to other verdicts.
        if let oldest = fresh.map(\.value.at).min() { lookAgain = oldest + timing.reportFreshness }
        let sets: [(set: ProberSet, positions: [Int])] = targetSet.proberSets(in: view.membership)
        let heard: [ProberPanel.Heard] = heard(fresh.map(\.value), of: voters, targetSet, sets)
        let hasMajority: Bool = heard.count >= Quorum.majority(of: voters.count)
        setStates = sets.map { set, _ in
            setStates.first { $0.set.isSame(as: set) } ?? SetState(set: set, panel: ProberPanel(timing: timing, lastView: lastView))
        }
        var votingSets: [TargetVerdictRule.VotingSet] = []
        for (number, (set, positions)) in sets.enumerated() {
            let all: ProberPanel? = number > 0 && sets[0].set.isAll ? setStates[0].panel : nil
            let probers = hasMajority ? setStates[number].panel.voting(heard, of: set, targetSet.rows, positions, beside: all, at: now) : []
            let unsettled: [Int] = skipsSettled && !probers.isEmpty ? probers.reduce([]) { $0.merging($1.unsettled) } : positions
            votingSets.append(TargetVerdictRule.VotingSet(set: set, positions: positions, probers: probers, unsettled: unsettled))
        }
        var round: TargetSetRound = verdicts(targetSet, votingSets, heard: hasMajority ? heard.map(\.arrival.report.observer) : [], at: now)
        if hasMajority {
            lastView = now
            round.warnings = warner.plan(
                targetSet, reports: fresh.map(\.value.report), votingSets: votingSets, voters: voters,
                down: voters.filter { view.rows[$0]?.isUp == false }, time: time, at: now)
        }
        return round == TargetSetRound() ? nil : round
    }

    private mutating func heard(
        _ fresh: [ProberPanel.Arrival], of voters: [NodeID], _ targetSet: TargetSet, _ sets: [(set: ProberSet, positions: [Int])]
    ) -> [ProberPanel.Heard] {
        var heard: [ProberPanel.Heard] = []
        for (position, voter) in voters.prefix(UInt8.bitWidth).enumerated() {
            guard let arrival = fresh.first(where: { $0.report.observer == voter }) else { continue }
            let known: [ReportSurvey] = surveys + heard.map(\.survey)
            let survey: ReportSurvey = ReportSurvey.of(arrival.outline, targetSet, sets: sets, timing: timing, known: known)
            heard.append(ProberPanel.Heard(arrival: arrival, bit: 1 << UInt8(position), survey: survey))
        }
        surveys = skipsSettled ? heard.map(\.survey) : []
        return heard
    }

    /// - Parameter votingSets: the voting probers of each set, in the same order as `setStates`.
    /// - Returns: an empty round if nothing changes.
    private mutating func verdicts(
        _ targetSet: TargetSet, _ votingSets: [TargetVerdictRule.VotingSet], heard: [NodeID], at now: MonotonicInstant
    )
        -> TargetSetRound
    {
        var able: [TargetVerdictRule.VotingSet] = []
        var blind: [TargetVerdictRule.VotingSet] = []
        let allHeard: MonotonicInstant = leadingSince + timing.reportFreshness
        for (number, votingSet) in votingSets.enumerated() {
            let deadline: MonotonicInstant
            if now < allHeard, votingSet.set.voters.count(where: heard.contains) < Quorum.majority(of: votingSet.set.voters.count) {
                // This leader is new, and too few of the set's probers have reported to it so far. Wait for the other reports.
                deadline = allHeard
            } else if votingSet.probers.count < votingSet.needed {
                let since: MonotonicInstant = setStates[number].blindSince ?? now
                setStates[number].blindSince = since
                deadline = since + timing.blindAfter
            } else {
                setStates[number].blindSince = nil
                able.append(votingSet)
                continue
            }
            if now < deadline { lookAgain = min(lookAgain, deadline) }
            if now >= deadline || targetSet.isBlind { blind.append(votingSet) }
        }
        guard blind.count < votingSets.count else { return TargetSetRound(isBlind: targetSet.isBlind ? nil : true) }
        let judgement = TargetVerdictRule.judge(targetSet, votingSets: able, timing: timing)
        tolerance = judgement.tolerance
        if let wait = judgement.waitTenths { lookAgain = min(lookAgain, now + .milliseconds(100 * Int64(wait))) }
        var round = TargetSetRound(isBlind: targetSet.isBlind ? false : nil, verdicts: judgement.verdicts)
        let unprobed: [TargetID] = blind.flatMap { $0.positions.compactMap { targetSet.rows[$0].hasNoData ? nil : targetSet.rows[$0].id } }
        round.dataLost = (judgement.dataLost + unprobed).sorted()
        round.dataRegained = judgement.dataRegained.sorted()
        guard round != TargetSetRound() else { return round }
        if !targetSet.isBlind, judgement.verdicts.allSatisfy(\.isUp) {
            if let last = lastRecovery, now < last + timing.second {
                lookAgain = min(lookAgain, last + timing.second)
                return TargetSetRound()
            }
            lastRecovery = now
        }
        round.fit = judgement.fit
        return round
    }
}
