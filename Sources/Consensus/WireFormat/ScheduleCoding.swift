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

func wireDates(_ dates: MaintenanceDates) -> WireMaintenanceDates {
    var wire: WireMaintenanceDates = WireMaintenanceDates()
    wire.deadlines = dates.deadlines.map { deadline in
        var wire: WireMaintenanceDates.Deadline = WireMaintenanceDates.Deadline()
        wire.maintenance = wireMaintenance(deadline.maintenance)
        wire.wallMilliseconds = deadline.wall.milliseconds
        wire.hasPassed = deadline.hasPassed
        wire.targets = deadline.targets.map(\.rawValue)
        wire.members = deadline.members.map(\.rawValue)
        return wire
    }
    wire.expiredPlans = dates.expiredPlans.map(wirePlan)
    if let time = dates.jumpedAt { wire.jumpedAtMilliseconds = time.milliseconds }
    wire.announced = dates.announcements.map(\.plan)
    wire.announcedWallMilliseconds = dates.announcements.map(\.wall.milliseconds)
    return wire
}

func readDates(_ wire: WireMaintenanceDates, _ field: String) throws(WireFormatError) -> MaintenanceDates {
    try checkedCount(wire.expiredPlans.count, field + ".expired_plans", limit: MaintenanceSchedule.maximumPlans)
    guard wire.announced.count == wire.announcedWallMilliseconds.count else {
        throw .missing(field: field + ".announced_wall_milliseconds")
    }
    return MaintenanceDates(
        deadlines: try wire.deadlines.map { deadline throws(WireFormatError) in
            MaintenanceDates.Deadline(
                maintenance: try readMaintenance(deadline.maintenance, field + ".deadlines.maintenance"),
                wall: WallTime(milliseconds: deadline.wallMilliseconds), hasPassed: deadline.hasPassed,
                targets: deadline.targets.map { TargetID($0) }, members: deadline.members.map { NodeID($0) })
        },
        expiredPlans: try wire.expiredPlans.map { plan throws(WireFormatError) in try readPlan(plan, field + ".expired_plans") },
        jumpedAt: wire.hasJumpedAtMilliseconds ? try checkedTime(wire.jumpedAtMilliseconds, field + ".jumped_at_milliseconds") : nil,
        announcements: zip(wire.announced, wire.announcedWallMilliseconds).map {
            MaintenanceDates.Announcement(plan: $0, wall: WallTime(milliseconds: $1))
        })
}
