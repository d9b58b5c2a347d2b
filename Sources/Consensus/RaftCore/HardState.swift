/// What a node must remember across restarts beside its log: nothing that depends on it leaves before it is durable.
///
/// Source: Raft, extended version, figure 2 (persistent state).
public struct HardState: Equatable, Sendable {
    public var term: Term
    public var votedFor: NodeID?

    /// Stored as the vote, it marks a store that went back and has not healed. No node has this identifier, so versions before 1.2 read
    /// it as a vote for somebody else.
    public static let forgottenVote: NodeID = NodeID(.max)

    public init(term: Term = .zero, votedFor: NodeID? = nil) {
        self.term = term
        self.votedFor = votedFor
    }
}
