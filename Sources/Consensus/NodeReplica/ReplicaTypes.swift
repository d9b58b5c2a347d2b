public import ClusterHealth
public import RaftCore

/// When an input happened. Timeouts use the monotonic time, and the wall time is shown to users.
public struct Moment: Equatable, Sendable {
    public var monotonic: MonotonicInstant
    public var wall: WallTime

    public init(monotonic: MonotonicInstant, wall: WallTime) {
        self.monotonic = monotonic
        self.wall = wall
    }

    /// The cluster's wall time at this moment of the machine. While the cluster's time is unknown, it is the machine's own.
    public func wall(by agreed: AgreedTime?) -> WallTime { agreed?.time(at: monotonic, own: wall) ?? wall }
}

/// What a node's transport and storage tell its replica.
public enum ReplicaInput: Sendable {
    /// A Raft message, with the health data that the sender has attached.
    case received(Message, health: HealthAttachment?, from: NodeID)
    /// Any sign of life that is not a consensus message, such as a ping or its response.
    case contact(NodeID, roundTrip: Duration?)
    /// A peer's hello or ping has arrived. `waitsToHeal` is true if the peer cannot take part yet, because its store was rolled back.
    case said(by: NodeID, waitsToHeal: Bool)
    /// More of a large message has arrived.
    case receiving(from: NodeID)
    /// A connection to or from a peer is established, and the peer's hello had this boot ID.
    case linkOpened(NodeID, boot: BootID, direction: LinkDirection)
    /// A connection ended.
    case linkClosed(NodeID, boot: BootID, direction: LinkDirection)
    /// The peer's machine refused a connection, so the machine is up but no process listens on the port.
    case dialRefused(NodeID)
    /// This machine's latest measurements.
    case sample(HealthSample)
    /// A write is durable.
    case written(WriteNumber, duration: Duration)
    /// The time that the latest `ReplicaEffect.setDeadline` asked for has come.
    case deadline
    /// A caller requests a leadership check. The response is `ReplicaEffect.respondToLeadershipCheck` with the same ticket.
    case leadershipCheckRequested(ticket: UInt64)
    /// The caller has stopped waiting for its leadership check.
    case leadershipCheckAbandoned(ticket: UInt64)
    /// Bootstraps a cluster with these members. It has no effect if this node already belongs to a cluster.
    case bootstrap(Membership)
    /// An operator wants the configuration changed. The response is `ReplicaEffect.respondToRequest` with the same ticket.
    case changeMembership(MembershipChange, ticket: UInt64)
    /// A node asks to be added, or promoted once it has caught up. It repeats the request until it is a voter. The response is
    /// `ReplicaEffect.respondToRequest`.
    case join(Membership.Member, ticket: UInt64)
    /// An operator wants another node to lead. Nil chooses the most up-to-date voter that responds, preferably one not in maintenance. The
    /// response is `ReplicaEffect.respondToRequest`.
    case transferLeadership(NodeID?, ticket: UInt64)
    /// The newest report of this node's prober about the targets.
    case targetsObserved(TargetReport)
    /// A node or an operator wants the target set changed. The response is `ReplicaEffect.respondToRequest`.
    case changeTargetSet(TargetSetCommand, ticket: UInt64)
    /// The caller has stopped waiting for the response to its request.
    case requestAbandoned(ticket: UInt64)
    /// The snapshot that `ReplicaEffect.encodeSnapshot` asked for.
    case snapshotEncoded(Snapshot)
    /// The outcome of a job that `ReplicaEffect.run` started.
    case finished(Job.Outcome)
    /// The machine was suspended for this long.
    case slept(Duration)
    /// This node must stop following its leader, because the link to the leader is much slower than the links between the other voters.
    case leaderAbandoned
    /// The node must neither vote nor campaign, because it does not know yet whether its store was rolled back.
    case heldBack
    /// A peer's hello has arrived. `floor` is what this node's store must at least contain, as far as the peer knows. `voters` are the
    /// voters in the peer's configuration.
    case greeted(by: NodeID, floor: StoreFloor?, voters: [NodeID])
    /// Ends `heldBack`, so the node may vote and campaign again.
    case released
    /// The process was told to stop. If this node leads, it hands over. Its next health sample announces that the stop is deliberate.
    case stopping
}

/// What the driver must do, in the order given.
public enum ReplicaEffect: Equatable, Sendable {
    /// Make the batch durable, then respond with `ReplicaInput.written`. At most one batch is outstanding.
    case write(StorageBatch)
    /// Give the message to the transport, which may lose it.
    case send(Message, health: HealthAttachment?, to: NodeID)
    /// Reset the timer, so that it delivers `ReplicaInput.deadline` at this time.
    case setDeadline(MonotonicInstant)
    /// The response to `ReplicaInput.leadershipCheckRequested`. If the leadership check passed, the outcome has a `ReplicaSnapshot` that
    /// was taken after the check, at or above the read index.
    case respondToLeadershipCheck(ticket: UInt64, LeadershipCheckOutcome)
    /// Publish the newest state for readers that need no leadership check.
    case publish(ReplicaSnapshot)
    /// Test the connection to this peer at once: ping the peer if it is connected, and dial it otherwise.
    case probe(NodeID)
    /// Keep connections to exactly these peers from now on.
    case connect([Membership.Member])
    /// Log this event of the Raft core.
    case log(RaftFact)
    /// A member's state has changed. Entries that are replayed after a start do not cause this effect.
    case transition(ClusterHealthView.Transition)
    /// The cluster had no view for a while. Entries that are replayed after a start do not cause this effect.
    case unwatched(Unwatched)
    /// An event concerning targets. Entries that are replayed after a start do not cause this effect.
    case targetSetEvent(TargetSetEvent)
    /// The announcement of this node's deliberate stop has been sent to the leader, so the shutdown need not wait any longer.
    case stopAnnounced
    /// This leader was told to stop, and could not start a leadership transfer.
    case transferRefused(TransferRefusal)
    /// The response to the request with this ticket.
    case respondToRequest(ticket: UInt64, RequestOutcome)
    /// Encode the snapshot on another thread, then respond with `ReplicaInput.snapshotEncoded`. At most one is outstanding.
    case encodeSnapshot(SnapshotRequest)
    /// Run the job on another thread, then respond with `ReplicaInput.finished`.
    case run(Job)
    /// This node was removed from the cluster. The process must report that and exit.
    case removed
    /// The nodes' views differ, and no majority shows which is right. Log an error.
    case divergenceSuspected(String)
    /// This replica disagrees with the cluster, or cannot read a committed entry or snapshot. The process must report that and exit.
    case diverged(String)
}

/// One transaction of the store. It has the writes that accumulated while the previous transaction was in flight.
public struct StorageBatch: Equatable, Sendable {
    /// The highest write number in the batch.
    public var number: WriteNumber
    /// The writes, in order. The last hard state wins, and each write's entries replace the log from their first index on.
    public var writes: [StorageWrite]

    public init(number: WriteNumber, writes: [StorageWrite]) {
        self.number = number
        self.writes = writes
    }
}

/// The result of a leadership check.
public enum LeadershipCheckOutcome: Equatable, Sendable {
    /// This node leads and its view is fresh: the view may be served from this snapshot.
    case confirmed(ReplicaSnapshot)
    /// The view may not be served.
    case failed(LeadershipCheckFailure)
}

/// Why a view may not be served; the label `reason` of `quorum_view_proof_failures_total`.
public enum LeadershipCheckFailure: String, Equatable, Sendable, CaseIterable {
    case notLeader = "not_leader"
    case leadershipLost = "leadership_lost"
    /// The check timed out before this leader had applied a round of its own term.
    case noRound = "no_round"
    /// The last applied round is too old for its view to be served. The limit is `down-after`, or longer while commits are slow.
    case stale = "stale"
    /// The check timed out for another reason, or too many checks were waiting.
    case timeout = "timeout"
}

/// An immutable copy of a node's state, for scrapes and the API. `/metrics` may show its `view` only after a leadership check.
public struct ReplicaSnapshot: Equatable, Sendable {
    public var status: RaftStatus
    public var appliedIndex: LogIndex
    /// The term of the last applied entry.
    public var appliedTerm: Term
    public var view: ClusterHealthView
    /// The wall time of this node's latest contact with each member.
    public var lastContact: NodeMap<WallTime>
    /// Each peer's connection as this node sees it.
    public var peers: NodeMap<PeerLink>
    /// Whether each member responds, as this node's own failure detector sees it. This can differ from `peers`, because a member that hangs
    /// keeps its connection open.
    public var observations: NodeMap<Observation> = NodeMap()
    /// The other members that cannot take part yet because their stores were rolled back, according to their latest hello or ping.
    public var waitingToHeal: [NodeID] = []
    /// Whether the node has caught up since its start, which means that it has applied the log through the first commit index that it
    /// learned from a leader.
    public var caughtUp: Bool
    /// The factor by which the failure detector stretches its timeouts, in thousandths. It is 1000 while this node meets its own deadlines,
    /// and at most 2000.
    public var timeoutFactorThousandths: UInt32
    public var counters: ReplicaCounters
    /// When the newest snapshot was taken or received here; nil without one. For a snapshot that was loaded at the start, it is the wall
    /// time of the snapshot's view.
    public var snapshotTakenAt: WallTime?
    /// An estimate of when the leader proposed the last applied round. For a round that arrived late, this is earlier than its arrival. Nil
    /// until this process has applied a round.
    public var lastRoundAt: MonotonicInstant?
    /// The wall time of the first round of the term to which the last applied round belongs. Nil if the node received that part of the log
    /// only as a snapshot.
    public var firstRoundOfTerm: WallTime?
    /// On a leader, the maximum age of the last round at which the view is still served. The limit is higher while commits are slow.
    public var serveLimit: Duration?
    /// The failure tolerance as the leader sees it. Nil without a leader, and until a new leader's first heartbeat.
    public var tolerance: FailureTolerance?
    /// The cluster's wall time. Nil until this process has heard it from a leader, or has led.
    public var agreedTime: AgreedTime?
    /// Each prober's report about the targets. Empty unless this node leads.
    public var targetReports: [TargetReport] = []
    /// The entries applied since the previous published state, or since a leader's snapshot if that came later. Only
    /// `ReplicaEffect.publish` fills this in.
    public var appliedEntries: [LogEntry] = []

    public struct PeerLink: Equatable, Sendable {
        public var isUp: Bool
        public var roundTrip: Duration?

        public init(isUp: Bool, roundTrip: Duration? = nil) {
            self.isUp = isUp
            self.roundTrip = roundTrip
        }
    }

    public init(
        status: RaftStatus, appliedIndex: LogIndex, appliedTerm: Term, view: ClusterHealthView,
        lastContact: NodeMap<WallTime> = NodeMap(), peers: NodeMap<PeerLink> = NodeMap(), caughtUp: Bool = false,
        timeoutFactorThousandths: UInt32 = 1_000, counters: ReplicaCounters = ReplicaCounters(), snapshotTakenAt: WallTime? = nil,
        lastRoundAt: MonotonicInstant? = nil
    ) {
        self.status = status
        self.appliedIndex = appliedIndex
        self.appliedTerm = appliedTerm
        self.view = view
        self.lastContact = lastContact
        self.peers = peers
        self.caughtUp = caughtUp
        self.timeoutFactorThousandths = timeoutFactorThousandths
        self.counters = counters
        self.snapshotTakenAt = snapshotTakenAt
        self.lastRoundAt = lastRoundAt
    }
}

/// The replica's counters and timings since the process started. The Raft core has counters of its own.
public struct ReplicaCounters: Equatable, Sendable {
    /// The heartbeats that this node has sent to each peer as leader. `heartbeatFailures` counts the intervals without a reply.
    public var heartbeats: NodeMap<UInt64> = NodeMap()
    public var heartbeatFailures: NodeMap<UInt64> = NodeMap()
    /// The latest round trip of a heartbeat.
    public var heartbeatRoundTrip: NodeMap<Duration> = NodeMap()
    /// How long this node's rounds took from their proposal until they were committed and applied.
    public var commitDuration = LatencyHistogram()
    /// How long writes took to become durable.
    public var syncDuration = LatencyHistogram()

    public init() {}

    /// Forgets the heartbeat counters of nodes that are not members.
    mutating func keepHeartbeats(of membership: Membership) {
        heartbeats.keep { peer, _ in membership.member(peer) != nil }
        heartbeatFailures.keep { peer, _ in membership.member(peer) != nil }
        heartbeatRoundTrip.keep { peer, _ in membership.member(peer) != nil }
    }
}

/// A histogram of durations. Its buckets have the upper bounds 0.05 ms × 2ⁿ for n = 0…16, and one more bucket counts all longer durations.
public struct LatencyHistogram: Equatable, Sendable {
    /// The count in each of the 18 buckets, not cumulative. The last bucket has no upper bound.
    public private(set) var counts: [UInt64] = Array(repeating: 0, count: 18)
    public private(set) var sumNanoseconds: UInt64 = 0

    public init() {}

    /// The upper bound of the first bucket, in nanoseconds; each further one doubles it.
    public static let firstBoundNanoseconds: Int64 = 50_000

    public var count: UInt64 { counts.reduce(0, +) }

    /// The upper bound of the bucket that contains the quantile. The overflow bucket yields the largest finite bound, and an empty
    /// histogram yields zero.
    public func upperBound(ofQuantile quantile: Double) -> Duration {
        let total = count
        guard total > 0 else { return .zero }
        var seen: UInt64 = 0
        var bound = LatencyHistogram.firstBoundNanoseconds
        for bucket in counts.dropLast() {
            seen += bucket
            if Double(seen) >= quantile * Double(total) { break }
            bound *= 2
        }
        return .nanoseconds(min(bound, LatencyHistogram.firstBoundNanoseconds << 16))
    }

    public mutating func record(_ duration: Duration) {
        let nanoseconds = max(0, duration.wholeNanoseconds)
        var bound = LatencyHistogram.firstBoundNanoseconds
        var bucket = 0
        while bucket < 17, nanoseconds > bound {
            bound *= 2
            bucket += 1
        }
        counts[bucket] += 1
        sumNanoseconds += UInt64(nanoseconds)
    }
}
