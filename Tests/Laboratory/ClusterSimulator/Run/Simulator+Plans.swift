import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Planned maintenance. Each machine plans by its own wall clock, which may be a day off the leader's.

extension Simulator {
    /// An operator plans, ends or cancels maintenance, or a node has other windows.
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
        let command: TargetSetCommand
        var asked: Int = slot
        switch targets.random.number(below: 14) {
        case 0, 8: command = .plan(plan)
        case 1, 9:
            (plan.subject, meant) = (.target(TargetWorld.name(of: server)), [server])
            command = .plan(plan)
        case 2:
            (plan.subject, meant) = (.member(targets.random.element(of: machines.map(\.identity.id))), [])
            command = .plan(plan)
        case 3: command = .end(targets.shown.schedule.upcoming.first?.subject ?? plan.subject, onlyPlans: true)
        case 10, 11:
            // The leader gets a plan, and often maintenance too. Then `off` goes to a node that has applied neither.
            guard let leading = leadingSlot, machines[leading].isRunning else { return }
            let names: [String] = meant.map(TargetWorld.name(of:))
            checkers.targets.lists.asked(toPlan: plan.reason, for: names, ticket: targets.lastTicket)
            try feed(.command(.changeTargetSet(.plan(plan)), ticket: targets.lastTicket, within: .seconds(10)), to: leading)
            if targets.random.number(below: 3) > 0 { try setServersAside(names, for: duration, at: leading) }
            guard machines[slot].isRunning else { return }
            targets.lastTicket += 1
            plan.reason = RequestOracle.reason(of: targets.lastTicket)
            command = .end(plan.subject, onlyPlans: targets.random.number(below: 3) == 0)
        case 12, 13:
            let planned: [MaintenancePlan.Subject] = targets.shown.schedule.plans.filter { !$0.isRecurring }.map(\.subject)
            let others: [MaintenancePlan.Subject] = [
                plan.subject, .target(TargetWorld.name(of: server)), .member(machines[slot].identity.id),
            ]
            let subject: MaintenancePlan.Subject = targets.random.element(of: planned + planned + others)
            command = .end(subject, onlyPlans: targets.random.number(below: 3) == 0)
        default:
            // Most nodes' windows do not count.
            if let leading = leadingSlot, machines[leading].isRunning, targets.random.number(below: 2) == 0 { asked = leading }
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
        checkers.targets.planCommands[targets.lastTicket] = command
        tell(asked, "is told \(command)")
        try feed(.command(.changeTargetSet(command), ticket: targets.lastTicket, within: .seconds(10)), to: asked)
        try changeNotices(at: slot)
    }

    /// Now and then, the operator adds or ends a notice too. The ticket decides, so that no random number is drawn.
    private mutating func changeNotices(at slot: Int) throws(Violation) {
        guard targets.lastTicket % 3 == 0, machines[slot].isRunning else { return }
        targets.lastTicket += 1
        let text: String = RequestOracle.reason(of: targets.lastTicket)
        let command: Notices.Command =
            targets.lastTicket % 2 == 0
            ? .add(text: text, target: "", seconds: nil) : .end(id: targets.shown.notices.lastID, deletes: false)
        checkers.targets.lists.asked(toPlan: text, for: [], ticket: targets.lastTicket)
        tell(slot, "is told \(command)")
        try feed(.command(.changeTargetSet(.notice(command)), ticket: targets.lastTicket, within: .seconds(10)), to: slot)
    }

    /// Once there are plans, two processes in three have a maintenance file.
    func windowsDigest(of slot: Int) -> UInt64? {
        targets.shown.requiredLevel >= FeatureLevel.plans && (slot + Int(machines[slot].boot)) % 3 != 0 ? 1 : nil
    }

    /// Checks the entry that has carried out a command about plans.
    mutating func checkPlanAnswer(_ outcome: OperatorOutcome, ticket: UInt64, of node: NodeID) throws(Violation) {
        guard let command = checkers.targets.planCommands.removeValue(forKey: ticket) else { return }
        let index: LogIndex
        switch outcome {
        case .done(let entry?), .ended(let entry?, _): index = entry
        case .done, .ended, .refused, .unavailable, .unknown: return
        }
        guard let before = checkers.stateMachineSafety.view(at: LogIndex(index.rawValue - 1)),
            let after = checkers.stateMachineSafety.view(at: index)
        else { return }
        if case .end(let subject, let onlyPlans) = command {
            try PlannedTruth.ended(subject, onlyPlans: onlyPlans, before: before, after: after)
        } else if case .windows = command {
            let term: Term = Term(checkers.ledger.committed[Int(index.rawValue) - 1].entry.term)
            try PlannedTruth.tookWindows(of: node, leader: checkers.electionSafety.leader(of: term), before)
        }
    }
}
