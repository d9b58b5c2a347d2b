import ClusterHealth
import RaftCore

/// What this node's prober was last told to probe, so that it is only told of changes.
struct ProbeOrders: Sendable {
    private var last: WatchOrder = WatchOrder(targetSet: TargetSet(), turn: 0, proberCount: 1)
    private var lastExtraProbes: ExtraProbes = ExtraProbes()
    private var planner: ExtraProbePlanner = ExtraProbePlanner()
    /// The applied index at which `lastExtraProbes` were computed.
    private var extraProbesIndex: LogIndex?

    /// The targets to probe and the node's position among the voters, if they have changed. A node that is not a voter probes nothing.
    mutating func newOrder(for node: NodeID, in view: ClusterHealthView) -> WatchOrder? {
        let voters = view.membership?.voters ?? []
        let turn = voters.firstIndex(of: node)
        let targetSet = turn == nil ? TargetSet() : view.targetSet
        var order = WatchOrder(targetSet: targetSet, turn: turn ?? 0, proberCount: max(1, voters.count))
        order.maintained = view.clusterTime.map(targetSet.targetsInMaintenance) ?? []
        order.members = targetSet.hasNamedProbers ? view.membership : nil
        guard !order.targetSet.rows.isEmpty || !last.targetSet.rows.isEmpty else { return nil }
        // Keep the newest order even if it is equivalent, because arrays that share their storage compare in constant time.
        defer { last = order }
        return order.isSame(as: last) ? nil : order
    }

    /// The extra probes that the view requests, if those requests have changed. Only an applied entry can change them.
    mutating func newExtraProbes(in state: ReplicaSnapshot, holds: PageHolds) -> ExtraProbes? {
        guard state.appliedIndex != extraProbesIndex else { return nil }
        extraProbesIndex = state.appliedIndex
        let extraProbes = planner.plan(state.view, holds: holds)
        guard extraProbes != lastExtraProbes else { return nil }
        lastExtraProbes = extraProbes
        return extraProbes
    }
}
