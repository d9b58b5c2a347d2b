/// A Raft message from one node to another: the sender's term and a body.
///
/// The sender and the receiver are named by the envelope, `OutboundMessage`, and by `RaftNode.receive`.
public struct Message: Equatable, Sendable {
    /// The sender's term. In a pre-vote request or a granted pre-vote, it is instead the term in which the candidate would campaign.
    public var term: Term
    public var body: Body

    public enum Body: Equatable, Sendable {
        /// Asks whether the receiver would vote for the sender. It changes neither the receiver's term nor its vote (thesis §9.6), except
        /// that a healing receiver begins a new term once it has heard every other voter.
        case preVoteRequest(VoteRequest)
        case preVoteReply(VoteReply)
        /// RequestVote (§5.2).
        case voteRequest(VoteRequest)
        case voteReply(VoteReply)
        /// AppendEntries with or without entries (§5.3).
        case append(AppendRequest)
        case appendReply(AppendReply)
        /// The leader's heartbeat. Heartbeats are sent in numbered rounds, which also serve for leadership checks (§8, thesis §6.4).
        case heartbeat(Heartbeat)
        case heartbeatReply(HeartbeatReply)
        /// Tells the receiver to campaign at once, without a pre-vote (thesis §3.10).
        case timeoutNow
        /// One chunk of InstallSnapshot (§7).
        case snapshotChunk(SnapshotChunk)
        case snapshotReply(SnapshotReply)

        /// Whether the message is a response to a request.
        var isReply: Bool {
            switch self {
            case .preVoteReply, .voteReply, .appendReply, .heartbeatReply, .snapshotReply: true
            case .preVoteRequest, .voteRequest, .append, .heartbeat, .timeoutNow, .snapshotChunk: false
            }
        }
    }

    public init(term: Term, body: Body) {
        self.term = term
        self.body = body
    }
}

/// A candidate's or pre-candidate's request.
public struct VoteRequest: Equatable, Sendable {
    public var lastLogIndex: LogIndex
    public var lastLogTerm: Term
    /// The sender has evidence that the leader's process has exited. The receiver then checks its own connection to the leader at once,
    /// instead of refusing pre-votes for a whole election timeout.
    public var leaderCrashed: Bool
    /// The leader has told the sender to take over, so the receiver may vote even though it still hears that leader.
    public var transfer: Bool
    /// The sender's store was rolled back and has not healed yet. The flag is only for status reports.
    public var isHealing: Bool

    public init(lastLogIndex: LogIndex, lastLogTerm: Term, leaderCrashed: Bool = false, transfer: Bool = false, isHealing: Bool = false) {
        self.lastLogIndex = lastLogIndex
        self.lastLogTerm = lastLogTerm
        self.leaderCrashed = leaderCrashed
        self.transfer = transfer
        self.isHealing = isHealing
    }
}

/// The response to a `VoteRequest`.
public struct VoteReply: Equatable, Sendable {
    /// Nil when the vote is granted.
    public var refusal: VoteRefusal?

    public init(refusal: VoteRefusal? = nil) { self.refusal = refusal }

    public var granted: Bool { refusal == nil }
}

/// Why a vote or pre-vote is refused.
public enum VoteRefusal: UInt8, Equatable, Sendable, CaseIterable {
    /// The candidate's term is behind.
    case staleTerm = 1
    /// This node leads, or has heard from its leader within the election timeout.
    case leaderAlive = 2
    /// The candidate's log is older than this node's. A healing node also gives this refusal if the candidate's log is older than any other
    /// voter's.
    case logBehind = 3
    /// This node has voted for another candidate in the term, already knows the term's leader, or has a store that may have forgotten a
    /// vote. A pre-vote also gets this refusal if this node has just voted, and that election may still succeed.
    case alreadyVoted = 4
    /// This node cannot make a vote durable now.
    case storageStalled = 5
}

/// The AppendEntries request: entries for a follower, with the index and term of the entry that precedes them.
public struct AppendRequest: Equatable, Sendable {
    public var previousIndex: LogIndex
    public var previousTerm: Term
    /// The entries to append, which start at `previousIndex.next` and have no gaps. The list may be empty.
    public var entries: [LogEntry]
    /// The leader's commit index.
    public var commit: LogIndex

    public init(previousIndex: LogIndex, previousTerm: Term, entries: [LogEntry], commit: LogIndex) {
        self.previousIndex = previousIndex
        self.previousTerm = previousTerm
        self.entries = entries
        self.commit = commit
    }

    /// Every position of the leader's log that the request reveals: the previous entry and each entry sent.
    var positions: [LogPosition] {
        [LogPosition(index: previousIndex, term: previousTerm)] + entries.map { LogPosition(index: $0.index, term: $0.term) }
    }
}

/// The response to an `AppendRequest`.
public enum AppendReply: Equatable, Sendable {
    /// The follower's durable log equals the leader's through this index.
    case accepted(match: LogIndex)
    /// The follower's log does not match the request's previous entry, whose index is `rejected`. `hint` is the last index at which the
    /// logs may still agree. To find it, the follower searches back from `rejected` for an entry whose term is at most the request's
    /// `previousTerm`. `hintTerm` is that entry's term. A request from a leader of an older term is also rejected, with both hints zero.
    case rejected(rejected: LogIndex, hint: LogIndex, hintTerm: Term)
}

/// The message that a leader sends periodically to keep its followers from campaigning.
public struct Heartbeat: Equatable, Sendable {
    /// The leader's commit index, capped at what this follower is known to have stored.
    public var commit: LogIndex
    /// The number of the heartbeat round, which ascends within a term. Leadership checks wait for a majority to acknowledge a round.
    public var round: UInt64

    public init(commit: LogIndex, round: UInt64) {
        self.commit = commit
        self.round = round
    }
}

/// The response to a `Heartbeat`. The term of the enclosing message tells the leader whether it has been deposed.
public struct HeartbeatReply: Equatable, Sendable {
    /// The round that is acknowledged, or 0 for none. A node sends 0 in three cases: it replies to a deposed leader, or it is still
    /// receiving a large message that delays the leader's heartbeats, or it is healing and announces its new term.
    public var round: UInt64

    public init(round: UInt64) { self.round = round }
}

/// One chunk of a snapshot, for a follower that needs entries which the leader has compacted. Every chunk identifies its snapshot.
public struct SnapshotChunk: Equatable, Sendable {
    public var position: LogPosition
    public var membership: Membership
    public var membershipIndex: LogIndex
    /// The `Snapshot.checksum` of the whole snapshot.
    public var checksum: UInt64
    /// The size of the whole snapshot.
    public var totalBytes: Int
    /// The offset of `bytes` within the snapshot.
    public var offset: Int
    public var bytes: [UInt8]

    public init(
        position: LogPosition, membership: Membership, membershipIndex: LogIndex, checksum: UInt64, totalBytes: Int, offset: Int,
        bytes: [UInt8]
    ) {
        self.position = position
        self.membership = membership
        self.membershipIndex = membershipIndex
        self.checksum = checksum
        self.totalBytes = totalBytes
        self.offset = offset
        self.bytes = bytes
    }
}

/// The response to a `SnapshotChunk` if the snapshot is still incomplete, or has turned out to be corrupt.
///
/// The follower responds with `AppendReply.accepted` instead if the chunk completes an intact snapshot, or if the follower does not need
/// the snapshot. That response waits until the follower's state is durable.
public struct SnapshotReply: Equatable, Sendable {
    public var position: LogPosition
    public var checksum: UInt64
    /// How many bytes the follower has received without a gap. The leader continues from this offset.
    public var receivedBytes: Int

    public init(position: LogPosition, checksum: UInt64, receivedBytes: Int) {
        self.position = position
        self.checksum = checksum
        self.receivedBytes = receivedBytes
    }
}

/// A message and its recipient.
public struct OutboundMessage: Equatable, Sendable {
    public var to: NodeID
    public var message: Message

    public init(to: NodeID, message: Message) {
        self.to = to
        self.message = message
    }
}
