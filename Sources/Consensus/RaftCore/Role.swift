/// What a node is at the moment, with what only that role needs.
///
/// Legal transitions (Raft, extended version, figure 4; thesis §9.6): follower → pre-candidate → candidate → leader;
/// follower → candidate when leadership is handed to it; pre-candidate → leader by late votes of its last campaign; any → follower.
enum Role: Equatable, Sendable {
    case follower
    case preCandidate(CandidateState)
    case candidate(CandidateState)
    case leader(LeaderState)

    /// The leader's state; assigning replaces it while leading.
    var leading: LeaderState? {
        get {
            switch self {
            case .leader(let state): return state
            case .follower, .preCandidate, .candidate: return nil
            }
        }
        set {
            if let newValue, isLeader { self = .leader(newValue) }
        }
    }

    /// The votes of this node's campaign in the current term; nil when it has none, or has given it up for another node.
    var votesInTerm: NodeMap<Bool>? {
        switch self {
        case .candidate(let state): return state.votes
        case .preCandidate(let state): return state.earlierVotes
        case .follower, .leader: return nil
        }
    }

    var isLeader: Bool {
        switch self {
        case .leader: return true
        case .follower, .preCandidate, .candidate: return false
        }
    }
}

/// A campaign, before or in its term.
struct CandidateState: Equatable, Sendable {
    /// The votes cast so far, its own included once it is durable.
    var votes: NodeMap<Bool> = NodeMap()
    /// Somebody refused since a leader is alive: worth trying again soon.
    var refusedForLiveLeader = false
    /// The campaign was ordered by the leader.
    var transfer = false
    /// Of a pre-candidate that has campaigned in the current term: the votes of that campaign. A slow disk makes votes late.
    var earlierVotes: NodeMap<Bool>?
}

/// A leadership.
struct LeaderState: Equatable, Sendable {
    /// When it began.
    var since: MonotonicInstant
    /// The index of its first entry, a no-op.
    var firstIndex: LogIndex
    /// Every other node of the configuration.
    var progress: NodeMap<Progress>
    var nextHeartbeat: MonotonicInstant
    /// The newest proof round; 0 before the first.
    var round: UInt64 = 0
    /// When recent rounds were sent, ascending, so that an acknowledgement proves contact at the time of sending.
    var roundsSent: [RoundSent] = []
    /// Requests that arrived since the newest round was sent, then those that wait for acknowledgements.
    var proofs: [PendingProof] = []
    /// A proof is wanted that no round sent so far can give.
    var roundWanted = false
    /// Something was proposed that has not been sent yet.
    var replicationWanted = false
    var transfer: Transfer?
    /// From then on the others count as clearly faster. Set while they have committed what this node has not stored.
    var outrunAt = MonotonicInstant.never
    /// Bytes of entries not yet committed.
    var uncommittedBytes = 0
    /// When entries were appended, ascending, at a resolution of a heartbeat interval, for the lag in time.
    var appendTimes: [AppendTime] = []

    struct RoundSent: Equatable, Sendable {
        var round: UInt64
        var at: MonotonicInstant
    }

    struct PendingProof: Equatable, Sendable {
        var id: ProofID
        /// Acknowledgements of this round or a later one prove it.
        var round: UInt64
        var readIndex: LogIndex
    }

    /// Leadership on its way to another voter.
    struct Transfer: Equatable, Sendable {
        var target: NodeID
        var deadline: MonotonicInstant
        var ordered = false
    }

    struct AppendTime: Equatable, Sendable {
        var index: LogIndex
        var at: MonotonicInstant
    }

    static let maximumRoundsRemembered = 1_024
    static let maximumAppendTimes = 4_096
}
