import ClusterHealth
import RaftCore

/// No view has verdicts or a later time while a plan is due. A window covers exactly its targets, and replaces nobody's maintenance.
enum PlannedTruth {
    /// The reasons of windows begin with it.
    static let windowPrefix: String = "window of "

    /// - Parameters:
    ///   - view: the leader's, before the round.
    ///   - isTimeGuessed: no plan may begin then.
    static func proposed(_ round: HealthRound, _ view: ClusterHealthView, isTimeGuessed: Bool = false) throws(Violation) {
        let targetSet: TargetSet = view.targetSet
        guard targetSet.requiredLevel >= FeatureLevel.plans else { return }
        if let change = round.targetSet?.change {
            let begun: Int = (change.schedule ?? targetSet.schedule).plans.count { $0.given != nil }
            if isTimeGuessed, begun > targetSet.schedule.plans.count(where: { $0.given != nil }) {
                throw fail("a guess begins a plan", round)
            }
            return try check(change, in: round, targetSet)
        }
        let running: [MaintenancePlan] = targetSet.schedule.plans.filter {
            $0.start <= round.wallTime && round.wallTime < $0.end && ($0.given != nil || !isTimeGuessed)
        }
        for plan in targetSet.schedule.plans {
            guard round.wallTime < plan.end, (plan.given != nil) == running.contains(plan) else { throw fail("\(plan) is due", round) }
            guard let given = plan.given else { continue }
            let left: Int64 = Int64(given.endMilliseconds) - Int64(round.clusterTime.milliseconds)
            guard 0...1_000 ~= left - (plan.end.milliseconds - round.wallTime.milliseconds) else {
                throw fail("\(plan) ends elsewhen", round)
            }
        }
        for (row, target) in zip(targetSet.rows, targetSet.targets) {
            let exemption: WallTime = targetSet.schedule.exemption(of: target) ?? WallTime(milliseconds: .min)
            let windows: [MaintenancePlan] = running.filter { plan in
                guard case .labels(let labels) = plan.subject else { return false }
                return plan.isRecurring && exemption < plan.start && labels.allSatisfy(target.labels.contains)
            }
            guard let maintenance = targetSet.maintenance(of: row.id, at: round.clusterTime) else {
                let name: UInt64 = NameKey.of(target.name)
                let plan: MaintenancePlan? = running.first {
                    ($0.subject == .target(target.name) || $0.chosen.contains(name)) && exemption < $0.start
                }
                if let window = windows.first ?? plan { throw fail("\(target.name) is left out of \(window)", round) }
                continue
            }
            if maintenance.reason.hasPrefix(windowPrefix), !windows.contains(where: { $0.given == maintenance }) {
                throw fail("\(target.name) has \(maintenance) without a window", round)
            }
        }
    }

    /// `off` ends what is running and leaves the plans that wait. With `--planned`, it cancels those and ends nothing.
    static func ended(
        _ subject: MaintenancePlan.Subject, onlyPlans: Bool, before: ClusterHealthView, after: ClusterHealthView
    ) throws(Violation) {
        let time: ClusterTime = after.clusterTime ?? ClusterTime(milliseconds: 0)
        func isRunning(in view: ClusterHealthView) -> Bool {
            let own: [MaintenancePlan] = view.targetSet.schedule.plans.filter {
                !$0.isRecurring && $0.subject == subject && $0.given != nil
            }
            if case .member(let id) = subject, let held = view.membership?.member(id)?.maintenance, held.holds(at: time) {
                // The next entry ends what a withdrawn plan has given.
                return !own.contains { $0.given == held && $0.start == $0.end }
            }
            return zip(view.targetSet.rows, view.targetSet.targets).contains {
                subject.covers($1) && view.targetSet.maintenance(of: $0.id, at: time) != nil
            }
        }
        let (waited, waiting): ([MaintenancePlan], [MaintenancePlan]) = (
            before.targetSet.schedule.upcoming, after.targetSet.schedule.upcoming
        )
        let ends: Bool = !onlyPlans
        let isRight: Bool =
            ends
            ? waiting == waited && !isRunning(in: after)
            : waiting == waited.filter { $0.isRecurring || $0.subject != subject }
                && after.targetSet.maintained == before.targetSet.maintained
        guard isRight else {
            throw Violation("planned-maintenance", "off does not \(ends ? "only end" : "only cancel") that of \(subject)")
        }
    }

    /// The leader's file counts. Without one, only that of a member that is up does, unless no member has a file.
    static func tookWindows(of node: NodeID, leader: NodeID?, _ view: ClusterHealthView) throws(Violation) {
        let holders: [NodeID] = view.rows.filter { $0.value.sample?.windowsDigest != nil }.map(\.id)
        let leaderCounts: Bool = holders.isEmpty || holders.contains { $0 == leader }
        guard leaderCounts ? node == leader : holders.contains(node) && view.rows[node]?.isUp == true else {
            throw Violation("planned-maintenance", "the windows of \(node) are taken, while \(holders) have a file")
        }
    }

    private static func check(_ change: TargetSetChange, in round: HealthRound, _ targetSet: TargetSet) throws(Violation) {
        for item in change.maintained where item.maintenance?.reason.hasPrefix(windowPrefix) == true {
            guard let former = targetSet.maintenance(of: item.target, at: round.clusterTime), !former.reason.hasPrefix(windowPrefix) else {
                continue
            }
            guard targetSet.schedule.plans.contains(where: { $0.given == former }) else { throw fail("a window replaces \(former)", round) }
        }
    }

    private static func fail(_ words: String, _ round: HealthRound) -> Violation {
        Violation("planned-maintenance", "at \(round.wallTime), \(round.clusterTime): \(words)")
    }
}
