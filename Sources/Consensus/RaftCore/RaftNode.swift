/// The Raft state machine of one node. It does no I/O and reads no clock, and all its randomness comes from its seed.
///
/// After each input, call `takeReady()` and carry out the result in the order that `Ready` describes. Each input carries the time at which
/// it happened. Call `deadlineReached` once `nextDeadline` has passed.
///
/// Source: Raft, extended version; pre-vote and leadership transfer from Ongaro's thesis, §9.6 and §3.10.
public struct RaftNode: Sendable {
    public let id: NodeID
    public let configuration: RaftConfiguration

    /// The latest instant any input carried.
    var now: MonotonicInstant
    var random: RandomSource
    var role: Role = .follower
    var hardState: HardState
    var log: ReplicatedLog
    var memberships = MembershipHistory()
    var commitIndex: LogIndex = .zero
    /// After its start, this node has caught up once it has applied this index. Nil until it learns the index from a leader, or is elected.
    var learnedCommitIndex: LogIndex?
    /// The index of the last entry that a `Ready` has given to the caller to apply.
    var handedOutIndex: LogIndex = .zero
    /// The newest snapshot, taken here or received. A leader sends it to followers that need compacted entries.
    var snapshot: Snapshot?
    /// The position of a received snapshot that is not durable yet. The state machine keeps its old state until then.
    var installing: LogPosition?
    /// The index of the last attempt to take a snapshot, even if that snapshot was too large.
    var snapshotAttempt = LogIndex.zero
    /// The parts of a snapshot received so far.
    var assembly: SnapshotAssembly?

    /// The index through which the current log is durable.
    var durableIndex: LogIndex
    /// The newest snapshot that is durable.
    var storedSnapshot: StoredSnapshot?
    var pendingWrite = PendingWrite()
    /// The writes that the caller has been given and has not confirmed yet, oldest first.
    var writesInFlight: [WriteInFlight] = []
    /// How long the last write that contained data took.
    var lastWriteDuration: Duration = .zero
    /// Whether the oldest write in flight has taken longer than an election timeout.
    var isWriteLate = false
    var isDiskSlow = false
    /// The write that stores this node's vote in the current term. Nil once that write is durable.
    var voteWrite: VoteWrite?
    /// Until this time the node refuses pre-votes, because the election in which it has just voted may still succeed.
    var voteSettlesAt: MonotonicInstant
    var lastWriteNumber = WriteNumber(0)
    /// The number of the last write that contained a term or a vote.
    var hardStateWrite: WriteNumber = WriteNumber(0)

    /// While set, the node neither votes nor campaigns, because it does not know yet whether its store was rolled back.
    var isHeldBack = false
    /// The progress of healing. Nil unless the node has learned that its store was rolled back, and the store has not healed yet.
    var healing: Healing?
    /// The latest pre-vote request of each other voter. The map is cleared when this node gets a new leader, or begins to heal.
    var candidacies: NodeMap<Candidacy> = NodeMap()
    /// Set when this node commits the current configuration's entry and is a member of that configuration. Restoring or installing a
    /// snapshot does not set the flag. The flag is needed because installing a snapshot erases the earlier configurations in `memberships`.
    var wasMember = false
    /// The leader that this node follows, or its own ID while it leads.
    var leader: NodeID?
    /// When this node last heard its leader. While a large message is arriving, a grace period is added to that time.
    var leaderContact: MonotonicInstant?
    /// Whether the leader's process is believed to have exited. The flag is cleared when this node accepts a leader's message, or becomes
    /// the leader.
    var leaderCrashed = false
    /// The last term in which this node campaigned because its leader handed over to it.
    var handoverTerm: Term?
    /// The cause of the last election that this node won.
    var lastElectionCause: ElectionCause?
    /// The leader that this node has stopped following because its link is too slow (see `abandonLeader`).
    var abandonedLeader: (id: NodeID, term: Term)?
    var electionDeadline: MonotonicInstant
    /// The effective election timeout, which is longer than the configured one when round trips are long.
    var silenceLimit: Duration
    /// The time at which this node will report that a committed change has removed it. Contact from a leader postpones the report.
    var removalDeadline = MonotonicInstant.never
    /// Until this time, a failed campaign is retried within 150 ms. It is set at a start or a leader's crash, for example.
    var quickRetryUntil: MonotonicInstant

    var output = Ready()
    var counters = RaftStatus.Counters()
    var lastLeadershipCheckID = LeadershipCheckID(0)
    /// The last term in which this node led, or zero if it has not led since its start.
    var lastLedTerm = Term.zero
    /// What the last check of the invariants saw.
    var checked = CheckedState()

    /// What must become durable with the next write.
    struct PendingWrite: Equatable, Sendable {
        var hardState = false
        var snapshot: SnapshotWrite?
        var firstEntry: LogIndex?
        /// The messages to send once this write and all earlier ones are durable.
        var messages: [OutboundMessage] = []
    }

    struct WriteInFlight: Equatable, Sendable {
        var number: WriteNumber
        /// The index through which this write makes the log durable. It is lowered if entries are replaced in the meantime.
        var through: LogIndex
        /// The snapshot that this write stores, if any.
        var snapshot: StoredSnapshot?
        /// False for a write that stores nothing, and only makes its messages wait for earlier writes.
        var hasData: Bool
        /// The earliest time at which the store can have begun this write: when the caller was given the write, or when the previous write
        /// finished.
        var since: MonotonicInstant
    }

    struct VoteWrite: Equatable, Sendable {
        var number: WriteNumber
        var castAt: MonotonicInstant
    }

    /// What the status and the counters report about a durable snapshot.
    struct StoredSnapshot: Equatable, Sendable {
        var index: LogIndex
        var bytes: Int
        var isReceived: Bool
    }

    /// - Parameters:
    ///   - id: this node.
    ///   - recovered: what the store held; empty at a first start. The caller has put the snapshot's state into its state machine.
    ///   - seed: the seed of its randomness, which must differ between nodes.
    ///   - now: the instant of the start.
    public init(id: NodeID, configuration: RaftConfiguration, recovered: RecoveredState, seed: UInt64, now: MonotonicInstant) {
        self.id = id
        self.configuration = configuration
        self.now = now
        hardState = recovered.hardState
        random = RandomSource(seed: seed)
        log = ReplicatedLog(baseIndex: recovered.start.index, baseTerm: recovered.start.term, entries: recovered.entries)
        durableIndex = log.lastIndex
        electionDeadline = .never
        silenceLimit = configuration.electionTimeout
        voteSettlesAt = now
        quickRetryUntil = now + configuration.electionTimeout * 4
        restore(recovered)
        invariant(term >= log.lastTerm, "recovered term \(term) is below the log's last term \(log.lastTerm)")
        campaignInTurn(slot: RaftNode.firstCampaignSlot)
        noteRemoval()
        if hardState.votedFor == HardState.forgottenVote { beginHealing() }
    }

    // MARK: Inputs

    /// Handles a message from another node. A malformed message is ignored and reported in `Ready.facts`.
    public mutating func receive(_ message: Message, from sender: NodeID, now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        guard sender != id else { return reject(from: sender, "a message from this node itself") }
        guard message.term.rawValue <= term.rawValue &+ RaftNode.maximumTermAdvance else {
            return reject(from: sender, "term \(message.term), where this node is in term \(term)")
        }
        guard admits(message, from: sender) else { return }
        if message.term > term, !isPeer(sender) {
            if message.body.isReply { return }
            // Ignore a non-member that claims to lead, as long as the current leader works. The sender may be a voter that this node does
            // not know yet, so follow the sender once the current leader has been silent for an election timeout.
            let hasLeader = role.leading.map { self.now < quorumDeadline(of: $0) } ?? isLeaderAlive
            switch message.body {
            case .append, .heartbeat, .timeoutNow, .snapshotChunk: if hasLeader { return }
            case .preVoteRequest, .voteRequest, .preVoteReply, .voteReply, .appendReply, .heartbeatReply, .snapshotReply: break
            }
        }
        noteContact(message, from: sender)
        switch message.body {
        case .preVoteRequest(let request): respondToPreVote(request, term: message.term, from: sender)
        case .preVoteReply(let reply): takePreVote(reply, term: message.term, from: sender)
        case .voteRequest(let request): respondToVote(request, term: message.term, from: sender)
        case .voteReply(let reply): takeVote(reply, term: message.term, from: sender)
        case .append(let request): follow(request, term: message.term, from: sender)
        case .appendReply(let reply): takeAppendReply(reply, term: message.term, from: sender)
        case .heartbeat(let heartbeat): follow(heartbeat, term: message.term, from: sender)
        case .heartbeatReply(let reply): takeHeartbeatReply(reply, term: message.term, from: sender)
        case .timeoutNow: campaignOnOrder(term: message.term, from: sender)
        case .snapshotChunk(let chunk): follow(chunk, term: message.term, from: sender)
        case .snapshotReply(let reply): takeSnapshotReply(reply, term: message.term, from: sender)
        }
    }

    /// How far a received term may be ahead of this node's own. No cluster holds so many elections between two messages. Without the limit,
    /// one corrupt or forged term near `UInt64.max` would spread to every store and prevent all further elections.
    static let maximumTermAdvance: UInt64 = 1 << 32

    /// Whether `node` is a member, or a removed member that still has to be told of its removal. If it is neither, its replies cannot raise
    /// this node's term. Its requests still can, because this node's configuration may be outdated.
    private func isPeer(_ node: NodeID) -> Bool { membership?.member(node) != nil || departing.contains(node) }

    /// Appends a command to the log, if this node leads.
    ///
    /// - Returns: the entry's index. The command is committed if `Ready.committed` later has an entry with this index and the current term.
    ///   If the term differs, another leader has replaced the entry.
    /// - Throws: the reason for a refusal, in which case the log is unchanged.
    public mutating func propose(_ command: [UInt8], now: MonotonicInstant) throws(ProposalRefusal) -> LogIndex {
        advance(to: now)
        defer { checkInvariants() }
        counters.proposals += 1
        if let refusal = refusal(for: command) {
            count(refusal)
            throw refusal
        }
        let index = appendAsLeader(.command(command))
        role.leading?.replicationWanted = true
        commitIfPossible()
        return index
    }

    /// Appends a membership change to the log, if this node leads. The change takes effect at once, before it is committed.
    ///
    /// - Returns: the entry's index. The entry is later committed or replaced, as with `propose`.
    /// - Throws: the reason for a refusal, in which case the log is unchanged.
    public mutating func proposeMembership(_ change: MembershipChange, now: MonotonicInstant) throws(MembershipRefusal) -> LogIndex {
        advance(to: now)
        defer { checkInvariants() }
        counters.proposals += 1
        let membership: Membership
        do {
            membership = try changed(by: change)
        } catch {
            countMembership(error)
            throw error
        }
        let index = appendAsLeader(.membership(membership))
        role.leading?.replicationWanted = true
        commitIfPossible()
        return index
    }

    /// Stores a snapshot, and removes the entries that it covers from the log, except for a tail. The snapshot must reflect exactly the
    /// entries through its position.
    ///
    /// - Returns: false if the snapshot is too large or no newer than the current one, or if a received snapshot is being installed. The
    ///   log is then unchanged.
    @discardableResult
    public mutating func compact(_ snapshot: Snapshot, now: MonotonicInstant) -> Bool {
        advance(to: now)
        defer { checkInvariants() }
        return take(snapshot)
    }

    /// Starts a leadership check (ReadIndex), which passes once a majority acknowledges a heartbeat sent after this call.
    ///
    /// - Returns: the request's ID. The result arrives in `Ready.leadershipChecks`.
    /// - Throws: `LeadershipCheckRefusal` if this node does not lead, or too many requests are waiting.
    public mutating func requestLeadershipCheck(now: MonotonicInstant) throws(LeadershipCheckRefusal) -> LeadershipCheckID {
        advance(to: now)
        defer { checkInvariants() }
        return try enqueueLeadershipCheck()
    }

    /// Transfers leadership: brings another voter up to date, then tells it to campaign. Gives up after an election timeout.
    ///
    /// - Parameter target: the new leader, or nil to choose the most up-to-date voter that responds, preferably one not in maintenance.
    /// - Throws: `TransferRefusal`; nothing has changed then.
    public mutating func transferLeadership(to target: NodeID?, now: MonotonicInstant) throws(TransferRefusal) {
        advance(to: now)
        defer { checkInvariants() }
        try beginTransfer(to: target)
    }

    /// Bootstraps a cluster: appends the configuration as the first entry of an empty log, in a new term, and campaigns.
    ///
    /// The caller must ensure that no other node of the configuration belongs to a cluster or bootstraps one. This node's term need not be
    /// zero, because a message from any other node may have raised it.
    ///
    /// - Throws: `BootstrapRefusal.alreadyBootstrapped` if the log is not empty. Nothing has changed then.
    public mutating func bootstrap(_ membership: Membership, now: MonotonicInstant) throws(BootstrapRefusal) {
        advance(to: now)
        defer { checkInvariants() }
        guard log.lastIndex == .zero else { throw .alreadyBootstrapped }
        setTerm(term.next)
        append([LogEntry(index: LogIndex(1), term: term, content: .membership(membership))])
        quickRetryUntil = self.now + configuration.electionTimeout * 4
        campaignInTurn(slot: .zero)
    }

    /// Tells the core that a peer's process has exited: its connections broke and a redial was refused, or a new process responds.
    ///
    /// The call has no effect unless the peer is the leader. A later heartbeat or append from a leader of this term or a later one cancels
    /// the effect.
    ///
    /// - Parameter slot: how long this node waits for each remaining voter with a lower ID before it campaigns.
    public mutating func processGone(_ peer: NodeID, slot: Duration, now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        noteCrash(of: peer, slot: slot)
    }

    /// Tells the core that a new connection to a peer is open. Earlier messages to that peer may have been lost.
    public mutating func peerConnected(_ peer: NodeID, now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        resume(with: peer)
    }

    /// Tells the core that `nextDeadline` has passed; harmless when it has not.
    public mutating func deadlineReached(now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        if role.isLeader { leaderDeadline() } else if self.now >= electionDeadline { startPreVote() }
        if self.now >= removalDeadline { announceRemoval() }
    }

    /// Confirms that a write, and every one before it, is durable.
    public mutating func written(_ number: WriteNumber, now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        invariant(number <= lastWriteNumber, "write \(number) was never handed out")
        noteSpeed(through: number)
        while let first = writesInFlight.first, first.number <= number {
            durableIndex = max(durableIndex, first.through)
            if let snapshot = first.snapshot { noteStored(snapshot) }
            writesInFlight.removeFirst()
        }
        if !writesInFlight.isEmpty { writesInFlight[0].since = now }
        noteStorageDelay()
        if let write = voteWrite, write.number <= number { noteDurable(write) }
        continueHealing()
        commitIfPossible()
    }

    // MARK: Outputs

    /// When the caller must next call `deadlineReached`.
    public var nextDeadline: MonotonicInstant {
        let shared = min(storageDeadline, removalDeadline)
        guard let state = role.leading else { return min(electionDeadline, shared) }
        return min(state.nextHeartbeat, quorumDeadline(of: state), state.transfer?.deadline ?? .never, shared)
    }

    /// Returns the work that the inputs since the last call have caused. Call it repeatedly until the result is empty, because one `Ready`
    /// holds a limited number of committed entries.
    public mutating func takeReady() -> Ready {
        replicateProposals()
        if role.leading?.roundWanted == true { sendHeartbeats() }
        collectWrite()
        collectCommitted()
        var ready = Ready()
        swap(&ready, &output)
        return ready
    }

    private mutating func collectWrite() {
        let hasData = pendingWrite.hardState || pendingWrite.firstEntry != nil || pendingWrite.snapshot != nil
        guard hasData || !pendingWrite.messages.isEmpty else { return }
        guard hasData || !writesInFlight.isEmpty else {
            output.messages += pendingWrite.messages
            pendingWrite = PendingWrite()
            return
        }
        lastWriteNumber = WriteNumber(lastWriteNumber.rawValue + 1)
        if pendingWrite.hardState { hardStateWrite = lastWriteNumber }
        output.write = StorageWrite(
            number: lastWriteNumber, hardState: pendingWrite.hardState ? storedHardState : nil, snapshot: pendingWrite.snapshot,
            entries: pendingWrite.firstEntry.map { log.slice(from: $0) } ?? [], messages: pendingWrite.messages)
        let stored = pendingWrite.snapshot.map {
            StoredSnapshot(index: $0.snapshot.position.index, bytes: $0.snapshot.bytes.count, isReceived: $0.log == .replace)
        }
        writesInFlight.append(
            WriteInFlight(number: lastWriteNumber, through: log.lastIndex, snapshot: stored, hasData: hasData, since: now))
        pendingWrite = PendingWrite()
    }

    private mutating func collectCommitted() {
        if let position = installing {
            guard durableIndex >= position.index else { return }
            installing = nil
            output.snapshot = snapshot
            handedOutIndex = position.index
        }
        let through = min(commitIndex, durableIndex)
        guard through > handedOutIndex else { return }
        output.committed = log.slice(from: handedOutIndex.next, through: through, maximumCount: RaftNode.maximumHandedOut)
        handedOutIndex = output.committed.last?.index ?? handedOutIndex
    }

    /// How many committed entries one `Ready` holds at most.
    private static let maximumHandedOut = 4_096

    mutating func advance(to instant: MonotonicInstant) {
        now = max(now, instant)
        noteStorageDelay()
    }
}

/// Why this node cannot bootstrap a cluster.
public enum BootstrapRefusal: Error, Equatable, Sendable {
    case alreadyBootstrapped
}
