public import RaftCore

/// What the leader remembers so that maintenance follows the wall time through a power cut, and returns if that time proves wrong.
///
/// A maintenance that an operator has set directly ends by cluster time, which stops while all nodes are down. So after such a stop, the
/// maintenance gets a `Deadline`. And for seven running days after the wall time has jumped ahead, expired plans are kept here.
///
/// The value also says when each upcoming plan was made. The plan itself cannot, because that would change the digests of stored views.
///
/// Replicas only store this value, and no digest covers it. `MaintenancePlanner` carries it out with ordinary entries.
public struct MaintenanceDates: Equatable, Sendable {
    /// Sorted by the end of their maintenance.
    public var deadlines: [Deadline]
    /// The operators' plans that have expired since the jump, as they were before they began.
    public var expiredPlans: [MaintenancePlan]
    /// When the wall time last jumped ahead. Nil after seven running days.
    public var jumpedAt: ClusterTime?
    /// One for each upcoming plan, sorted by `plan`.
    public var announcements: [Announcement]

    /// When a leader first saw a plan in the schedule.
    public struct Announcement: Equatable, Sendable {
        /// A hash of the plan's subject, start and end.
        public let plan: UInt64
        public let wall: WallTime

        public init(plan: UInt64, wall: WallTime) {
            self.plan = plan
            self.wall = wall
        }
    }

    /// When one maintenance ends by the wall clock. It is dropped when the maintenance has also ended by cluster time.
    public struct Deadline: Equatable, Sendable {
        /// The maintenance. It has its reason only while there are `targets` or `members`.
        public var maintenance: Membership.Maintenance
        public let wall: WallTime
        /// Whether the wall time has reached the deadline.
        public var hasPassed: Bool
        /// Who was in the maintenance when the deadline passed, sorted.
        public var targets: [TargetID]
        public var members: [NodeID]

        public init(
            maintenance: Membership.Maintenance, wall: WallTime, hasPassed: Bool = false, targets: [TargetID] = [], members: [NodeID] = []
        ) {
            self.maintenance = maintenance
            self.wall = wall
            self.hasPassed = hasPassed
            self.targets = targets
            self.members = members
        }
    }

    /// The limit on the deadlines that remember a reason and who was in the maintenance. It keeps the value within one log entry.
    private static let maximumRemembered: Int = 500

    public init(
        deadlines: [Deadline] = [], expiredPlans: [MaintenancePlan] = [], jumpedAt: ClusterTime? = nil, announcements: [Announcement] = []
    ) {
        self.deadlines = deadlines
        self.expiredPlans = expiredPlans
        self.jumpedAt = jumpedAt
        self.announcements = announcements
    }

    /// When an upcoming plan was made. Nil until the next round, and for a plan that only a leader of version 2.0 has seen.
    public func announcement(of plan: MaintenancePlan) -> WallTime? { announcement(of: plan.key) }

    private func announcement(of key: UInt64) -> WallTime? { announcements.position(of: key, by: \.plan).map { announcements[$0].wall } }

    func deadline(of maintenance: Membership.Maintenance) -> Deadline? {
        deadlines.position(of: maintenance.endMilliseconds, by: \.maintenance.endMilliseconds).map { deadlines[$0] }
    }

    // MARK: Remembering

    /// Brings the value up to the time of `round`.
    ///
    /// - Parameters:
    ///   - jump: how many milliseconds the wall time has gained on cluster time since the previous round.
    ///   - hasStopped: whether the cluster had no view before the round, so that cluster time may have stood still.
    mutating func update(for round: HealthRound, after view: ClusterHealthView, jump: Int64, hasStopped: Bool) {
        let time: ClusterTime = round.clusterTime
        if jump > MajorityClock.toleranceMilliseconds { jumpedAt = time }
        if time.millisecondsSince(jumpedAt ?? time) > UncertainGaps.settlingMilliseconds { jumpedAt = nil }
        updateExpiredPlans(of: view.targetSet.schedule, at: round.wallTime)
        updateAnnouncements(of: view.targetSet.schedule, at: round.wallTime)
        if hasStopped { addDeadlines(in: view) }
        deadlines.removeAll { !$0.applies(in: view, at: time) }
        notePassed(in: view, at: round.wallTime)
        for index in deadlines.indices where deadlines[index].hasPassed && Self.isAhead(deadlines[index].wall, of: round.wallTime) {
            guard deadlines[index].missing(in: view, at: time) == ([], []) else { continue }
            deadlines[index] = Deadline(endMilliseconds: deadlines[index].maintenance.endMilliseconds, wall: deadlines[index].wall)
        }
    }

    private mutating func updateExpiredPlans(of schedule: MaintenanceSchedule, at wall: WallTime) {
        guard jumpedAt != nil else { return expiredPlans = [] }
        expiredPlans.removeAll { wall < $0.end && schedule.plans.contains(where: $0.isSame) }
        for plan in schedule.plans where !plan.isRecurring && plan.start < plan.end && plan.end <= wall {
            guard !expiredPlans.contains(where: plan.isSame) else { continue }
            expiredPlans.append(MaintenancePlan(subject: plan.subject, start: plan.start, end: plan.end, reason: plan.reason))
        }
        expiredPlans = expiredPlans.suffix(MaintenanceSchedule.maximumPlans)
    }

    private mutating func updateAnnouncements(of schedule: MaintenanceSchedule, at wall: WallTime) {
        let updated: [Announcement] = NameKey.distinct(schedule.upcoming.map(\.key)).map { key in
            // A date that is still to come is from clocks that were wrong.
            let known: WallTime = announcement(of: key) ?? wall
            return Announcement(plan: key, wall: Self.isAhead(known, of: wall) ? wall : known)
        }
        announcements = updated
    }

    private mutating func addDeadlines(in view: ClusterHealthView) {
        guard let time = view.clusterTime, let wall = view.wallTime else { return }
        let ofMembers: [Membership.Maintenance?] = (view.membership?.members ?? []).map(\.maintenance)
        let ofRemoved: [Membership.Maintenance?] = (view.uptime?.targets.departed.entries ?? []).map(\.maintenance)
        let ends: [UInt64] = (view.targetSet.maintained.map(\.maintenance) + ofMembers + ofRemoved).compactMap { maintenance in
            guard let maintenance, maintenance.holds(at: time), deadline(of: maintenance) == nil else {
                return nil
            }
            return maintenance.endMilliseconds
        }
        for end in NameKey.distinct(ends) {
            let left: Int64 = Int64(clamping: end - time.milliseconds).packable
            deadlines.append(Deadline(endMilliseconds: end, wall: WallTime(milliseconds: wall.milliseconds.packable + left)))
        }
        deadlines.sort { $0.maintenance.endMilliseconds < $1.maintenance.endMilliseconds }
    }

    private mutating func notePassed(in view: ClusterHealthView, at wall: WallTime) {
        let due: [Int] = deadlines.indices.filter { !deadlines[$0].hasPassed && deadlines[$0].wall <= wall }
        guard !due.isEmpty else { return }
        let remembered: [Int] = Array(due.prefix(max(0, Self.maximumRemembered - deadlines.count(where: \.hasPassed))))
        func remember(_ maintenance: Membership.Maintenance?, _ note: (inout Deadline) -> Void) {
            guard let maintenance, let index = deadlines.position(of: maintenance.endMilliseconds, by: \.maintenance.endMilliseconds),
                remembered.position(of: index) != nil
            else { return }
            deadlines[index].maintenance = maintenance
            note(&deadlines[index])
        }
        for item in view.targetSet.maintained { remember(item.maintenance) { $0.targets.append(item.target) } }
        for member in view.membership?.members ?? [] { remember(member.maintenance) { $0.members.append(member.id) } }
        for index in due { deadlines[index].hasPassed = true }
    }

    // MARK: Carrying out

    /// The next step that ends a maintenance whose deadline has passed, or brings back what has ended by a wrong time.
    func step(in view: ClusterHealthView, time: ClusterTime, wall: WallTime) -> MaintenancePlanner.Step? {
        func isOver(_ maintenance: Membership.Maintenance?) -> Bool {
            guard let deadline = maintenance.flatMap(deadline(of:)), deadline.applies(in: view, at: time) else { return false }
            return deadline.hasPassed && !Self.isAhead(deadline.wall, of: wall)
        }
        if let member = view.membership?.members.first(where: { isOver($0.maintenance) }) { return .membership(.maintain(member.id, nil)) }
        let passed: [Deadline] = deadlines.filter { $0.hasPassed && $0.applies(in: view, at: time) }
        var items: [TargetSetChange.Maintained] = []
        for item in passed.isEmpty ? [] : view.targetSet.maintained where isOver(item.maintenance) {
            items.append(TargetSetChange.Maintained(target: item.target, maintenance: nil))
        }
        for deadline in passed where Self.isAhead(deadline.wall, of: wall) {
            let missing: (members: [NodeID], targets: [TargetID]) = deadline.missing(in: view, at: time)
            if let member = missing.members.first { return .membership(.maintain(member, deadline.maintenance)) }
            items += missing.targets.map { TargetSetChange.Maintained(target: $0, maintenance: deadline.maintenance) }
        }
        // The sort is stable, so a target that was in two maintenances returns to the one that ends later.
        items.sort { $0.target < $1.target }
        var change: TargetSetChange = TargetSetChange()
        change.maintained = items.indices.filter { $0 + 1 == items.count || items[$0 + 1].target != items[$0].target }.map { items[$0] }
        let schedule: MaintenanceSchedule = view.targetSet.schedule
        let restored: MaintenanceSchedule = schedule.restoring(
            expiredPlans.filter { Self.isAhead($0.end, of: wall) && !schedule.plans.contains(where: $0.isSame) })
        if restored != schedule { change.schedule = restored }
        return change == TargetSetChange() ? nil : .targetSet(change)
    }

    /// Whether `date` is clearly still to come. The margin keeps a new leader whose clock is a little behind from undoing an end.
    private static func isAhead(_ date: WallTime, of wall: WallTime) -> Bool {
        date.milliseconds.packable - wall.milliseconds.packable > MajorityClock.toleranceMilliseconds
    }
}

extension MaintenancePlan {
    /// The plan's `MaintenanceDates.Announcement.plan`.
    fileprivate var key: UInt64 {
        let covered: String =
            switch subject {
            case .member(let id): "member \(id.rawValue)"
            case .target(let name): "target \(name)"
            case .labels(let labels): "labels " + labels.map { "\($0.name)=\($0.value)" }.joined(separator: " ")
            }
        return NameKey.of("\(start.milliseconds) \(end.milliseconds) \(covered)")
    }
}

extension MaintenanceDates.Deadline {
    fileprivate init(endMilliseconds: UInt64, wall: WallTime) {
        self.init(maintenance: Membership.Maintenance(endMilliseconds: endMilliseconds, reason: ""), wall: wall)
    }

    /// Whether the maintenance still holds by cluster time, and no plan has assigned it. A plan ends its own maintenance, and would assign
    /// it again and again if a deadline ended it.
    fileprivate func applies(in view: ClusterHealthView, at time: ClusterTime) -> Bool {
        maintenance.holds(at: time) && !view.targetSet.schedule.plans.contains { $0.given?.endMilliseconds == maintenance.endMilliseconds }
    }

    /// Those who were in the maintenance when the deadline passed, and are in none now.
    fileprivate func missing(in view: ClusterHealthView, at time: ClusterTime) -> (members: [NodeID], targets: [TargetID]) {
        (
            members.filter { id in view.membership?.member(id).map { $0.maintenance?.holds(at: time) != true } ?? false },
            targets.filter { view.targetSet.position(of: $0) != nil && view.targetSet.maintenance(of: $0, at: time) == nil }
        )
    }
}
