import RaftCore

/// Decides which targets are up, from the reports of their probers.
///
/// A `ProberSet` is the voters that probe a target. The set's `VotingSet` consists of the probers that have a fresh report and that
/// `ProberPanel` lets vote. A `VotingProber` is one prober in a voting set, and `fit` is the bit mask of a voting set's probers. A `Cohort`
/// is a group of targets whose verdicts wait for each other.
///
/// - Nothing is decided before a majority of the voters has reported, because a new leader has too little evidence until then.
/// - A target is down once a strict majority of the voting set, and at least two probers, have lost it. If the cluster has only one voter,
///   or the target's label `quorum_probers` names only one, that prober decides alone.
/// - A target is up, at first and after an outage, once the same number of probers reach it.
/// - While one prober reaches a target, others that get no response may have lost their own uplink. Such a prober's vote counts only if the
///   prober is not isolated, and only once the target has been silent for long enough that an isolation would have shown.
/// - A target has no data when too few probers are left for a verdict, because the others have had no result for as long as
///   `TargetSetTiming.blindAfter`.
/// - Targets that die together go down together. So the verdicts of newly lost targets wait while another target is about to be lost, which
///   means that enough probers saw its last probe fail. The wait ends at the latest when enough probers have found one of the lost targets
///   silent for `TimingClasses.Limits.together`. No verdict waits for a target that fails intermittently or has another interval. A target
///   whose probes fail quickly never waits for a target whose probes hang.
/// - If the interval is longer than `TargetTiming.pace`, other targets that have died may not have been probed yet. Waiting for them would
///   double the detection time. So they go down later, and join the `Incident` of the first targets.
///
/// A change of leader does not extend the wait, because the reports say how long each target has been silent.
enum TargetVerdictRule {
    /// Whether `verdict` lists enough probers in its support, and all of them belong to the target's `set` and are allowed to vote.
    static func isJustified(_ verdict: TargetVerdict, fit: UInt8, set: ProberSet) -> Bool {
        let voting: UInt8 = fit & set.bits & ~verdict.abstaining
        let hasOnlyVotingProbers: Bool = verdict.probers & ~voting == 0
        let hasEnoughProbers: Bool = verdict.probers.nonzeroBitCount >= set.needed(voting: voting.nonzeroBitCount)
        return hasOnlyVotingProbers && hasEnoughProbers
    }

    /// One `ProberSet`, its targets, and the probers in it that vote right now.
    struct VotingSet {
        let set: ProberSet
        /// The positions of the set's targets in the target set, ascending.
        let positions: [Int]
        /// The probers that vote, each with its report.
        let probers: [VotingProber]
        /// Those of `positions` about which there can be something to decide. See `ReportSurvey`.
        let unsettled: [Int]

        var needed: Int { self.set.needed(voting: probers.count) }
        var fit: UInt8 { probers.reduce(0) { $0 | $1.bit } }
    }

    /// The result of judging the current reports.
    struct Judgement: Equatable, Sendable {
        /// The verdicts to commit now, sorted by target.
        var verdicts: [TargetVerdict] = []
        /// The probers that vote in any voting set, as a bit mask like `TargetSetRound.fit`.
        var fit: UInt8 = 0
        /// The targets that change to "no data", because too few probers get a result for them. They are in no particular order.
        var dataLost: [TargetID] = []
        var dataRegained: [TargetID] = []
        /// How much longer lost targets may wait for other failing targets, in tenths of a second. Nil if no target waits.
        var waitTenths: UInt32?
        var tolerance: TargetTolerance?

        /// Includes one target in `tolerance`. `withoutResult` is the bit mask of the probers that have long had no result for the target.
        fileprivate mutating func count(_ target: TargetID, withoutResult: UInt8, in votingSet: VotingSet) {
            let voting: Int = votingSet.probers.count
            let lacking: Int = withoutResult.nonzeroBitCount
            let survived: Int = (0...voting).count { failed in voting - failed - lacking >= votingSet.set.needed(voting: voting - failed) }
            guard survived > 0 else { return }
            var all: TargetTolerance = tolerance.take() ?? TargetTolerance(probers: .max)
            all.probers = min(all.probers, survived - 1)
            if survived == 1 {
                all.dependent += 1
                if all.examples.count < TargetTolerance.maximumExamples { all.examples.append(target) }
                for prober in votingSet.probers where prober.bit & withoutResult != 0 && !all.lacking.contains(prober.report.observer) {
                    all.lacking = (all.lacking + [prober.report.observer]).sorted()
                }
                for prober in votingSet.probers where prober.bit & withoutResult == 0 && !all.indispensable.contains(prober.report.observer)
                {
                    all.indispensable = (all.indispensable + [prober.report.observer]).sorted()
                }
            }
            tolerance = all
        }
    }

    /// Judges the targets of all `votingSets` in one pass, because targets of different prober sets may die together too.
    ///
    /// - Parameter votingSets: only those that have enough probers for a verdict.
    /// - Complexity: O(unsettled targets × probers)
    static func judge(_ targetSet: TargetSet, votingSets: [VotingSet], timing: TargetSetTiming) -> Judgement {
        var judgement = Judgement()
        var cohorts: [Cohort] = []
        judgement.fit = votingSets.reduce(0) { $0 | $1.fit }
        for votingSet in votingSets { judge(targetSet, votingSet, timing, &judgement, &cohorts) }
        for cohort in cohorts where !cohort.lost.isEmpty {
            let waitsForOthers: Bool = cohort.someoneFollows && cohort.waitTenths > 0
            if waitsForOthers {
                judgement.waitTenths = min(judgement.waitTenths ?? .max, cohort.waitTenths)
            } else {
                judgement.verdicts += cohort.lost
            }
        }
        judgement.verdicts.sort { $0.target < $1.target }
        return judgement
    }

    private static func judge(
        _ targetSet: TargetSet, _ votingSet: VotingSet, _ timing: TargetSetTiming, _ judgement: inout Judgement, _ cohorts: inout [Cohort]
    ) {
        let probers = votingSet.probers
        let needed = votingSet.needed
        let noResult = timing.blindAfter.tenths
        var cursors = probers.map { TargetReport.Cursor(skippedTenths: $0.skippingTenths) }
        let abstaining: UInt8 = judgement.fit & votingSet.set.bits & ~votingSet.fit
        func verdict(_ target: TargetID, _ problem: TargetProblem?, by probers: UInt8) -> TargetVerdict {
            TargetVerdict(target: target, problem: problem, probers: probers, abstaining: abstaining)
        }
        for position in votingSet.unsettled {
            let row = targetSet.rows[position]
            let evidence = TargetEvidence(of: row.id, at: position, probers, &cursors, noResult: noResult)
            if evidence.withoutResult != 0 { judgement.count(row.id, withoutResult: evidence.withoutResult, in: votingSet) }
            let isReached: Bool = evidence.reaching.nonzeroBitCount >= needed
            let isLost: Bool = evidence.lost.nonzeroBitCount >= needed
            let mayBeLostNext: Bool = (evidence.lost | evidence.failing).nonzeroBitCount >= needed
            let hasTooFewResults: Bool = probers.count - evidence.withoutResult.nonzeroBitCount < needed
            // A target that its source no longer lists was probably switched off on purpose, so it does not go down.
            if row.isMissing, row.isUp != false, !isReached { continue }
            if row.hasNoData {
                let isConfirmed: Bool = row.isUp == true ? isReached : isLost
                if isConfirmed { judgement.dataRegained.append(row.id) }
            } else if row.isUp != nil, hasTooFewResults {
                judgement.dataLost.append(row.id)
            }
            if isLost {
                guard row.isUp != false else { continue }
                let limit = evidence.isSlow ? evidence.togetherWhenSlow : evidence.together
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].lost.append(verdict(row.id, evidence.problem, by: evidence.lost))
                let silence: UInt32 = evidence.silence(sharedBy: needed)
                cohorts[cohort].waitTenths = min(cohorts[cohort].waitTenths, limit - min(limit, silence))
            } else if isReached {
                if row.isUp != true { judgement.verdicts.append(verdict(row.id, nil, by: evidence.reaching)) }
            } else if row.isUp != false, mayBeLostNext {
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].someoneFollows = true
            }
        }
    }

    /// Targets with the same probe interval and the same `isSlow`. The down verdicts of lost targets are delayed while another target in
    /// the cohort is about to be lost.
    private struct Cohort {
        let interval: UInt32
        let isSlow: Bool
        var lost: [TargetVerdict] = []
        var waitTenths = UInt32.max
        var someoneFollows = false

        /// The index of the matching cohort, which is appended if it does not exist yet.
        static func position(in cohorts: inout [Cohort], interval: UInt32, isSlow: Bool) -> Int {
            if let position = cohorts.firstIndex(where: { $0.interval == interval && $0.isSlow == isSlow }) { return position }
            cohorts.append(Cohort(interval: interval, isSlow: isSlow))
            return cohorts.count - 1
        }
    }

    /// A prober that votes, with its report and what `ProberPanel` knows about the prober.
    struct VotingProber {
        let bit: UInt8
        let report: TargetReport
        let ageTenths: UInt32
        /// The targets' timing for this prober. Nil if the prober reaches all targets.
        let classes: TimingClasses?
        /// The positions of the set's targets that are not settled for this prober, ascending.
        let unsettled: [Int]
        let witnessCycle: UInt32
        /// How long ago the prober last reached almost nothing, or almost none of its most frequently probed targets.
        let sinceIsolationTenths: UInt32
        /// For how long the prober has been skipping targets that it should probe. It skips them while its copy of the target list is out
        /// of date, and does not name it as their prober yet.
        let skippingTenths: UInt32
        /// Whether `ProberPanel` is waiting for another prober, which reports no results now but last reached more targets than this
        /// prober.
        let awaitsAnother: Bool
    }
}

/// What the voting probers say about one target. Each `UInt8` is a bit mask of probers.
private struct TargetEvidence {
    private(set) var reaching: UInt8 = 0
    private(set) var lost: UInt8 = 0
    private(set) var failing: UInt8 = 0
    /// The probers that have had no result for this target for `TargetSetTiming.blindAfter`.
    private(set) var withoutResult: UInt8 = 0
    /// For each prober that has lost the target, how long the target has been silent, in tenths of a second.
    private var silences: [UInt32] = []
    private(set) var problem = TargetProblem.silent
    private(set) var isSlow = false
    /// The greatest `TimingClasses.Limits` values among the probers whose last probe of the target did not succeed.
    private(set) var interval: UInt32 = 0
    private(set) var together: UInt32 = 0
    private(set) var togetherWhenSlow: UInt32 = 0

    /// - Parameter cursors: for each of `probers`, the position in its report at which the search for `target` continues.
    init(
        of target: TargetID, at position: Int, _ probers: [TargetVerdictRule.VotingProber], _ cursors: inout [TargetReport.Cursor],
        noResult: UInt32
    ) {
        // Use indices, because copying a `VotingProber` retains each array of its report, which would cost more than the rest of this loop.
        for number in probers.indices where target <= probers[number].report.knownThrough {
            if probers[number].report.exception(for: target, from: &cursors[number]) == nil { reaching |= probers[number].bit }
        }
        guard reaching.nonzeroBitCount < probers.count else { return }
        for number in probers.indices where target <= probers[number].report.knownThrough {
            guard let exception = probers[number].report.exception(for: target, from: &cursors[number]) else { continue }
            let bit: UInt8 = probers[number].bit
            let hasLongHadNoResult: Bool = exception.stage == .unprobed && exception.silenceTenths >= noResult
            if hasLongHadNoResult { withoutResult |= bit }
            guard let classes = probers[number].classes else { continue }
            let limits = classes.limits[classes.ofRow[position]]
            interval = max(interval, limits.interval)
            together = max(together, limits.together)
            togetherWhenSlow = max(togetherWhenSlow, limits.togetherWhenSlow)
            let mayAnotherReach: Bool = reaching != 0 || probers[number].awaitsAnother
            let isDisputed = !exception.problem.isResponse && mayAnotherReach
            let wasLatelyIsolated: Bool = probers[number].sinceIsolationTenths < limits.recovery
            isSlow = isSlow || exception.isSlow
            switch exception.stage {
            case .unprobed, .wavering: break
            case .failing: failing |= bit
            case .lost where isDisputed && exception.silenceTenths < limits.disputed(witnessCycle: probers[number].witnessCycle):
                // This prober may have lost its own uplink, so its vote does not count yet. Count the target as failing instead, so that
                // the verdicts of other targets wait for it. Do not do so if the silence is shorter than `missed`, because the target has
                // then responded since it was lost. `missed` is the silence after one failed probe. It is capped at 1.25 intervals, because
                // a probe can fail with "no route" long before its module's timeout.
                let missed: UInt32 = min(limits.cycle, limits.interval + limits.interval / 4)
                let isWorthWaitingFor: Bool = exception.silenceTenths >= missed && exception.silenceTenths < limits.together
                if isWorthWaitingFor { failing |= bit }
            case .lost where isDisputed && wasLatelyIsolated: break
            case .lost:
                // Prefer a reason that comes from a response, such as a refusal, because it says more than a timeout.
                let isBetterReason: Bool = exception.problem.isResponse && !problem.isResponse
                if lost == 0 || isBetterReason { problem = exception.problem }
                lost |= bit
                silences.append(exception.silenceTenths &+ probers[number].ageTenths)
            }
        }
    }

    /// The longest silence of the target that at least `probers` probers confirm. The caller subtracts it from the time that the verdict
    /// may wait for other targets. If one prober's silence were enough, a prober that has had no route to the target for an hour would end
    /// that wait at once.
    ///
    /// - Precondition: at least `probers` probers have lost the target.
    func silence(sharedBy probers: Int) -> UInt32 { silences.sorted(by: >)[probers - 1] }
}
