public import RaftCore

/// What `maintenance off` does to a view. It ends the running maintenance. Only `--planned` cancels the plans that have not begun.
///
/// The leader makes this decision, because only its view is sure to include every earlier command.
public struct MaintenanceEnding: Equatable, Sendable {
    /// The names of the targets whose maintenance ends. These targets are also exempted from all running plans.
    public private(set) var targets: [String] = []
    /// The member whose maintenance ends, unless one of the `cancelled` plans assigned that maintenance. Cancelling the plan then ends it.
    public private(set) var member: NodeID?
    public private(set) var cancelled: [MaintenancePlan] = []
    public private(set) var summary: Summary

    /// What the operator is told.
    public enum Summary: Equatable, Sendable {
        /// `count` members or targets have left their maintenance. `next` is the start of the next plan that remains.
        case released(count: UInt32, wasPlanned: Bool, next: WallTime?)
        /// `count` plans that had not begun were cancelled. `first` is the earliest start among them.
        case cancelled(count: UInt32, first: WallTime)
        /// A running plan was cancelled, but no maintenance ended: no member or target that now matches the plan's subject was in
        /// maintenance.
        case withdrawn(start: WallTime)
    }

    /// - Parameter onlyPlans: the flag `--planned`, which cancels only plans that have not begun.
    public init(
        of subject: MaintenancePlan.Subject, onlyPlans: Bool, in targetSet: TargetSet, members: Membership?, at time: ClusterTime
    ) throws(TargetSetRefusal) {
        let all: [MaintenancePlan] = targetSet.schedule.plans.filter {
            !$0.isRecurring && $0.start < $0.end && $0.subject.isSame(as: subject)
        }
        let waiting: [MaintenancePlan] = all.filter { $0.given == nil }
        let running: [MaintenancePlan] = all.filter { $0.given != nil }
        let chosen: [Int] = targetSet.targets.indices.filter { subject.covers(targetSet.targets[$0]) }
        let named: Membership.Member? = members?.members.first { subject == .member($0.id) }
        // Check the time, because a member's maintenance stays in the Raft configuration after it has expired.
        let isHeld: Bool =
            named?.maintenance.map { $0.holds(at: time) || running.isEmpty }
            ?? chosen.contains { targetSet.maintenance(of: targetSet.rows[$0].id, at: time) != nil }
        if isHeld, !onlyPlans {
            targets = chosen.map { targetSet.targets[$0].name }
            member = running.contains { $0.given == named?.maintenance } ? nil : named?.id
            // If the command names one target, do not cancel the running plans. They may also cover another target that had this name
            // before it was renamed.
            if case .target = subject { cancelled = [] } else { cancelled = running }
            let wasPlanned: Bool =
                !running.isEmpty
                || targetSet.schedule.plans.contains { plan in plan.given != nil && chosen.contains { plan.includes(targetSet.targets[$0]) }
                }
            summary = .released(count: UInt32(max(1, chosen.count)), wasPlanned: wasPlanned, next: waiting.first?.start)
        } else if let first = running.first, !onlyPlans {
            cancelled = running
            summary = .withdrawn(start: first.start)
        } else if let first = waiting.first, onlyPlans {
            cancelled = waiting
            summary = .cancelled(count: UInt32(waiting.count), first: first.start)
        } else {
            throw onlyPlans ? .noPlanWaiting : .notInMaintenance(named?.name ?? chosen.first.map { targetSet.targets[$0].name } ?? "it")
        }
    }
}
