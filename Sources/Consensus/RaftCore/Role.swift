/// A node's current Raft role, with the state that only this role needs.
///
/// Legal transitions (Raft, extended version, figure 4; thesis §9.6): follower → pre-candidate → candidate → leader; follower → candidate
/// when leadership is handed to it; candidate → pre-candidate when its election times out; pre-candidate → leader when late votes win its
/// previous election; any → follower.
enum Role: Equatable, Sendable {
    case follower
    case preCandidate(CandidateState)
    case candidate(CandidateState)
    case leader(LeaderState)

    /// The leader's state, or nil in any other role. An assignment has an effect only while the node leads.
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

    /// The votes that this node has received as a candidate in the current term. Nil unless it has campaigned in this term, and is still a
    /// candidate or a pre-candidate.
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

/// The state of a pre-vote or of an election.
struct CandidateState: Equatable, Sendable {
    /// The votes received so far. A candidate's own vote counts once it is durable.
    var votes: NodeMap<Bool> = NodeMap()
    /// A voter has refused because it still hears a leader, so the pre-vote is retried soon.
    var refusedForLiveLeader = false
    /// The campaign was ordered by the leader.
    var transfer = false
    /// The votes from the election that this node held in the current term, before it timed out and became a pre-candidate again. They are
    /// kept because late votes from voters with slow disks can still win that election.
    var earlierVotes: NodeMap<Bool>?
}

/// The state that a node keeps while it leads.
struct LeaderState: Equatable, Sendable {
    /// When this node became the leader.
    var since: MonotonicInstant
    /// The index of the no-op entry with which this leader began its term.
    var firstIndex: LogIndex
    /// The replication progress of each peer.
    var progress: NodeMap<Progress>
    var nextHeartbeat: MonotonicInstant
    /// The number of the newest heartbeat round, or 0 before the first.
    var round: UInt64 = 0
    /// When the recent rounds were sent, oldest first. When a peer acknowledges a round, the leader knows that the peer still followed it
    /// at that round's send time.
    var roundsSent: [RoundSent] = []
    /// The leadership checks that are waiting for a heartbeat round to be sent or acknowledged.
    var leadershipChecks: [PendingLeadershipCheck] = []
    /// A leadership check is waiting for a new heartbeat round, which the next `Ready` sends.
    var roundWanted = false
    /// Something was proposed that has not been sent yet.
    var replicationWanted = false
    var transfer: Transfer?
    /// The time from which this leader's disk counts as clearly slower than the other voters' disks. It is `never` unless those voters have
    /// committed entries that the leader has not stored.
    var outrunAt = MonotonicInstant.never
    /// Bytes of entries not yet committed.
    var uncommittedBytes = 0
    /// When recent entries were appended, oldest first, with at most one record per heartbeat interval. A peer's lag is measured from
    /// these.
    var appendTimes: [AppendTime] = []

    struct RoundSent: Equatable, Sendable {
        var round: UInt64
        var at: MonotonicInstant
    }

    struct PendingLeadershipCheck: Equatable, Sendable {
        var id: LeadershipCheckID
        /// The check passes once a majority has acknowledged this round or a later one.
        var round: UInt64
        var readIndex: LogIndex
    }

    /// A leadership transfer in progress.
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
