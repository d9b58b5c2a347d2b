import RaftCore

/// The target names that have a maintenance or an operator's plan, whether or not they are in the list at present.
public struct MaintainedNames: Sendable {
    private let view: ClusterHealthView
    private let time: ClusterTime
    /// The names of the listed targets that are in maintenance, sorted.
    private let listed: [String]

    public init(_ view: ClusterHealthView) {
        let time: ClusterTime = view.clusterTime ?? ClusterTime(milliseconds: 0)
        self.view = view
        self.time = time
        listed = zip(view.targetSet.rows, view.targetSet.targets)
            .filter { row, _ in view.targetSet.maintenance(of: row.id, at: time) != nil }.map(\.1.name).sorted()
    }

    public func contains(_ name: String) -> Bool {
        if listed.position(of: name) != nil || view.uptime?.targets.maintenance(ofDeparted: name)?.holds(at: time) == true { return true }
        let key: UInt64 = NameKey.of(name)
        return view.targetSet.schedule.plans.contains { plan in
            guard !plan.isRecurring else { return false }
            if case .target(let written) = plan.subject, MaskedName.isForm(name, of: written) { return true }
            return plan.chosen.position(of: key) != nil
        }
    }
}
