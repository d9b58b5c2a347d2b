import RaftCore

/// Decides which targets are up, from the reports of the places that probe them.
///
/// Let F be the voters of a target's `ProberSet` whose reports are fresh and that vote, by `ProberPanel`.
///
/// - Nothing is decided before a majority of the voters has reported: a new leader has not heard enough.
/// - A target is down once a strict majority of F has lost it, and at least two places have. The only one in a cluster or a label decides alone.
/// - It is up, at first and again, once as many reach it.
/// - While one prober reaches a target, others that get no response may have lost their own uplink. Their votes count once the target has
///   been silent for so long that they have probed their other targets too, and only if they are not isolated.
/// - A target has no data when so many probers have had no result for `RosterTiming.blindAfter` that the others are too few.
/// - Targets that die together go down together. Let D be those that are newly lost, and W the others that did not answer their last probe
///   from as many places. D is decided as a whole when W is empty. It waits no longer than until one target in D has been silent for
///   `TimingClasses.Limits.together`, at as many places. A target that fails now and then does not belong to W. Targets wait only for those
///   with the same interval, and those whose probes fail quickly never for those whose probes hang.
/// - At an interval longer than its pace, the others may not have been probed yet. Waiting would double the detection time, so their
///   verdicts follow, and `Incident` joins them to the first.
///
/// A change of leader does not extend the wait, because the silences travel in the reports.
enum RosterRule {
    /// Whether a verdict follows from its evidence, and from that of its target's probers alone.
    static func isJustified(_ verdict: TargetVerdict, fit: UInt8, set: ProberSet) -> Bool {
        let voting: UInt8 = fit & set.bits & ~verdict.abstaining
        return verdict.places & ~voting == 0 && verdict.places.nonzeroBitCount >= set.needed(voting: voting.nonzeroBitCount)
    }

    /// A set of probers at one moment.
    struct Jury {
        let set: ProberSet
        /// Of its targets, ascending.
        let positions: [Int]
        /// The reports of F.
        let places: [Place]

        var needed: Int { self.set.needed(voting: places.count) }
        var fit: UInt8 { places.reduce(0) { $0 | $1.bit } }
    }

    /// What the reports of one moment show.
    struct Finding: Equatable, Sendable {
        /// The verdicts to commit now, ascending.
        var verdicts: [TargetVerdict] = []
        /// As in `RosterRound`.
        var fit: UInt8 = 0
        /// In no order.
        var dataLost: [TargetID] = []
        var dataRegained: [TargetID] = []
        /// How long those that are lost may wait for others, in tenths of a second; nil when none waits.
        var waitTenths: UInt32?
        var tolerance: TargetTolerance?

        /// Counts a target for which these probers have had no result for long.
        fileprivate mutating func count(withoutResult: UInt8, in jury: Jury) {
            let (voting, lacking): (Int, Int) = (jury.places.count, withoutResult.nonzeroBitCount)
            let survived: Int = (0...voting).count { failed in voting - failed - lacking >= jury.set.needed(voting: voting - failed) }
            guard survived > 0 else { return }
            var all: TargetTolerance = tolerance.take() ?? TargetTolerance(probers: .max)
            all.probers = min(all.probers, survived - 1)
            if survived == 1 {
                all.dependent += 1
                for place in jury.places where place.bit & withoutResult == 0 && !all.indispensable.contains(place.report.observer) {
                    all.indispensable = (all.indispensable + [place.report.observer]).sorted()
                }
            }
            tolerance = all
        }
    }

    /// Judges the targets of some sets. Those of different sets may die together too.
    ///
    /// - Parameter juries: each with as many places as it needs.
    /// - Complexity: O(targets × places)
    static func judge(_ roster: Roster, juries: [Jury], timing: RosterTiming) -> Finding {
        var finding = Finding()
        var cohorts: [Cohort] = []
        finding.fit = juries.reduce(0) { $0 | $1.fit }
        for jury in juries { judge(roster, jury, timing, &finding, &cohorts) }
        for cohort in cohorts where !cohort.lost.isEmpty {
            if cohort.someoneFollows, cohort.waitTenths > 0 {
                finding.waitTenths = min(finding.waitTenths ?? .max, cohort.waitTenths)
            } else {
                finding.verdicts += cohort.lost
            }
        }
        finding.verdicts.sort { $0.target < $1.target }
        return finding
    }

    private static func judge(_ roster: Roster, _ jury: Jury, _ timing: RosterTiming, _ finding: inout Finding, _ cohorts: inout [Cohort]) {
        let (places, needed, noResult) = (jury.places, jury.needed, timing.blindAfter.tenths)
        var cursors = places.map { TargetReport.Cursor(skippedTenths: $0.skippingTenths) }
        let abstaining: UInt8 = finding.fit & jury.set.bits & ~jury.fit
        func verdict(_ target: TargetID, _ problem: TargetProblem?, by places: UInt8) -> TargetVerdict {
            TargetVerdict(target: target, problem: problem, places: places, abstaining: abstaining)
        }
        for position in jury.positions {
            let row = roster.rows[position]
            let evidence = TargetEvidence(of: row.id, at: position, places, &cursors, noResult: noResult)
            if evidence.withoutResult != 0 { finding.count(withoutResult: evidence.withoutResult, in: jury) }
            // Its source no longer lists it, so it was probably switched off on purpose.
            if row.isMissing, row.isUp != false, evidence.reaching.nonzeroBitCount < needed { continue }
            if row.hasNoData {
                let confirming = row.isUp == true ? evidence.reaching : evidence.lost
                if confirming.nonzeroBitCount >= needed { finding.dataRegained.append(row.id) }
            } else if row.isUp != nil, places.count - evidence.withoutResult.nonzeroBitCount < needed {
                finding.dataLost.append(row.id)
            }
            if evidence.lost.nonzeroBitCount >= needed {
                guard row.isUp != false else { continue }
                let limit = evidence.isSlow ? evidence.togetherWhenSlow : evidence.together
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].lost.append(verdict(row.id, evidence.problem, by: evidence.lost))
                let silence: UInt32 = evidence.silence(sharedBy: needed)
                cohorts[cohort].waitTenths = min(cohorts[cohort].waitTenths, limit - min(limit, silence))
            } else if evidence.reaching.nonzeroBitCount >= needed {
                if row.isUp != true { finding.verdicts.append(verdict(row.id, nil, by: evidence.reaching)) }
            } else if row.isUp != false, (evidence.lost | evidence.failing).nonzeroBitCount >= needed {
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].someoneFollows = true
            }
        }
    }

    /// Targets that may wait for each other.
    private struct Cohort {
        let interval: UInt32
        let isSlow: Bool
        var lost: [TargetVerdict] = []
        var waitTenths = UInt32.max
        var someoneFollows = false

        /// Adds the cohort if it is not there.
        static func position(in cohorts: inout [Cohort], interval: UInt32, isSlow: Bool) -> Int {
            if let position = cohorts.firstIndex(where: { $0.interval == interval && $0.isSlow == isSlow }) { return position }
            cohorts.append(Cohort(interval: interval, isSlow: isSlow))
            return cohorts.count - 1
        }
    }

    /// A fit place's report.
    struct Place {
        let bit: UInt8
        let report: TargetReport
        let ageTenths: UInt32
        /// Nil for a prober that reaches all targets.
        let classes: TimingClasses?
        let witnessCycle: UInt32
        /// How long ago the prober last reached almost nothing, or almost none of its quickest targets.
        let sinceIsolationTenths: UInt32
        /// For how long its list has lacked targets that name it.
        let skippingTenths: UInt32
        /// A prober that reached more is expected back.
        let awaitsAnother: Bool
    }
}

/// What the fit places of its set say of one target.
private struct TargetEvidence {
    private(set) var reaching: UInt8 = 0
    private(set) var lost: UInt8 = 0
    private(set) var failing: UInt8 = 0
    /// The probers that have had no result for long.
    private(set) var withoutResult: UInt8 = 0
    /// Of the places that have lost it, in tenths of a second.
    private var silences: [UInt32] = []
    private(set) var problem = TargetProblem.silent
    private(set) var isSlow = false
    /// The longest of the probers that have an exception, as in `TimingClasses.Limits`.
    private(set) var (interval, together, togetherWhenSlow): (UInt32, UInt32, UInt32) = (0, 0, 0)

    /// - Parameter cursors: the place in each report up to which targets were judged already.
    init(
        of target: TargetID, at position: Int, _ places: [RosterRule.Place], _ cursors: inout [TargetReport.Cursor], noResult: UInt32
    ) {
        // A copy of a place retains each array of its report, which would cost more than all the rest.
        for number in places.indices where target <= places[number].report.knownThrough {
            if places[number].report.exception(for: target, from: &cursors[number]) == nil { reaching |= places[number].bit }
        }
        guard reaching.nonzeroBitCount < places.count else { return }
        for number in places.indices where target <= places[number].report.knownThrough {
            guard let exception = places[number].report.exception(for: target, from: &cursors[number]) else { continue }
            let bit: UInt8 = places[number].bit
            if exception.stage == .unprobed, exception.silenceTenths >= noResult { withoutResult |= bit }
            guard let classes = places[number].classes else { continue }
            let limits = classes.limits[classes.ofRow[position]]
            interval = max(interval, limits.interval)
            (together, togetherWhenSlow) = (max(together, limits.together), max(togetherWhenSlow, limits.togetherWhenSlow))
            let isDisputed = !exception.problem.isAnswer && (reaching != 0 || places[number].awaitsAnother)
            isSlow = isSlow || exception.isSlow
            switch exception.stage {
            case .unprobed, .wavering: break
            case .failing: failing |= bit
            case .lost where isDisputed && exception.silenceTenths < limits.disputed(witnessCycle: places[number].witnessCycle):
                // With a shorter silence it has responded since it was lost. "No route" comes long before a module's timeout.
                let missed: UInt32 = min(limits.cycle, limits.interval + limits.interval / 4)
                if exception.silenceTenths >= missed, exception.silenceTenths < limits.together { failing |= bit }
            case .lost where isDisputed && places[number].sinceIsolationTenths < limits.recovery: break
            case .lost:
                // An answer tells more than silence does.
                if lost == 0 || (exception.problem.isAnswer && !problem.isAnswer) { problem = exception.problem }
                lost |= bit
                silences.append(exception.silenceTenths &+ places[number].ageTenths)
            }
        }
    }

    /// For how long as many places have missed it. One that has had no way to it for an hour does not end the wait for others.
    ///
    /// - Precondition: as many have lost it.
    func silence(sharedBy places: Int) -> UInt32 { silences.sorted(by: >)[places - 1] }
}
