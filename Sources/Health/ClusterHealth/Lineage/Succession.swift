import RaftCore

/// What the uptime history needs to know of a change of the target set, from the set before that change. IDs are raw values, as in the
/// history.
struct Succession {
    /// See `TargetSetChange.isPaired`.
    private(set) var isPaired: Bool = false
    /// Each new target that has a predecessor, sorted by the new target's ID.
    private var predecessors: [(new: UInt64, old: UInt64)] = []
    /// Sorted by ID.
    private var removed: [Removed] = []

    struct Removed {
        let id: UInt64
        let nameKey: UInt64
        let ownerKey: UInt64
        let maintenance: Membership.Maintenance?
    }

    init() {}

    init(_ targetSet: TargetSet, _ change: TargetSetChange, at time: ClusterTime) {
        isPaired = change.isPaired
        predecessors = targetSet.predecessors(ofAdded: change).enumerated().compactMap { index, position in
            position.map { (UInt64(targetSet.id(ofAdded: index).rawValue), UInt64(targetSet.rows[$0].id.rawValue)) }
        }
        removed = change.removed.compactMap { id in
            guard let target = targetSet.position(of: id).map({ targetSet.targets[$0] }) else { return nil }
            // Leave out maintenance that a plan has assigned. If the target returns while the plan still runs, the plan covers it again.
            let own: Membership.Maintenance? = targetSet.maintenance(of: id, at: time).flatMap { maintenance in
                targetSet.schedule.plans.contains { $0.given == maintenance } ? nil : maintenance
            }
            return Removed(id: UInt64(id.rawValue), nameKey: NameKey.of(target.name), ownerKey: target.ownerKey, maintenance: own)
        }
    }

    func predecessor(of id: UInt64) -> UInt64? { predecessors.position(of: id, by: \.new).map { predecessors[$0].old } }

    func removed(_ id: UInt64) -> Removed? { removed.position(of: id, by: \.id).map { removed[$0] } }
}
