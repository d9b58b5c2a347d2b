import RaftCore

/// The maintenance that is planned or running, as a part of the replicated view.
///
/// Replicas only store the schedule. `MaintenancePlanner` on the leader carries it out, as ordinary maintenance of members and targets. The
/// schedule identifies targets by the `NameKey` of their names, because a target gets a new ID when its address changes, or when it is
/// removed and added again.
public struct MaintenanceSchedule: Equatable, Sendable {
    /// The waiting and running plans, sorted by start.
    public var plans: [MaintenancePlan]
    /// The exempt targets, sorted by the key of their name.
    public var exemptions: [Exemption]

    /// Records that an operator has ended a target's maintenance, so that the plans that were running then no longer cover the target.
    public struct Exemption: Equatable, Sendable {
        /// The `NameKey` of the target.
        public var name: UInt64
        /// The start of the latest plan from which the target is exempt.
        public var start: WallTime

        public init(name: UInt64, start: WallTime) {
            self.name = name
            self.start = start
        }
    }

    /// The most plans that operators may have. Together with the limits on windows and labels, this keeps the largest change within one log
    /// entry.
    public static let maximumPlans: Int = 50
    public static let maximumLabels: Int = 8
    public static let maximumLabelBytes: Int = 256
    public static let maximumWindows: Int = 100
    /// How many occurrences of each recurring window are replicated. With two, the next occurrence still takes place if the node that has
    /// the maintenance file is down.
    public static let occurrencesAhead: Int = 2

    public init(plans: [MaintenancePlan] = [], exemptions: [Exemption] = []) {
        self.plans = plans
        self.exemptions = exemptions
    }

    /// The plans that have not begun.
    public var upcoming: [MaintenancePlan] { plans.filter { $0.given == nil && $0.start < $0.end } }

    /// The schedule with an operator's plan added. The plan replaces a waiting plan with the same subject and start.
    func adding(_ plan: MaintenancePlan, at wall: WallTime) throws(TargetSetRefusal) -> MaintenanceSchedule {
        guard wall < plan.end else { throw .planIsOver }
        let others: [MaintenancePlan] = plans.filter {
            $0.isRecurring || $0.given != nil || $0.start != plan.start || !$0.subject.isSame(as: plan.subject)
        }
        guard others.count(where: { !$0.isRecurring }) < Self.maximumPlans else { throw .tooManyPlans }
        return with(others + [plan])
    }

    /// The schedule with as many of the operators' `expired` plans as it has room for.
    func restoring(_ expired: [MaintenancePlan]) -> MaintenanceSchedule {
        with(plans + expired.prefix(max(0, Self.maximumPlans - plans.count { !$0.isRecurring })))
    }

    /// The schedule without these plans of its own.
    func cancelling(_ cancelled: [MaintenancePlan]) -> MaintenanceSchedule { withdrawing { cancelled.contains($0) } }

    /// The schedule with the occurrences of recurring windows replaced by `wanted`.
    public func replacingWindows(by wanted: [MaintenancePlan], at wall: WallTime) -> MaintenanceSchedule {
        let occurrences: [MaintenancePlan] = keepingStarts(of: wanted, at: wall)
        var all: [MaintenancePlan] = withdrawing { $0.isRecurring && wall < $0.end && !occurrences.contains(where: $0.isSame) }.plans
        for occurrence in occurrences where wall < occurrence.end && !all.contains(where: occurrence.isSame) { all.append(occurrence) }
        return with(all)
    }

    /// The schedule with `targets` exempted from the running plans.
    func exempting(_ targets: [Target]) -> MaintenanceSchedule {
        guard let start = plans.last(where: { $0.given != nil })?.start else { return self }
        return adding(NameKey.all(of: targets.map(\.name)).map { Exemption(name: $0, start: start) })
    }

    /// The schedule after a change of the target set. Plans and exemptions remember targets by name.
    ///
    /// - Parameters:
    ///   - moves: the plans and the exemption of the former name pass to the new one.
    ///   - copies: the new name joins the running plans of the former one, and gets its exemption too.
    ///   - foreign: the names that another entry gets. A plan that stays behind with one must not cover that entry, so it is then for
    ///     `NAME#removed`, and a finding reports it.
    ///   - listed: all target names after the change. If a plan would get too many names, it drops those that are not in `listed`.
    func following(
        _ moves: [Inheritance.Move], copies: [Inheritance.Move], foreign: [String], listed: @autoclosure () -> [String]
    ) -> MaintenanceSchedule {
        guard !plans.isEmpty else { return self }
        let taken: [UInt64] = NameKey.all(of: moves.map(\.former) + foreign)
        let keys: [(former: UInt64, new: UInt64)] = (moves + copies).map { (NameKey.of($0.former), NameKey.of($0.new)) }
        var present: [UInt64]?
        var next: [MaintenancePlan] = []
        for var plan in plans {
            if case .target(let name) = plan.subject, taken.position(of: NameKey.of(name)) != nil {
                plan.subject = .target(moves.first { $0.former == name }?.new ?? Self.strandedName(of: name))
            }
            let added: [UInt64] = keys.filter { plan.chosen.position(of: $0.former) != nil }.map(\.new)
            plan.chosen = NameKey.distinct(plan.chosen.filter { taken.position(of: $0) == nil } + added)
            if plan.chosen.count > TargetList.maximumTargets {
                let kept: [UInt64] = present ?? NameKey.all(of: listed())
                present = kept
                plan.chosen.removeAll { kept.position(of: $0) == nil }
            }
            next.append(plan)
        }
        let inherited: [Exemption] = keys.compactMap { former, new in
            exemptions.position(of: former, by: \.name).map { Exemption(name: new, start: exemptions[$0].start) }
        }.sorted { $0.name < $1.name }
        return MaintenanceSchedule(plans: next, exemptions: exemptions.filter { taken.position(of: $0.name) == nil }).adding(
            inherited.indices.filter { $0 == 0 || inherited[$0 - 1].name != inherited[$0].name }.map { inherited[$0] })
    }

    /// What a plan calls its target once another one has that name. It is shortened, so that the suffix cannot make it too long.
    static func strandedName(of name: String) -> String { "\(name.prefix(1_000))#removed" }

    /// The time of the target's exemption, or nil if it has none. Plans that began at or before this time do not cover the target.
    public func exemption(of target: Target) -> WallTime? {
        exemptions.isEmpty ? nil : exemptions.position(of: NameKey.of(target.name), by: \.name).map { exemptions[$0].start }
    }

    /// - Parameter added: exemptions with distinct names. Each replaces an existing exemption with the same name. If the total exceeds
    ///   `TargetList.maximumTargets`, existing exemptions are dropped first.
    private func adding(_ added: [Exemption]) -> MaintenanceSchedule {
        let names: [UInt64] = added.map(\.name).sorted()
        let all: ArraySlice<Exemption> = (added + exemptions.filter { names.position(of: $0.name) == nil }).prefix(
            TargetList.maximumTargets)
        return MaintenanceSchedule(plans: plans, exemptions: all.sorted { $0.name < $1.name })
    }

    /// Returns `occurrences`, but each one that is an edited version of a running occurrence gets the running one's start. Exemptions refer
    /// to that start, so an edit must not change it.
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

    /// The schedule with `plans` instead of its own, sorted by start. The sort is stable, so that the same plans make an equal schedule.
    private func with(_ plans: [MaintenancePlan]) -> MaintenanceSchedule {
        MaintenanceSchedule(plans: plans.sorted { $0.start < $1.start }, exemptions: exemptions)
    }
}
