public import RaftCore

extension ClusterHealthView {
    /// The members that have told of a maintenance file, ascending.
    public var windowHolders: [NodeID] { rows.nodes.filter { rows[$0]?.sample?.windowsDigest != nil } }

    /// The member whose windows count: the leader if it has a file, or else the first that is up and has one.
    ///
    /// When no member has a file it is the leader, which withdraws the windows. Nil while all that have one are down.
    public func windowsOwner(leader: NodeID) -> NodeID? {
        let holders: [NodeID] = windowHolders
        return holders.isEmpty || holders.contains(leader) ? leader : holders.first { rows[$0]?.isUp == true }
    }
}
