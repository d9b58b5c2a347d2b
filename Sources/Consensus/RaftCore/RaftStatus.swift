/// A copy of a node's Raft state, for metrics and status reports.
public struct RaftStatus: Equatable, Sendable {
    public var id: NodeID
    public var term: Term
    public var role: RoleName
    /// The leader that this node follows, or its own ID while it leads.
    public var leader: NodeID?
    public var commitIndex: LogIndex
    public var lastLogIndex: LogIndex
    public var firstLogIndex: LogIndex
    /// The last entry that the newest durable snapshot covers, or 0 without one.
    public var snapshotIndex: LogIndex
    /// The size of the newest durable snapshot's state, or 0 without one.
    public var snapshotBytes: Int
    /// The configuration in effect, or nil before the cluster's first entry has arrived.
    public var membership: Membership?
    /// How many more voters may fail without the loss of the quorum. Nil unless this node leads.
    public var failureTolerance: Int?
    public var counters: Counters
    /// Entries proposed here and not yet committed.
    public var proposalsPending: Int
    /// The replication progress of each peer. Empty unless this node leads.
    public var progress: NodeMap<PeerProgress>
    /// Set while this node follows no leader, and knows of a voter whose rolled-back store waits to heal. If this node itself waits to
    /// heal, the other voters may have a leader that this node does not follow yet (`HealingStatus.hasLeader`).
    public var healing: HealingStatus?

    public enum RoleName: UInt8, Equatable, Sendable, CaseIterable {
        case follower = 1
        case preCandidate = 2
        case candidate = 3
        case leader = 4
        case learner = 5
    }

    /// Counts since the process started.
    public struct Counters: Equatable, Sendable {
        public var leaderChanges: UInt64 = 0
        public var electionsStarted: UInt64 = 0
        public var electionsWon: UInt64 = 0
        /// The elections won, in the order of `ElectionCause.allCases`.
        public var electionCauses: [UInt64] = ElectionCause.allCases.map { _ in 0 }
        public var proposals: UInt64 = 0
        /// Snapshots taken here that are durable.
        public var snapshotsTaken: UInt64 = 0
        /// Snapshots taken here that were discarded because they exceeded the size limit.
        public var snapshotsTakenFailed: UInt64 = 0
        /// Snapshots that a follower has acknowledged as durable.
        public var snapshotsSent: UInt64 = 0
        /// Snapshot transfers that had to start again, because the follower had discarded the bytes that it had received.
        public var snapshotsSentFailed: UInt64 = 0
        /// Snapshots received from a leader that are durable here.
        public var snapshotsReceived: UInt64 = 0
        /// Received snapshots whose checksum did not match.
        public var snapshotsReceivedFailed: UInt64 = 0
        /// How often other voters refused this node's pre-vote requests, for each reason in the order of `VoteRefusal.allCases`.
        public var preVotesRefused: [UInt64] = VoteRefusal.allCases.map { _ in 0 }
        /// How often this node stepped down, for each reason in the order of `StepDownReason.allCases`.
        public var stepDowns: [UInt64] = StepDownReason.allCases.map { _ in 0 }
        /// The failed proposals, for each reason in the order of `ProposalRefusal.allCases`.
        public var proposalsFailed: [UInt64] = ProposalRefusal.allCases.map { _ in 0 }

        public init() {}
    }

    public struct PeerProgress: Equatable, Sendable {
        public var matchIndex: LogIndex
        public var nextIndex: LogIndex
        public var lagEntries: UInt64
        /// The age of the oldest entry that the peer lacks, or zero if the peer is up to date.
        public var lag: Duration
        /// When the newest acknowledged heartbeat was sent.
        public var lastContact: MonotonicInstant?

        public init(matchIndex: LogIndex, nextIndex: LogIndex, lagEntries: UInt64, lag: Duration, lastContact: MonotonicInstant?) {
            self.matchIndex = matchIndex
            self.nextIndex = nextIndex
            self.lagEntries = lagEntries
            self.lag = lag
            self.lastContact = lastContact
        }
    }

    public init(
        id: NodeID, term: Term, role: RoleName, leader: NodeID?, commitIndex: LogIndex, lastLogIndex: LogIndex, firstLogIndex: LogIndex,
        snapshotIndex: LogIndex, snapshotBytes: Int = 0, membership: Membership?, failureTolerance: Int?, counters: Counters,
        proposalsPending: Int,
        progress: NodeMap<PeerProgress>, healing: HealingStatus? = nil
    ) {
        self.id = id
        self.term = term
        self.role = role
        self.leader = leader
        self.commitIndex = commitIndex
        self.lastLogIndex = lastLogIndex
        self.firstLogIndex = firstLogIndex
        self.snapshotIndex = snapshotIndex
        self.snapshotBytes = snapshotBytes
        self.membership = membership
        self.failureTolerance = failureTolerance
        self.counters = counters
        self.proposalsPending = proposalsPending
        self.progress = progress
        self.healing = healing
    }
}

/// Why a proposal failed.
public enum ProposalRefusal: UInt8, Error, Equatable, Sendable, CaseIterable {
    /// This node does not lead.
    case notLeader = 1
    /// Leadership is being handed over.
    case transferring = 2
    /// The command is larger than an entry may be.
    case tooLarge = 3
    /// Too many bytes are uncommitted, or too many writes are waiting for this node's own disk.
    case tooManyUncommitted = 4
    /// The entry was appended, but another leader overwrote it. This case is only counted, and never thrown.
    case replaced = 5
    /// Another membership change is uncommitted, or the leader has not committed an entry of its own term yet.
    case membershipChangePending = 6
}
