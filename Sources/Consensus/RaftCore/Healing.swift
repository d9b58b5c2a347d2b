/// How far a voter has come whose store went back. `RaftNode+Healing.swift` has the rule.
///
/// Legal transitions: listening → catchingUp → healed (nil); listening → givingUp; catchingUp → listening when the store goes back again.
enum Healing: Equatable, Sendable {
    /// It takes part in nothing until it has heard every other voter.
    case listening(Hearing)
    /// It has begun this term, which is above that of every promise that it may have forgotten.
    case catchingUp(from: Term)
    /// It cannot heal, and says so once its mark is durable.
    case givingUp(HealingObstacle)

    /// What a node has heard while it listens.
    struct Hearing: Equatable, Sendable {
        /// The highest floor that a peer has told.
        var floor: StoreFloor = StoreFloor(index: .zero, term: .zero)
        /// For each voter that has replied to a pre-vote request, a term above the one that the voter was in.
        var freeTerms: NodeMap<Term> = NodeMap()
        var leaderRun: LeaderRun?
    }

    /// Heartbeats of one term that have arrived without a pause.
    struct LeaderRun: Equatable, Sendable {
        let term: Term
        let since: MonotonicInstant
        var latest: MonotonicInstant
    }
}

/// Why a store that went back cannot heal.
public enum HealingObstacle: Equatable, Sendable {
    /// A majority works without this node, which has lost more than its last seconds. It may be a clone.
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

/// What a node that follows no leader knows about stores that went back.
public struct HealingStatus: Equatable, Sendable {
    /// The voters that wait to heal, which may include this node. Never empty.
    public let healing: [NodeID]
    /// The voters that this node has not heard asking for votes. Beside a leader, those of which it has no reply.
    public let awaited: [NodeID]
    /// The node with the newest log, among this one and those that it hears.
    public let newest: NodeID
    /// Whether this node waits to heal, and hears a leader of the other voters.
    public let hasLeader: Bool

    public init(healing: [NodeID], awaited: [NodeID], newest: NodeID, hasLeader: Bool = false) {
        self.healing = healing
        self.awaited = awaited
        self.newest = newest
        self.hasLeader = hasLeader
    }
}

extension VoteRequest {
    /// Source: Raft, extended version, §5.4.1.
    func hasOlderLog(than other: VoteRequest) -> Bool { (lastLogTerm, lastLogIndex) < (other.lastLogTerm, other.lastLogIndex) }
}
