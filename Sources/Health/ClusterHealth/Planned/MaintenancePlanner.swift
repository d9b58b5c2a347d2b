public import RaftCore

/// Runs on the leader, and begins and ends planned maintenance by the cluster's wall time.
///
/// The planner never replaces a maintenance that an operator has set directly. Any other member or target gets its maintenance from the
/// running plan that covers it and ends last. Every decision follows from the view, so a new leader simply continues. The planner examines
/// the targets only when something may be due.
public struct MaintenancePlanner: Equatable, Sendable {
    /// Until when the planner has nothing to do. Nil if something may be due now.
    private var rest: Rest?

    /// What the leader must propose.
    public enum Step: Equatable, Sendable {
        case targetSet(TargetSetChange)
        /// Changes a member's maintenance, which is part of the Raft configuration. The member's plan is updated in a later step.
        case membership(MembershipChange)
    }

    /// The planner's next deadline, both as a wall time (`wall`) and as a cluster time (`milliseconds`). The deadline is valid only while
    /// the offset between the two clocks stays at `distance`.
    private struct Rest: Equatable, Sendable {
        let wall: WallTime
        let milliseconds: UInt64
        let distance: Int64
        let mayBegin: Bool
    }

    public init() {}

    /// Call this when the targets, their maintenance, the schedule, the `MaintenanceDates` or the members have changed.
    public mutating func viewChanged() { rest = nil }

    /// - Parameters:
    ///   - view: the view, with every entry of the log applied.
    ///   - mayBegin: false while `wall` is only a guess. Running plans still end then, because a needless page is better than a lost one.
    /// - Returns: nil if the view already matches the plans.
    public mutating func plan(_ view: ClusterHealthView, time: ClusterTime, wall: WallTime, mayBegin: Bool = true) -> Step? {
        let schedule: MaintenanceSchedule = view.targetSet.schedule
        guard !schedule.plans.isEmpty || !schedule.exemptions.isEmpty || view.maintenanceDates != MaintenanceDates() else { return nil }
        let distance: Int64 = wall.milliseconds &- Int64(truncatingIfNeeded: time.milliseconds)
        let slack: UInt64 = (MaintenancePlan.marginMilliseconds - MaintenancePlan.toleranceMilliseconds) / 2
        if let rest, rest.mayBegin == mayBegin, (distance &- rest.distance).magnitude < slack {
            guard wall >= rest.wall || time.milliseconds >= rest.milliseconds else { return nil }
        }
        rest = nil
        if let step = Self.step(view, time: time, wall: wall, mayBegin: mayBegin) { return step }
        if let step = view.maintenanceDates.step(in: view, time: time, wall: wall) { return step }
        let times: [WallTime] = schedule.plans.map { $0.given == nil && mayBegin ? $0.start : $0.end }
        let all: [Membership.Maintenance?] =
            view.targetSet.maintained.map(\.maintenance) + (view.membership?.members ?? []).map(\.maintenance)
        let expiry: UInt64? = all.compactMap { $0?.endMilliseconds }.filter { $0 > time.milliseconds }.min()
        rest = Rest(wall: times.min() ?? WallTime(milliseconds: .max), milliseconds: expiry ?? .max, distance: distance, mayBegin: mayBegin)
        return nil
    }

    private static func step(_ view: ClusterHealthView, time: ClusterTime, wall: WallTime, mayBegin: Bool) -> Step? {
        let targetSet: TargetSet = view.targetSet
        let members: [Membership.Member] = view.membership?.members ?? []
        let given: [Membership.Maintenance] = targetSet.schedule.plans.compactMap(\.given)
        var after: MaintenanceSchedule = targetSet.schedule
        after.plans = after.plans.compactMap { plan in
            let keepsWaiting: Bool = !mayBegin && plan.given == nil && max(wall, plan.start) < plan.end
            return keepsWaiting ? plan : advance(plan, in: view, time: time, wall: wall)
        }
        let running: [MaintenancePlan] = after.plans.filter { $0.given != nil }.sorted { $0.end > $1.end }
        // A plan that has expired may return, and must then leave out the same targets.
        let expired: [MaintenancePlan] = view.maintenanceDates.expiredPlans + targetSet.schedule.plans.filter { $0.end <= wall }
        after.exemptions.removeAll { exemption in
            !running.contains { $0.start <= exemption.start }
                && !expired.contains { $0.start <= exemption.start && exemption.start < $0.end }
        }

        for member in members {
            let current: Membership.Maintenance? = member.maintenance.flatMap { $0.holds(at: time) ? $0 : nil }
            let own: [Membership.Maintenance] = running.filter { $0.subject == .member(member.id) }.compactMap(\.given)
            guard current.map((given + own).contains) ?? true, own.first != current else { continue }
            return .membership(.maintain(member.id, own.first))
        }

        var change: TargetSetChange = TargetSetChange()
        change.schedule = after == targetSet.schedule ? nil : after
        guard !running.isEmpty || !given.isEmpty else { return change.schedule.map { _ in .targetSet(change) } }
        change.maintained = zip(targetSet.rows, targetSet.targets).compactMap { row, target in
            let current: Membership.Maintenance? = targetSet.maintenance(of: row.id, at: time)
            guard current.map(given.contains) ?? true else { return nil }
            let exemption: WallTime? = after.exemption(of: target)
            let key: UInt64 = NameKey.of(target.name)
            let next: Membership.Maintenance? = running.first { plan in
                if let exemption, plan.start <= exemption { return false }
                return plan.includes(target, key: key)
            }?.given
            return next == current ? nil : TargetSetChange.Maintained(target: row.id, maintenance: next)
        }
        return change == TargetSetChange() ? nil : .targetSet(change)
    }

    /// The plan, updated to the current time. Nil if the plan is over.
    private static func advance(_ plan: MaintenancePlan, in view: ClusterHealthView, time: ClusterTime, wall: WallTime) -> MaintenancePlan?
    {
        guard max(wall, plan.start) < plan.end else { return nil }
        var next: MaintenancePlan = plan
        next.given = plan.maintenance(at: time, wall: wall)
        if case .member(let id) = plan.subject {
            guard let member = view.membership?.member(id) else { return nil }
            // If an earlier step has already given the member this maintenance, record the member's exact value in the plan.
            if let current = member.maintenance, next.given?.isClose(to: current) == true { next.given = current }
        } else if next.given == nil {
            next.chosen = []
        } else if !plan.isRecurring, plan.given == nil {
            // If the plan names one target, choose that name even if no such target is in the list when the plan starts.
            var names: [String] = view.targetSet.targets.filter(plan.covers).map(\.name)
            if case .target(let name) = plan.subject { names.append(name) }
            next.chosen = NameKey.all(of: names)
        }
        return next
    }
}
