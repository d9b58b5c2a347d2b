import RaftCore

/// What one pass over all targets finds in a prober's report. The leader keeps it, so that a round costs what has changed.
///
/// A survey is made from the report's `outline`, so it cannot depend on a time. It holds until the outline or the target set changes.
///
/// A target is **settled** for a prober if the prober agrees with its verdict, and no warning is committed or could be raised.
/// `TargetVerdictRule` and `WarningPlanner` have nothing to decide about a target that is settled for all voting probers, however much time
/// passes. So they examine only the other targets, each time with the whole reports.
struct ReportSurvey: Equatable, Sendable {
    private let outline: TargetReport
    private let revision: UInt64
    /// The targets' timing for this prober. Nil if the prober reaches all targets.
    let classes: TimingClasses?
    /// One share for each `ProberSet` that the prober belongs to.
    let shares: [Share]

    struct Share: Equatable, Sendable {
        let set: ProberSet
        /// The positions of the set's targets in the target set, ascending.
        let positions: [Int]
        let reach: ProberReach
        let witnessCycle: UInt32
        /// Those of `positions` that are not settled.
        let unsettled: [Int]
    }

    /// Returns the one of `known` that still holds, or makes a new survey.
    ///
    /// - Parameter known: earlier surveys of any probers.
    /// - Complexity: O(targets) for a new survey.
    static func of(
        _ outline: TargetReport, _ targetSet: TargetSet, sets: [(set: ProberSet, positions: [Int])], timing: TargetSetTiming,
        known: [ReportSurvey]
    ) -> ReportSurvey {
        let own: [(set: ProberSet, positions: [Int])] = sets.filter { $0.set.voters.contains(outline.observer) }
        let current: [ReportSurvey] = known.filter { $0.revision == targetSet.revision }
        for survey in current where survey.outline == outline {
            if survey.shares.elementsEqual(own, by: { $0.set == $1.set && $0.positions == $1.positions }) { return survey }
        }
        let shared: TimingClasses? = current.first { $0.classes != nil && $0.outline.timing == outline.timing }?.classes
        let classes: TimingClasses? =
            outline.exceptions.isEmpty ? nil : shared ?? TimingClasses(targetSet.targets, of: outline.timing, defaults: timing)
        let shares: [Share] = own.map { set, positions in
            Share(
                set: set, positions: positions, reach: ProberReach(outline, of: targetSet.rows, at: positions),
                witnessCycle: classes?.witnessCycle(of: outline, targetSet.rows, at: positions) ?? 0,
                unsettled: outline.unsettled(among: positions, in: targetSet))
        }
        return ReportSurvey(outline: outline, revision: targetSet.revision, classes: classes, shares: shares)
    }
}

extension TargetReport {
    /// The report without what keeps changing while the targets do not: the times, the responses, and the votes to clear warnings.
    var outline: TargetReport {
        var outline: TargetReport = self
        outline.exceptions = exceptions.map { exception in
            var timeless: TargetException = exception
            timeless.silenceTenths = 0
            timeless.recoveryTenths = exception.recoveryTenths.map { _ in 0 }
            return timeless
        }
        outline.responses = []
        var raised: WarningOpinions = WarningOpinions()
        for run in opinions?.runs ?? [] { raised.append(WarningOpinion(raises: run.opinion.raises), of: run.first) }
        outline.opinions = raised
        return outline
    }

    fileprivate func unsettled(among positions: [Int], in targetSet: TargetSet) -> [Int] {
        let rows: [TargetRow] = targetSet.rows
        let warnings: ClusterWarnings = targetSet.warnings
        let votes: WarningOpinions = opinions ?? WarningOpinions()
        var next: Cursor = Cursor()
        return positions.filter { position in
            let id: TargetID = rows[position].id
            guard id <= knownThrough, let isUp = rows[position].isUpUnlessBlind, warnings.item(of: id) == nil else { return true }
            let stage: TargetException.Stage? = exception(for: id, from: &next)?.stage
            let raised: TargetWarnings = votes.opinion(of: id, from: &next.opinion).raises
            // A target that is down gets no new warning but `certificate`.
            return isUp ? stage != nil || !raised.isEmpty : stage != .lost || raised.contains(.certificate)
        }
    }
}
