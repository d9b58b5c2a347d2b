import RaftCore

/// Decides which targets are up, from the reports of the places that probe them.
///
/// Let F be the voters whose reports are fresh and that vote, by `ProberPanel`.
///
/// - Nothing is decided before a majority of the voters has reported: a new leader has not heard enough.
/// - A target is down once a strict majority of F has lost it, and at least two places have. In a cluster of one, its only place decides.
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
    /// How many places must agree. Places that cannot judge are left out, so that they do not keep a dead target up.
    static func needed(fit: Int, voters: Int) -> Int { voters == 1 ? 1 : max(2, fit / 2 + 1) }

    /// Whether a verdict follows from its evidence.
    static func isJustified(_ verdict: TargetVerdict, fit: UInt8, voters: Int) -> Bool {
        verdict.places & ~fit == 0 && verdict.places.nonzeroBitCount >= needed(fit: fit.nonzeroBitCount, voters: voters)
    }

    /// What the reports of one moment show.
    struct Finding: Equatable, Sendable {
        /// The verdicts to commit now, ascending.
        var verdicts: [TargetVerdict] = []
        var dataLost: [TargetID] = []
        var dataRegained: [TargetID] = []
        /// How long those that are lost may wait for others, in tenths of a second; nil when none waits.
        var waitTenths: UInt32?
    }

    /// Judges every target.
    ///
    /// - Parameters:
    ///   - places: the reports of F, each with the bit of its voter and its age in tenths of a second.
    ///   - voters: how many there are.
    /// - Complexity: O(targets × places)
    static func judge(_ roster: Roster, places: [Place], voters: Int, timing: RosterTiming) -> Finding {
        let needed = needed(fit: places.count, voters: voters)
        guard places.count >= needed else { return Finding() }
        var cursors = places.map { _ in 0 }
        var finding = Finding()
        var cohorts: [Cohort] = []
        let noResult = timing.blindAfter.tenths
        for (position, row) in roster.rows.enumerated() {
            let evidence = TargetEvidence(of: row.id, at: position, places, &cursors, noResult: noResult)
            // Its source no longer lists it, so it was probably switched off on purpose.
            if row.isMissing, row.isUp != false, evidence.reaching.nonzeroBitCount < needed { continue }
            if row.hasNoData {
                let confirming = row.isUp == true ? evidence.reaching : evidence.lost
                if confirming.nonzeroBitCount >= needed { finding.dataRegained.append(row.id) }
            } else if row.isUp != nil, places.count - evidence.withoutResult < needed {
                finding.dataLost.append(row.id)
            }
            if evidence.lost.nonzeroBitCount >= needed {
                guard row.isUp != false else { continue }
                let limit = evidence.isSlow ? evidence.togetherWhenSlow : evidence.together
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].lost.append(TargetVerdict(target: row.id, problem: evidence.problem, places: evidence.lost))
                let silence: UInt32 = evidence.silence(sharedBy: needed)
                cohorts[cohort].waitTenths = min(cohorts[cohort].waitTenths, limit - min(limit, silence))
            } else if evidence.reaching.nonzeroBitCount >= needed {
                if row.isUp != true { finding.verdicts.append(TargetVerdict(target: row.id, problem: nil, places: evidence.reaching)) }
            } else if row.isUp != false, (evidence.lost | evidence.failing).nonzeroBitCount >= needed {
                let cohort = Cohort.position(in: &cohorts, interval: evidence.interval, isSlow: evidence.isSlow)
                cohorts[cohort].someoneFollows = true
            }
        }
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
        /// A prober that reached more is expected back.
        let awaitsAnother: Bool
    }
}

/// What all fit places say of one target.
private struct TargetEvidence {
    private(set) var reaching: UInt8 = 0
    private(set) var lost: UInt8 = 0
    private(set) var failing: UInt8 = 0
    /// How many probers have had no result for long.
    private(set) var withoutResult = 0
    /// Of the places that have lost it, in tenths of a second.
    private var silences: [UInt32] = []
    private(set) var problem = TargetProblem.silent
    private(set) var isSlow = false
    /// The longest of the probers that have an exception, as in `TimingClasses.Limits`.
    private(set) var (interval, together, togetherWhenSlow): (UInt32, UInt32, UInt32) = (0, 0, 0)

    /// - Parameter cursors: the place in each report up to which targets were judged already.
    init(
        of target: TargetID, at position: Int, _ places: [RosterRule.Place], _ cursors: inout [Int], noResult: UInt32
    ) {
        for (number, place) in places.enumerated() where target <= place.report.knownThrough {
            if place.report.exception(for: target, from: &cursors[number]) == nil { reaching |= place.bit }
        }
        guard reaching.nonzeroBitCount < places.count else { return }
        for (number, place) in places.enumerated() where target <= place.report.knownThrough {
            guard let exception = place.report.exception(for: target, from: &cursors[number]), let classes = place.classes
            else { continue }
            let limits = classes.limits[classes.ofRow[position]]
            interval = max(interval, limits.interval)
            (together, togetherWhenSlow) = (max(together, limits.together), max(togetherWhenSlow, limits.togetherWhenSlow))
            let isDisputed = !exception.problem.isAnswer && (reaching != 0 || place.awaitsAnother)
            let disputed = limits.disputed + (max(place.witnessCycle, limits.cycle) - limits.cycle)
            isSlow = isSlow || exception.isSlow
            switch exception.stage {
            case .unprobed: if exception.silenceTenths >= noResult { withoutResult += 1 }
            case .wavering: break
            case .failing: failing |= place.bit
            case .lost where isDisputed && exception.silenceTenths < disputed:
                // With a shorter silence it has responded since it was lost. "No route" comes long before a module's timeout.
                let missed: UInt32 = min(limits.cycle, limits.interval + limits.interval / 4)
                if exception.silenceTenths >= missed, exception.silenceTenths < limits.together { failing |= place.bit }
            case .lost where isDisputed && place.sinceIsolationTenths < limits.recovery: break
            case .lost:
                // An answer tells more than silence does.
                if lost == 0 || (exception.problem.isAnswer && !problem.isAnswer) { problem = exception.problem }
                lost |= place.bit
                silences.append(exception.silenceTenths &+ place.ageTenths)
            }
        }
    }

    /// For how long as many places have missed it. One that has had no way to it for an hour does not end the wait for others.
    ///
    /// - Precondition: as many have lost it.
    func silence(sharedBy places: Int) -> UInt32 { silences.sorted(by: >)[places - 1] }
}
