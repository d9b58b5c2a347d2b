import RaftCore

/// Runs on the leader, and decides the warnings from the probers' reports.
///
/// - A majority of a target's `ProberSet` raises a warning, and a majority clears it. Absent probers count towards the total, so that a
///   restart cannot flip the vote.
/// - One prober that has lost the target is enough to raise `partial`, if another prober reaches the target. Clearing `partial` takes all
///   voting probers, who must be a majority. A prober that is absent or abstains delays the clearing for up to
///   `TargetSetTiming.restartGrace`.
/// - A warning lasts at least a minute. While a target is down or in maintenance, only its warning `certificate` is raised or cleared.
/// - While a target is unknown, only `certificate` and `partial` are raised or cleared. `partial` matters then, because the target may lack
///   a verdict just because its probers disagree.
/// - Once a target has been down for ten minutes, all its warnings except `certificate` are cleared.
/// - A `ProberTrouble` is committed only after it has lasted some time, and the same holds for its end.
struct WarningPlanner: Equatable, Sendable {
    private let timing: TargetSetTiming
    private var nextLook: MonotonicInstant?
    /// When the targets' warnings may change next. Changes are batched, because each round with a change carries all warnings.
    private var nextChange: MonotonicInstant?
    /// Each voter's `ProberTrouble` at the last check, or that it had none, and since when that has been so.
    private var seen: NodeMap<SeenTrouble> = NodeMap()
    /// The prober sets in which at least one prober is absent or abstains.
    private var incomplete: [Gap] = []

    private struct SeenTrouble: Equatable, Sendable {
        let trouble: ProberTrouble?
        let since: MonotonicInstant
    }

    private struct Gap: Equatable, Sendable {
        let set: ProberSet
        let since: MonotonicInstant
    }

    init(timing: TargetSetTiming) { self.timing = timing }

    /// The warnings for the next round, or nil if the committed warnings stay as they are.
    ///
    /// - Parameters:
    ///   - reports: all fresh reports.
    ///   - votingSets: every prober set, with the reports that `ProberPanel` lets vote.
    ///   - down: the voters whose nodes are down.
    /// - Complexity: O(unsettled targets × probers), at most once a second.
    mutating func plan(
        _ targetSet: TargetSet, reports: [TargetReport], votingSets: [TargetVerdictRule.VotingSet], voters: [NodeID], down: [NodeID],
        time: ClusterTime, at now: MonotonicInstant
    ) -> ClusterWarnings? {
        guard now >= nextLook ?? now else { return nil }
        incomplete = votingSets.filter { $0.probers.count < $0.set.voters.count }.map { votingSet in
            incomplete.first { $0.set.isSame(as: votingSet.set) } ?? Gap(set: votingSet.set, since: now)
        }
        var warnings: ClusterWarnings = ClusterWarnings()
        seen.keep { node, _ in voters.contains(node) }
        for voter in voters {
            let report: TargetReport? = reports.first { $0.observer == voter }
            let votes: Bool = votingSets.allSatisfy {
                !$0.set.voters.contains(voter) || $0.probers.contains { $0.report.observer == voter }
            }
            let found: ProberTrouble? = down.contains(voter) ? nil : trouble(report, votes: votes)
            warnings.probers[voter] = settle(found, of: voter, committed: targetSet.warnings.probers[voter], at: now)
        }
        warnings.targets = targetSet.warnings.targets
        if now >= nextChange ?? now {
            warnings.targets = votingSets.flatMap { votingSet in
                let awaitsProber: Bool = incomplete.contains { $0.set.isSame(as: votingSet.set) && now < $0.since + timing.restartGrace }
                return judge(targetSet, votingSet, awaitsProber: awaitsProber, time: time)
            }.sorted { $0.target < $1.target }
            if warnings.targets != targetSet.warnings.targets { nextChange = now + timing.second * (2 + warnings.targets.count / 500) }
        }
        nextLook = now + timing.second
        return warnings == targetSet.warnings ? nil : warnings
    }

    private func trouble(_ report: TargetReport?, votes: Bool) -> ProberTrouble? {
        guard let report else { return .notReady }
        return report.isOverloaded ? .overloaded : !report.isReady ? .notReady : votes ? nil : .isolated
    }

    private mutating func settle(_ found: ProberTrouble?, of voter: NodeID, committed: ProberTrouble?, at now: MonotonicInstant)
        -> ProberTrouble?
    {
        let observation: SeenTrouble = seen[voter].flatMap { $0.trouble == found ? $0 : nil } ?? SeenTrouble(trouble: found, since: now)
        seen[voter] = observation
        // Commit a change only after a wait: a node needs some seconds to start, and the probers notice the same failure some seconds
        // apart. An overload needs no wait, because a prober reports only an overload that has already lasted a while.
        let wait: Duration = found == .overloaded ? .zero : timing.second * (found == .notReady ? 20 : 8)
        return now >= observation.since + wait ? found : committed
    }

    private func judge(
        _ targetSet: TargetSet, _ votingSet: TargetVerdictRule.VotingSet, awaitsProber: Bool, time: ClusterTime
    ) -> [ClusterWarnings.Item] {
        let voting: [TargetReport] = votingSet.probers.map(\.report)
        let majority: Int = votingSet.set.majority
        let minute: UInt64 = UInt64((timing.second * 60).wholeNanoseconds / 1_000_000)
        var cursors: [TargetReport.Cursor] = voting.map { _ in TargetReport.Cursor() }
        var opinions: [WarningOpinion] = voting.map { _ in WarningOpinion() }
        var items: [ClusterWarnings.Item] = []
        for row in votingSet.unsettled.lazy.map({ targetSet.rows[$0] }) {
            var raisedByAny: TargetWarnings = []
            for position in voting.indices {
                opinions[position] = voting[position].opinion(of: row.id, from: &cursors[position])
                raisedByAny.formUnion(opinions[position].raises)
            }
            let former: ClusterWarnings.Item? = targetSet.warnings.item(of: row.id)
            if former == nil, raisedByAny.isEmpty { continue }
            // If no source lists the target any more (`isMissing`), judge only its certificate. It was probably switched off on purpose.
            let isJudged: Bool =
                row.isUp != false && !targetSet.isBlind && !row.isMissing && targetSet.maintenance(of: row.id, at: time) == nil
            let judged: TargetWarnings = !isJudged ? .certificate : row.isUpUnlessBlind == nil ? [.certificate, .partial] : .all
            let age: UInt64 = time.millisecondsSince(row.since)
            let mayClear: Bool = former.map { time.millisecondsSince($0.raisedAt) >= minute } ?? false
            var kinds: TargetWarnings = former?.kinds ?? []
            if row.isUp == false, age >= 10 * minute { kinds.formIntersection(.certificate) }
            var raisedAt: ClusterTime = former?.raisedAt ?? time
            for (kind, _) in TargetWarnings.kinds where judged.contains(kind) {
                let raising: Int = opinions.count { $0.raises.contains(kind) }
                let clearing: Int = opinions.count { $0.clears.contains(kind) }
                if kinds.contains(kind) {
                    let isClear: Bool = clearing >= majority && (kind != .partial || (clearing == voting.count && !awaitsProber))
                    if isClear, mayClear { kinds.remove(kind) }
                    continue
                }
                // Do not raise `partial` right after an outage, when the probers find the target again one by one. Do not raise it for an
                // unreliable target either, because different probers lose such a target at different times.
                let isPartial: Bool = raising > 0 && clearing > 0 && age >= minute && !kinds.contains(.unreliable)
                guard kind == .partial ? isPartial : raising >= majority else { continue }
                kinds.insert(kind)
                raisedAt = time
            }
            if !kinds.isEmpty { items.append(ClusterWarnings.Item(target: row.id, kinds: kinds, raisedAt: raisedAt)) }
        }
        return items
    }
}

extension TargetReport {
    /// The prober's opinion of `target`. The caller must look up targets in ascending order. A report without opinions says only
    /// whether the prober reaches the target.
    fileprivate func opinion(of target: TargetID, from next: inout Cursor) -> WarningOpinion {
        guard target <= knownThrough, !skips(target, from: &next) else { return WarningOpinion() }
        return opinions?.opinion(of: target, from: &next.opinion)
            ?? WarningOpinion(clears: exception(for: target, from: &next) == nil ? .partial : [])
    }
}
