import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Planned maintenance. Each machine plans by its own wall clock, which may be a day off the leader's.

extension Simulator {
    /// An operator plans or cancels maintenance, or a node has other windows.
    ///
    /// - Parameter duration: in nanoseconds.
    mutating func planMaintenance(for duration: Int64, at slot: Int) throws(Violation) {
        guard machines[slot].isRunning else { return }
        report.faults.count(.maintenancePlanned)
        targets.lastTicket += 1
        let wall: Int64 = machines[slot].clock.moment(at: now).wall.milliseconds
        let start: Int64 = wall + targets.random.around(targets.plan.interval) / RunPlan.millisecond
        let length: Int64 = max(1, duration / RunPlan.millisecond)
        let server: Int = targets.random.element(of: Array(targets.servers.indices))
        let rack: [Target.Label] = [Target.Label(name: "rack", value: "r\(targets.servers[server].rack)")]
        var plan: MaintenancePlan = MaintenancePlan(
            subject: .labels(rack), start: WallTime(milliseconds: start), end: WallTime(milliseconds: start + length),
            reason: RequestOracle.reason(of: targets.lastTicket))
        var meant: [Int] = servers(inRackOf: server)
        let command: RosterCommand
        switch targets.random.number(below: 8) {
        case 0: command = .plan(plan)
        case 1:
            (plan.subject, meant) = (.target(TargetWorld.name(of: server)), [server])
            command = .plan(plan)
        case 2:
            (plan.subject, meant) = (.member(targets.random.element(of: machines.map(\.identity.id))), [])
            command = .plan(plan)
        case 3: command = .cancel(targets.shown.schedule.upcoming)
        default:
            (plan.isRecurring, plan.reason, meant) = (true, PlannedTruth.windowPrefix + plan.reason, Array(targets.servers.indices))
            // The second follows without a pause, and is about a label that comes and goes.
            var next: MaintenancePlan = plan
            (next.start, next.end) = (plan.end, WallTime(milliseconds: plan.end.milliseconds + length))
            next.subject = .labels(targets.random.number(below: 2) == 0 ? [] : [Target.Label(name: "job", value: "web")])
            let kept: [MaintenancePlan] = targets.shown.schedule.plans.filter { $0.isRecurring && $0.start < $0.end }.map {
                MaintenancePlan(subject: $0.subject, start: $0.start, end: $0.end, reason: $0.reason, isRecurring: true)
            }
            command = .windows(kept.prefix(Int(targets.random.number(below: 6))) + [plan, next])
        }
        checkers.targets.lists.asked(toPlan: plan.reason, for: meant.map(TargetWorld.name(of:)), ticket: targets.lastTicket)
        tell(slot, "is told \(command)")
        try feed(.command(.changeRoster(command), ticket: targets.lastTicket, within: .seconds(10)), to: slot)
    }
}
