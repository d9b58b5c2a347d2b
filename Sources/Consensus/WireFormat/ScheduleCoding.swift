import ClusterHealth
import RaftCore

// The encoding of planned maintenance in commands, rounds and snapshots.

func wireSchedule(_ schedule: MaintenanceSchedule) -> WireMaintenanceSchedule {
    var wire: WireMaintenanceSchedule = WireMaintenanceSchedule()
    wire.plans = schedule.plans.map(wirePlan)
    wire.exempt = schedule.exemptions.map(\.name)
    wire.exemptStartWallMilliseconds = schedule.exemptions.map(\.start.milliseconds)
    return wire
}

func readSchedule(_ wire: WireMaintenanceSchedule, _ field: String) throws(WireFormatError) -> MaintenanceSchedule {
    // The limit counts the occurrences of recurring windows twice, because a window may also still have an old occurrence that is about to
    // be ended.
    let limit: Int = MaintenanceSchedule.maximumPlans + 2 * MaintenanceSchedule.maximumWindows * MaintenanceSchedule.occurrencesAhead
    try checkedCount(wire.plans.count, field + ".plans", limit: limit)
    try checkedCount(wire.exempt.count, field + ".exempt", limit: TargetList.maximumTargets)
    guard wire.exempt.count == wire.exemptStartWallMilliseconds.count else {
        throw .missing(field: field + ".exempt_start_wall_milliseconds")
    }
    return MaintenanceSchedule(
        plans: try wire.plans.map { plan throws(WireFormatError) in try readPlan(plan, field + ".plans") },
        exemptions: zip(wire.exempt, wire.exemptStartWallMilliseconds).map {
            MaintenanceSchedule.Exemption(name: $0, start: WallTime(milliseconds: $1))
        })
}

func wireSubject(_ subject: MaintenancePlan.Subject) -> WireMaintenancePlan {
    var wire: WireMaintenancePlan = WireMaintenancePlan()
    switch subject {
    case .member(let id): wire.member = id.rawValue
    case .target(let name): wire.target = name
    case .labels(let labels): wire.labels = wireLabels(labels)
    }
    return wire
}

func wirePlan(_ plan: MaintenancePlan) -> WireMaintenancePlan {
    var wire: WireMaintenancePlan = wireSubject(plan.subject)
    wire.startWallMilliseconds = plan.start.milliseconds
    wire.endWallMilliseconds = plan.end.milliseconds
    wire.reason = plan.reason
    wire.recurring = plan.isRecurring
    if let given = plan.given { wire.given = wireMaintenance(given) }
    wire.chosen = plan.chosen
    return wire
}

func readPlan(_ wire: WireMaintenancePlan, _ field: String) throws(WireFormatError) -> MaintenancePlan {
    let subject: MaintenancePlan.Subject =
        switch wire.subject {
        case .member(let id): .member(NodeID(id))
        case .target(let name): .target(try checkedName(name, field + ".target", limit: WireLimits.textBytes))
        case nil: .labels(try readLabels(wire.labels, field + ".labels"))
        }
    var plan: MaintenancePlan = MaintenancePlan(
        subject: subject, start: WallTime(milliseconds: wire.startWallMilliseconds), end: WallTime(milliseconds: wire.endWallMilliseconds),
        reason: try checkedText(wire.reason, field + ".reason", limit: WireLimits.nameBytes), isRecurring: wire.recurring)
    plan.given = wire.hasGiven ? try readMaintenance(wire.given, field + ".given") : nil
    try checkTargets(wire.chosen, field + ".chosen", pairedWith: [])
    plan.chosen = wire.chosen
    return plan
}
