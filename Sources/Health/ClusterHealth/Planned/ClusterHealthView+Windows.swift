public import RaftCore

extension ClusterHealthView {
    /// The members that report having a maintenance file, sorted by ID.
    public var windowHolders: [NodeID] { rows.nodes.filter { rows[$0]?.sample?.windowsDigest != nil } }

    /// The member whose recurring windows apply. This is the leader if it has a maintenance file, and otherwise the first member that is up
    /// and has one.
    ///
    /// If no member has a file, the result is the leader, which then removes all windows from the schedule. The result is nil while all
    /// members with a file are down.
    public func windowsOwner(leader: NodeID) -> NodeID? {
        let holders: [NodeID] = windowHolders
        return holders.isEmpty || holders.contains(leader) ? leader : holders.first { rows[$0]?.isUp == true }
    }
}
