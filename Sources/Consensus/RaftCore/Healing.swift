/// The progress of a voter whose store was rolled back. `RaftNode+Healing.swift` describes the steps.
///
/// Legal transitions: listening → catchingUp → healed (nil); listening → givingUp; catchingUp → listening after another rollback.
enum Healing: Equatable, Sendable {
    /// The node neither votes nor follows a leader until it knows the term of every other voter.
    case listening(Hearing)
    /// The node has begun the term `from`. Every vote or acknowledgement that it may have forgotten belongs to an earlier term.
    case catchingUp(from: Term)
    /// The node cannot heal. It reports the obstacle once the mark of the rollback (`HardState.forgottenVote`) is durable.
    case givingUp(HealingObstacle)

    /// What a node has learned from its peers in the state `listening`.
    struct Hearing: Equatable, Sendable {
        /// The most that any peer has said this node's store must contain.
        var floor: StoreFloor = StoreFloor(index: .zero, term: .zero)
        /// For each voter that has replied to this node's pre-vote request, a term that the voter had not reached when it replied.
        var freeTerms: NodeMap<Term> = NodeMap()
        var leaderRun: LeaderRun?
    }

    /// An uninterrupted series of heartbeats from the leader of one term.
    struct LeaderRun: Equatable, Sendable {
        let term: Term
        let since: MonotonicInstant
        var latest: MonotonicInstant
    }
}

/// Why a store that was rolled back cannot heal.
public enum HealingObstacle: Equatable, Sendable {
    /// The other voters have a working leader, and this node may be a clone. Either the node's store has lost more than the last few
    /// seconds of entries, or the recent terms suggest that two copies of the store keep forcing elections in order to heal.
    case leaderWorks
    /// This node does not know which voters it must hear from. Either the node is not a voter, or it is the only voter, or a peer's set of
    /// voters differs from its own.
    case otherVoters
    /// Another process runs under this node's name.
    case nameTaken
}

/// A voter's latest request for a pre-vote. The request shows that the voter had no leader, and gives the voter's term and the end of its
/// log.
struct Candidacy: Equatable, Sendable {
    /// The term that the voter would campaign for, which is one above its current term.
    let term: Term
    let request: VoteRequest
    let heardAt: MonotonicInstant
}

/// Which voters have rolled-back stores and wait to heal, as far as this node knows. Only a node that follows no leader has this status.
public struct HealingStatus: Equatable, Sendable {
    /// The voters that wait to heal, which may include this node. There is at least one.
    public let healing: [NodeID]
    /// The voters that this node still has to hear from. If `hasLeader` is false, this node waits for their pre-vote requests. Otherwise it
    /// waits for their replies to its own pre-vote requests.
    public let awaited: [NodeID]
    /// The node with the newest log, among this node and the voters that it hears.
    public let newest: NodeID
    /// Whether the other voters have a leader, whose heartbeats reach this node while it waits to heal.
    public let hasLeader: Bool

    public init(healing: [NodeID], awaited: [NodeID], newest: NodeID, hasLeader: Bool = false) {
        self.healing = healing
        self.awaited = awaited
        self.newest = newest
        self.hasLeader = hasLeader
    }
}

extension VoteRequest {
    /// Whether this candidate's log is less up to date than the other candidate's. Source: Raft, extended version, §5.4.1.
    func hasOlderLog(than other: VoteRequest) -> Bool { (lastLogTerm, lastLogIndex) < (other.lastLogTerm, other.lastLogIndex) }
}
