/// The work that the caller must do after an input, in this order:
///
/// 1. Send `messages`. They depend on no pending write.
/// 2. Make `write` durable, after all writes with lower numbers. Then call `RaftNode.written`, and send the write's messages.
/// 3. Replace the state machine's state with `snapshot`, then apply `committed` in order.
/// 4. Respond to each of `leadershipChecks` once the applied index has reached its read index.
/// 5. Log `facts`, and test the connections to the peers in `probes`.
public struct Ready: Equatable, Sendable {
    /// The messages that may be sent at once.
    public var messages: [OutboundMessage] = []
    /// The next write, if anything must become durable or messages must wait for earlier writes.
    public var write: StorageWrite?
    /// A leader's snapshot that is now durable on this node. It must replace the state machine's state.
    public var snapshot: Snapshot?
    /// The entries to apply. They are committed and durable on this node. They continue after `snapshot` if that is set, and otherwise
    /// after the last entry or snapshot of an earlier `Ready`.
    public var committed: [LogEntry] = []
    /// The results of the leadership checks that have finished.
    public var leadershipChecks: [LeadershipCheckResult] = []
    /// The peers whose connections should be tested at once, because another node has evidence that those peers have crashed.
    public var probes: [NodeID] = []
    /// The events to log or count.
    public var facts: [RaftFact] = []

    public init() {}

    public var isEmpty: Bool {
        // `!= nil` would compare and copy whole writes and snapshots, so these checks use pattern matching.
        if case .some = write { return false }
        if case .some = snapshot { return false }
        return messages.isEmpty && committed.isEmpty && leadershipChecks.isEmpty && probes.isEmpty && facts.isEmpty
    }
}

/// One numbered write. The store must make it durable atomically, and after all writes with lower numbers.
public struct StorageWrite: Equatable, Sendable {
    public var number: WriteNumber
    /// The term and vote to store, when they changed.
    public var hardState: HardState?
    /// The snapshot to store, with its effect on the log. The store handles it before `entries`.
    public var snapshot: SnapshotWrite?
    /// The contiguous entries to store. They replace all stored entries at and after the first one's index.
    public var entries: [LogEntry]
    /// The messages to send once this write is durable.
    public var messages: [OutboundMessage]

    public init(
        number: WriteNumber, hardState: HardState? = nil, snapshot: SnapshotWrite? = nil, entries: [LogEntry] = [],
        messages: [OutboundMessage] = []
    ) {
        self.number = number
        self.hardState = hardState
        self.snapshot = snapshot
        self.entries = entries
        self.messages = messages
    }
}

/// The outcome of one `RaftNode.requestLeadershipCheck`.
public struct LeadershipCheckResult: Equatable, Sendable {
    public let id: LeadershipCheckID
    public let result: Result

    public enum Result: Equatable, Sendable {
        /// This node was still the leader after the request arrived. The state machine is up to date once it has applied `readIndex`.
        case confirmed(readIndex: LogIndex, term: Term)
        /// The node stopped leading before the check had finished.
        case leadershipLost
    }

    public init(id: LeadershipCheckID, result: Result) {
        self.id = id
        self.result = result
    }
}

/// An event in the core. The caller turns it into a log line, or acts on it.
public enum RaftFact: Equatable, Sendable {
    case becameFollower(term: Term, leader: NodeID?)
    case startedPreVote(term: Term, leaderCrashed: Bool)
    case startedElection(term: Term)
    case becameLeader(term: Term)
    case steppedDown(term: Term, reason: StepDownReason)
    case preVoteRefused(by: NodeID, reason: VoteRefusal)
    case leaderChanged(term: Term, leader: NodeID?)
    case logTruncated(from: LogIndex)
    case membershipChanged(Membership)
    /// The entries through this index were removed from the log, because a snapshot taken on this node covers them.
    case logCompacted(through: LogIndex, snapshot: LogPosition)
    case snapshotSendingStarted(to: NodeID, position: LogPosition)
    /// A leader's snapshot has arrived. It replaces the log, and replaces the state machine's state once it is durable.
    case snapshotReceived(position: LogPosition)
    /// This node's snapshot exceeds the size limit, so the log is not compacted.
    case snapshotTooLarge(position: LogPosition, bytes: Int)
    /// A received snapshot does not match its checksum, so this node asks for it again.
    case snapshotRefused(position: LogPosition)
    /// A peer's log ends before an entry that the peer has acknowledged as durable: an old copy of its store was restored, or its disk lost
    /// confirmed writes. The peer gets no more entries, and does not count towards the failure tolerance.
    case storeWentBack(NodeID, acknowledged: LogIndex, last: LogIndex)
    /// This node's own store is below its floor, so it was rolled back. The node begins to heal.
    case belowFloor(StoreFloor, stored: StoreFloor)
    /// This node learned too late that its store was rolled back. The node has lost committed entries, and a leader that lacks them has
    /// already been elected.
    case entriesLost(through: LogIndex)
    /// This node's rolled-back store has regained the committed entries that it had lost, and the node votes without restrictions again.
    case healed
    /// This node forces an election in order to heal its rolled-back store, although the other voters have a working leader. It has heard
    /// from every other voter first.
    case healsBesideLeader
    /// This node's rolled-back store cannot heal, so the process must exit.
    case cannotHeal(HealingObstacle)
    /// An entry of the leader contradicts one that is committed here. The process must exit.
    case forked(leaders: LogPosition, committed: LogPosition)
    /// The leader sends nothing more to a removed node, which has either been told of its removal or timed out.
    case departed(NodeID)
    /// This node was removed from the cluster, and no leader contacts it any more.
    case removed
    /// The disk has become slow (true), or has recovered (false). See `RaftNode.hasSlowDisk`.
    case storageStalled(Bool)
    /// A message that no correct peer sends; it was ignored.
    case malformedMessage(from: NodeID, reason: String)
}

/// Why a leader ceased to lead.
public enum StepDownReason: UInt8, Equatable, Sendable, CaseIterable {
    case higherTerm = 1
    case lostQuorum = 2
    case transferred = 3
    case removed = 4
    case storageStalled = 5
}
