import ClusterHealth
import NodeReplica
import RaftCore

// Targets with named probers, in a settled cluster.

extension Simulator {
    /// The sets of the targets that are shown; without voters while the configuration changes.
    var proberSets: [Probers] {
        let members: Membership? = checkers.ledger.configurations.settled
        return Probers.all(in: targets.shown, among: members?.voters ?? [], members)
    }

    /// The machines of a set that run.
    func running(_ set: Probers) -> [Int] { set.voters.compactMap { slot(of: $0) }.filter { machines[$0].isRunning } }

    func server(of row: TargetRow) -> Int {
        targets.shown.position(of: row.id).map { TargetWorld.server(named: targets.shown.targets[$0].name) } ?? 0
    }

    /// Whether enough probers of a set run, and each has a way to all of its targets. Otherwise some may abstain, and no verdict is
    /// promised.
    func canDecide(_ set: Probers) -> Bool {
        let slots: [Int] = running(set)
        return slots.count >= set.fewest
            && set.rows.allSatisfy { row in slots.allSatisfy { targets.cuts[$0 * targets.servers.count + server(of: row)] == 0 } }
    }

    /// Whether the probers of some target have changed so lately that its state may not have followed.
    var areProbersNew: Bool { targets.probersChangedAt.map { now - $0 < proberLossTime } ?? false }

    /// From the loss of a prober until its targets are unknown: a new leader, a report's freshness, and the wait for a return.
    var proberLossTime: Int64 {
        plan.livenessBound + (targets.plan.timing.reportFreshness + targets.plan.timing.blindAfter).wholeNanoseconds
            + 2 * plan.timing.healthInterval
    }

    /// Notes an edit of a label.
    mutating func noteProbers(since former: TargetSet) {
        guard targets.plan.probers != .all, targets.shown.targets != former.targets else { return }
        targets.probersChangedAt = now
        let edited: Int = zip(targets.shown.rows, targets.shown.targets).count { row, target in
            former.position(of: row.id).map { former.targets[$0].proberNames != target.proberNames } ?? false
        }
        report.faults.count(.probersEdited, edited)
    }

    /// Targets with too few probers are neither up nor down.
    func checkLackingProbers() throws(Violation) {
        guard targets.plan.probers != .all, !targets.shown.isBlind, !areProbersNew, checkers.ledger.configurations.settled != nil else {
            return
        }
        for set in proberSets where running(set).count < set.fewest {
            guard let row = set.rows.first(where: { $0.isUp != nil && !$0.hasNoData }) else { continue }
            throw Violation("named-probers", "\(row.id) is not unknown, and \(running(set).count) of its probers \(set.key) run")
        }
    }

    /// The machine of a named prober dies for the rest of the phase.
    ///
    /// - Returns: that machine.
    mutating func loseProber() throws(Violation) -> Int {
        let named: [Int] = proberSets.filter { !$0.isAll }.flatMap(running)
        guard !named.isEmpty, !areProbersNew else { throw unmet("no settled target has a named prober") }
        let victim: Int = targets.random.element(of: named)
        report.faults.count(.proberLost)
        drill = .proberLost(wait: proberLossTime)
        try crash(victim, .crash, for: plan.settlingTime + proberLossTime + RunPlan.second)
        return victim
    }

    /// The targets that have lost too many probers are unknown, and all others are shown as they are.
    func checkLostProber() throws(Violation) {
        try checkLackingProbers()
        for row in proberSets.filter(canDecide).flatMap(\.rows) {
            guard targets.shown.isBlind || row.hasNoData || row.isUp != targets.servers[server(of: row)].isUp else { continue }
            throw Violation("named-probers", "\(row.id) has enough probers, and is not shown as it is")
        }
    }
}
