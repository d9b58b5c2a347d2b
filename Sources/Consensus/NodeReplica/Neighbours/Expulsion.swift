import RaftCore

/// Decides when to believe a leader that refuses this node's connections with the reason `removed`. This matters if the node has not
/// applied its own removal, and so has only the leader's word.
struct Expulsion: Equatable, Sendable {
    /// When a leader first said that this node was removed. It is reset whenever this node has a leader.
    private var toldSince: MonotonicInstant?

    /// Discards the earlier refusals, because this node follows a leader or leads itself.
    mutating func follows() { toldSince = nil }

    /// Records a leader's claim that this node was removed. A deposed leader may be wrong about a new member, so the claim must last for
    /// two election timeouts. By then a deposed leader has stepped down, and its successor has contacted this node.
    ///
    /// - Parameter leader: the leader that this node follows, if any.
    /// - Returns: whether the node should believe the claim.
    mutating func told(at now: MonotonicInstant, leader: NodeID?, electionTimeout: Duration) -> Bool {
        guard leader == nil else { return false }
        guard let since = toldSince else {
            toldSince = now
            return false
        }
        return now - since > electionTimeout * 2
    }
}
