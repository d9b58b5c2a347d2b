public import RaftCore

/// A leader's helper: begins and ends planned maintenance by its wall clock.
///
/// All that it decides follows from the view, so a new leader carries on. It looks at the targets only when something may be due.
public struct MaintenancePlanner: Equatable, Sendable {
    /// Nil while something may be due.
    private var rest: Rest?

    /// What the leader must propose.
    public enum Step: Equatable, Sendable {
        case roster(RosterChange)
        /// A member's maintenance is part of the configuration. Its plan follows in a later step.
        case membership(MembershipChange)
    }

    /// Nothing is due before these times, as long as the two clocks keep their distance.
    private struct Rest: Equatable, Sendable {
        let wall: WallTime
        let milliseconds: UInt64
        let distance: Int64
    }

    public init() {}

    /// The targets, their maintenance, the schedule or the members have changed.
    public mutating func viewChanged() { rest = nil }

    /// - Parameter view: with everything applied that is in the log.
    /// - Returns: nil when the view is as its plans want it.
    public mutating func plan(_ view: ClusterHealthView, time: ClusterTime, wall: WallTime) -> Step? {
        let schedule: MaintenanceSchedule = view.roster.schedule
        guard !schedule.plans.isEmpty || !schedule.exemptions.isEmpty else { return nil }
        let distance: Int64 = wall.milliseconds &- Int64(truncatingIfNeeded: time.milliseconds)
        let slack: UInt64 = (MaintenancePlan.marginMilliseconds - MaintenancePlan.toleranceMilliseconds) / 2
        if let rest, wall < rest.wall, time.milliseconds < rest.milliseconds, (distance &- rest.distance).magnitude < slack { return nil }
        rest = nil
        if let step = Self.step(view, time: time, wall: wall) { return step }
        let times: [WallTime] = schedule.plans.map { $0.given == nil ? $0.start : $0.end } + schedule.exemptions.map(\.end)
        let expiry: UInt64? = view.roster.maintained.compactMap(\.maintenance?.endMilliseconds).filter { $0 > time.milliseconds }.min()
        rest = Rest(wall: times.min() ?? wall, milliseconds: expiry ?? .max, distance: distance)
        return nil
    }

    private static func step(_ view: ClusterHealthView, time: ClusterTime, wall: WallTime) -> Step? {
        let before: MaintenanceSchedule = view.roster.schedule
        var after: MaintenanceSchedule = before
        var gone: [Int] = []
        for (position, plan) in before.plans.enumerated() {
            let wanted: Membership.Maintenance? = plan.maintenance(at: time, wall: wall)
            after.plans[position].given = wanted
            if plan.end <= max(wall, plan.start) { gone.append(position) }
            guard case .member(let id) = plan.subject else { continue }
            guard let member = view.membership?.member(id) else {
                gone.append(position)
                continue
            }
            let current: Membership.Maintenance? = member.maintenance.flatMap { $0.holds(at: time) ? $0 : nil }
            if let wanted, let current, current.isClose(to: wanted) {
                after.plans[position].given = current
            } else if following(current, plan, giving: wanted) != current {
                return .membership(.maintain(id, wanted))
            }
        }
        after.exemptions.removeAll { $0.end <= wall }
        var change: RosterChange = RosterChange()
        change.maintained = targetChanges(view.roster, to: after, at: time)
        after.plans = after.plans.indices.filter { !gone.contains($0) }.map { after.plans[$0] }
        change.schedule = after == before ? nil : after
        return change == RosterChange() ? nil : .roster(change)
    }

    /// The maintenance of a subject of an operator's plan. The plan changes only its own, and at its start one that ends earlier.
    private static func following(
        _ current: Membership.Maintenance?, _ plan: MaintenancePlan, giving wanted: Membership.Maintenance?
    ) -> Membership.Maintenance? {
        if let given = plan.given { return current == given ? wanted : current }
        // With the tolerance, two plans with the same end do not replace each other in turn.
        let covered: UInt64 = (current?.endMilliseconds ?? 0) + MaintenancePlan.toleranceMilliseconds
        return (wanted?.endMilliseconds ?? 0) > covered ? wanted : current
    }

    /// - Parameter after: with the plans at the positions that they have in the roster.
    /// - Complexity: O(targets × running plans)
    private static func targetChanges(_ roster: Roster, to after: MaintenanceSchedule, at time: ClusterTime) -> [RosterChange.Maintained] {
        let running: [(plan: MaintenancePlan, wanted: Membership.Maintenance?)] = zip(roster.schedule.plans, after.plans)
            .map { ($0, $1.given) }.filter { $0.given != nil || $1 != nil }
        guard !running.isEmpty else { return [] }
        // Those that end come first, so that one that begins at the same time takes over.
        let single: [(plan: MaintenancePlan, wanted: Membership.Maintenance?)] = running.filter { !$0.plan.isRecurring }
            .filter { $0.plan.given != $0.wanted }.sorted { $0.plan.given != nil && $1.plan.given == nil }
        let windows: [(plan: MaintenancePlan, wanted: Membership.Maintenance?)] = running.filter(\.plan.isRecurring)
            .sorted { $0.plan.end > $1.plan.end }
        return zip(roster.rows, roster.targets).compactMap { row, target in
            let current: Membership.Maintenance? = roster.maintenance(of: row.id, at: time)
            var next: Membership.Maintenance? = current != nil && windows.contains { $0.plan.given == current } ? nil : current
            for (plan, wanted) in single where plan.given != nil || plan.covers(target) { next = following(next, plan, giving: wanted) }
            if next == nil, after.exemptions.position(of: row.id, by: \.target) == nil {
                next = windows.first { $0.wanted != nil && $0.plan.covers(target) }?.wanted
            }
            return next == current ? nil : RosterChange.Maintained(target: row.id, maintenance: next)
        }
    }
}
