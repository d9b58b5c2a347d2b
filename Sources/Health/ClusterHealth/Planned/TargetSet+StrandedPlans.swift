import RaftCore

extension TargetSet {
    /// The operators' plans that cover no target.
    ///
    /// - Complexity: O(plans × targets)
    public var strandedPlans: [MaintenancePlan] { schedule.plans.filter(isStranded) }

    /// Whether this is an operator's plan that covers no target, so that the planned work would page.
    ///
    /// A plan by labels counts only once it has begun, because its targets may be added until then. A running plan goes by the names that
    /// it has chosen, which include the new name of a renamed target.
    public func isStranded(_ plan: MaintenancePlan) -> Bool {
        guard !plan.isRecurring, plan.start < plan.end else { return false }
        let hasBegun: Bool = plan.given != nil
        switch plan.subject {
        case .member: return false
        // Comparing with the masked forms of a name takes much longer.
        case .target(let name) where !hasBegun && targets.contains(where: { $0.name == name }): return false
        case .target: return !targets.contains { hasBegun ? plan.includes($0) : plan.covers($0) }
        case .labels: return hasBegun && !targets.contains { plan.includes($0) }
        }
    }

    /// The stranded plans for the target that a user calls `name`. Either of the two names may have a secret that the other one masks.
    public func strandedPlans(named name: String) -> [MaintenancePlan] {
        schedule.plans.filter { plan in
            guard case .target(let own) = plan.subject else { return false }
            return (MaskedName.isForm(own, of: name) || MaskedName.isForm(name, of: own)) && isStranded(plan)
        }
    }
}
