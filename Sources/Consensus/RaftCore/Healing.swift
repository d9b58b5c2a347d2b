/// How far a voter has come whose store went back. `RaftNode+Healing.swift` has the rule.
///
/// Legal transitions: listening → catchingUp → healed (nil); listening → givingUp; catchingUp → listening when the store goes back again.
enum Healing: Equatable, Sendable {
    /// It takes part in nothing until every other voter has said that it has no leader.
    case listening(LeaderRun?)
    /// It has begun this term, which is above that of every promise that it may have forgotten.
    case catchingUp(from: Term)
    /// It cannot heal, and says so once its mark is durable.
    case givingUp(HealingObstacle)

    /// Heartbeats of one term that have arrived without a pause.
    struct LeaderRun: Equatable, Sendable {
        let term: Term
        let since: MonotonicInstant
        var latest: MonotonicInstant
    }
}

/// Why a store that went back cannot heal.
public enum HealingObstacle: Equatable, Sendable {
    /// A majority works without this node, which may be a clone.
    case leaderWorks
    /// This node is no voter, or the only one, or the voters have changed. So it does not know whom it has to hear.
    case otherVoters
    /// Another process runs under this node's name.
    case nameTaken
}

/// A voter's latest request for a pre-vote. It shows that the voter had no leader, and tells its term and its log.
struct Candidacy: Equatable, Sendable {
    /// One above the voter's own.
    let term: Term
    let request: VoteRequest
    let heardAt: MonotonicInstant
}

/// What a node without a leader knows about stores that went back.
public struct HealingStatus: Equatable, Sendable {
    /// The voters that wait to heal, which may include this node. Never empty.
    public let healing: [NodeID]
    /// The voters that this node has not heard asking for votes. Empty while it hears a leader.
    public let awaited: [NodeID]
    /// The node with the newest log, among this one and those that it hears.
    public let newest: NodeID

    public init(healing: [NodeID], awaited: [NodeID], newest: NodeID) {
        self.healing = healing
        self.awaited = awaited
        self.newest = newest
    }
}

extension VoteRequest {
    /// Source: Raft, extended version, §5.4.1.
    func hasOlderLog(than other: VoteRequest) -> Bool { (lastLogTerm, lastLogIndex) < (other.lastLogTerm, other.lastLogIndex) }
}
