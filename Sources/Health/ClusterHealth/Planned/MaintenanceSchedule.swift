import RaftCore

/// The maintenance that is planned or running, as a part of the replicated view.
///
/// Replicas only store it. `MaintenancePlanner` on the leader carries it out, as ordinary maintenance of members and targets.
/// It knows targets by checksums of their names, because a target gets a new ID when it moves or returns.
public struct MaintenanceSchedule: Equatable, Sendable {
    /// Ascending by start.
    public var plans: [MaintenancePlan]
    /// Ascending by name.
    public var exemptions: [Exemption]

    /// An operator has ended a target's maintenance, so the plans that were running then leave it alone.
    public struct Exemption: Equatable, Sendable {
        /// A checksum.
        public var name: UInt64
        /// Of the last plan that it holds for.
        public var start: WallTime

        public init(name: UInt64, start: WallTime) { (self.name, self.start) = (name, start) }
    }

    /// Of those that operators have made. With the limits of windows and labels, the largest change fits into one entry of the log.
    public static let maximumPlans: Int = 50
    public static let maximumLabels: Int = 8
    public static let maximumLabelBytes: Int = 256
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

    /// Without these plans of operators. One that has begun since the operator saw it stays.
    func cancelling(_ cancelled: [MaintenancePlan]) throws(RosterRefusal) -> MaintenanceSchedule {
        let left: MaintenanceSchedule = withdrawing { plan in
            !plan.isRecurring && cancelled.contains { $0.isSame(as: plan) && ($0.given != nil || plan.given == nil) }
        }
        guard left != self else { throw .noSuchPlan }
        return left
    }

    /// With exactly these occurrences.
    public func replacingWindows(by wanted: [MaintenancePlan], at wall: WallTime) -> MaintenanceSchedule {
        let occurrences: [MaintenancePlan] = keepingStarts(of: wanted, at: wall)
        var all: [MaintenancePlan] = withdrawing { $0.isRecurring && wall < $0.end && !occurrences.contains(where: $0.isSame) }.plans
        for occurrence in occurrences where wall < occurrence.end && !all.contains(where: occurrence.isSame) { all.append(occurrence) }
        return with(all)
    }

    /// With targets taken out of the running plans.
    func exempting(_ targets: [Target]) -> MaintenanceSchedule {
        guard let start = plans.last(where: { $0.given != nil })?.start else { return self }
        let names: [UInt64] = Self.checksums(of: targets.map(\.name))
        let added: [Exemption] = names.map { Exemption(name: $0, start: start) }
        let kept: ArraySlice<Exemption> = exemptions.filter { names.position(of: $0.name) == nil }.prefix(
            TargetList.maximumTargets - added.count)
        return MaintenanceSchedule(plans: plans, exemptions: (kept + added).sorted { $0.name < $1.name })
    }

    /// With each new name in the plans that have chosen the former one.
    func following(_ renames: [(former: String, new: String)]) -> MaintenanceSchedule {
        var next: MaintenanceSchedule = self
        for position in plans.indices where !plans[position].chosen.isEmpty {
            let meant: [String] = renames.filter { plans[position].chosen.position(of: Self.checksum(of: $0.former)) != nil }.map(\.new)
            if !meant.isEmpty { next.plans[position].choose(meant) }
        }
        return next
    }

    /// The plans that began at this time or earlier leave the target alone; nil when all may cover it.
    public func exemption(of target: Target) -> WallTime? {
        exemptions.isEmpty ? nil : exemptions.position(of: Self.checksum(of: target.name), by: \.name).map { exemptions[$0].start }
    }

    public static func checksum(of name: String) -> UInt64 {
        var checksum: WordChecksum = WordChecksum(purpose: 0x6578_656d_7074)
        checksum.add(Array(name.utf8))
        return checksum.value
    }

    /// Ascending, each once.
    static func checksums(of names: [String]) -> [UInt64] {
        let all: [UInt64] = names.map(checksum).sorted()
        return all.indices.filter { $0 == 0 || all[$0 - 1] != all[$0] }.map { all[$0] }
    }

    /// A running occurrence keeps its start when its times change, because exemptions go by the start.
    private func keepingStarts(of occurrences: [MaintenancePlan], at wall: WallTime) -> [MaintenancePlan] {
        let changed: [MaintenancePlan] = plans.filter {
            $0.isRecurring && $0.given != nil && wall < $0.end && !occurrences.contains(where: $0.isSame)
        }
        return occurrences.map { occurrence in
            guard occurrence.start <= wall, !plans.contains(where: occurrence.isSame) else { return occurrence }
            let alike: [MaintenancePlan] = changed.filter { ($0.subject, $0.reason) == (occurrence.subject, occurrence.reason) }
            var kept: MaintenancePlan = occurrence
            kept.start = (alike.first { $0.end == occurrence.end } ?? alike.first ?? occurrence).start
            return kept
        }
    }

    private func withdrawing(_ isMeant: (MaintenancePlan) -> Bool) -> MaintenanceSchedule {
        with(plans.compactMap { isMeant($0) ? ($0.given == nil ? nil : $0.withdrawn) : $0 })
    }

    /// The sort is stable, so that the same plans make an equal schedule.
    private func with(_ plans: [MaintenancePlan]) -> MaintenanceSchedule {
        MaintenanceSchedule(plans: plans.sorted { $0.start < $1.start }, exemptions: exemptions)
    }
}
