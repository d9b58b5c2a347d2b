/// The maintenance that is planned or running, as a part of the replicated view.
///
/// Replicas only store it. `MaintenancePlanner` on the leader carries it out, as ordinary maintenance of members and targets.
public struct MaintenanceSchedule: Equatable, Sendable {
    /// Ascending by start.
    public var plans: [MaintenancePlan]
    /// Ascending by target.
    public var exemptions: [Exemption]

    /// An operator has ended a target's maintenance during a window, so windows leave it alone for a time.
    public struct Exemption: Equatable, Sendable {
        public var target: TargetID
        public var end: WallTime

        public init(target: TargetID, end: WallTime) { (self.target, self.end) = (target, end) }
    }

    /// Of those that operators have made.
    public static let maximumPlans: Int = 200
    public static let maximumWindows: Int = 100
    /// How many occurrences of each window are replicated. The second lets it go on while the node with the file is away.
    public static let occurrencesAhead: Int = 2

    public init(plans: [MaintenancePlan] = [], exemptions: [Exemption] = []) { (self.plans, self.exemptions) = (plans, exemptions) }

    /// The plans that have not begun.
    public var upcoming: [MaintenancePlan] { plans.filter { $0.given == nil && $0.start < $0.end } }

    /// With an operator's plan, which replaces a waiting one of the same subject and start.
    func adding(_ plan: MaintenancePlan, at wall: WallTime) throws(RosterRefusal) -> MaintenanceSchedule {
        guard wall < plan.end else { throw .planIsOver }
        let others: [MaintenancePlan] = plans.filter {
            $0.isRecurring || $0.given != nil || ($0.subject, $0.start) != (plan.subject, plan.start)
        }
        guard others.count(where: { !$0.isRecurring }) < Self.maximumPlans else { throw .tooManyPlans }
        return with(others + [plan])
    }

    /// Without those of the operators' plans that have not begun.
    func cancelling(_ cancelled: [MaintenancePlan]) throws(RosterRefusal) -> MaintenanceSchedule {
        let left: [MaintenancePlan] = plans.filter { $0.isRecurring || $0.given != nil || !cancelled.contains(where: $0.isSame) }
        guard left.count < plans.count else { throw .noSuchPlan }
        return with(left)
    }

    /// With exactly these occurrences. A running one that is not among them stays without a length, until the leader has ended it.
    public func replacingWindows(by occurrences: [MaintenancePlan], at wall: WallTime) -> MaintenanceSchedule {
        var all: [MaintenancePlan] = plans.compactMap { plan in
            guard plan.isRecurring, wall < plan.end, !occurrences.contains(where: plan.isSame) else { return plan }
            var ended: MaintenancePlan = plan
            ended.end = plan.start
            return plan.given == nil ? nil : ended
        }
        for occurrence in occurrences where wall < occurrence.end && !all.contains(where: occurrence.isSame) { all.append(occurrence) }
        return with(all)
    }

    /// With targets taken out of the running windows that cover them.
    func exempting(_ targets: [(id: TargetID, target: Target)]) -> MaintenanceSchedule {
        let running: [MaintenancePlan] = plans.filter { $0.isRecurring && $0.given != nil }
        let added: [Exemption] = targets.compactMap { id, target in
            running.filter { $0.covers(target) }.map(\.end).max().map { Exemption(target: id, end: $0) }
        }
        let kept: [Exemption] = exemptions.filter { added.position(of: $0.target, by: \.target) == nil }
        return MaintenanceSchedule(plans: plans, exemptions: (kept + added).sorted { $0.target < $1.target })
    }

    /// The sort is stable, so that the same plans make an equal schedule.
    private func with(_ plans: [MaintenancePlan]) -> MaintenanceSchedule {
        MaintenanceSchedule(plans: plans.sorted { $0.start < $1.start }, exemptions: exemptions)
    }
}
