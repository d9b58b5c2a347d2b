/// The term and vote, which a node must remember across restarts. No message that depends on them is sent before they are durable.
///
/// Source: Raft, extended version, figure 2 (persistent state).
public struct HardState: Equatable, Sendable {
    public var term: Term
    public var votedFor: NodeID?

    /// A reserved value of `votedFor`. It marks a store that was rolled back and has not healed yet. No node has this ID.
    public static let forgottenVote: NodeID = NodeID(.max)

    public init(term: Term = .zero, votedFor: NodeID? = nil) {
        self.term = term
        self.votedFor = votedFor
    }
}
