public import ClusterHealth
public import RaftCore
public import WireFormat

/// The settings that a node starts with.
public struct NodeSettings: Equatable, Sendable {
    /// This node as a member of a cluster.
    public var own: Membership.Member
    /// The first hello that this node sends.
    public var hello: Hello
    public var start: Start
    /// The endpoints to dial before a membership is known.
    public var firstPeers: [PeerEndpoint]
    /// The random ID that the cluster gets if this node bootstraps it.
    public var newClusterID: ClusterID
    /// Whether certificates prove the names of all nodes that connect. If not, a node that joins gets a vote only from an operator.
    public var provesNames: Bool
    /// The limit on inbound connections from non-members. Members are not limited.
    public var maximumGuests = 256
    /// Whether the node's web URL prefers the host of its stored cluster address to the machine's host name (see `OwnURL`).
    public var prefersStoredHost: Bool = false

    /// How a node starts, which depends on its store and its flags.
    public enum Start: Equatable, Sendable {
        /// The store has a configuration, so the node resumes as a member.
        case member
        /// Bootstrap a cluster with these initial members, which include this node.
        ///
        /// With `mayJoin`, the node asks to join if the others have already bootstrapped the cluster.
        case bootstrapping(initialNames: [String], mayJoin: Bool)
        /// Ask to join a running cluster.
        case joining

        /// Chooses how a node starts if its store already has a configuration.
        ///
        /// A joining node may have stored a configuration that was never committed. So it keeps asking until it is a voter.
        ///
        /// - Parameters:
        ///   - membership: the last configuration in the store, committed or not.
        ///   - mayJoin: whether the flags name members to ask.
        public static func returning(_ id: NodeID, to membership: Membership?, mayJoin: Bool) -> Start {
            mayJoin && membership?.member(id)?.role != .voter ? .joining : .member
        }
    }

    public init(
        own: Membership.Member, hello: Hello, start: Start, firstPeers: [PeerEndpoint], newClusterID: ClusterID, provesNames: Bool
    ) {
        self.own = own
        self.hello = hello
        self.start = start
        self.firstPeers = firstPeers
        self.newClusterID = newClusterID
        self.provesNames = provesNames
    }
}

/// An event that a node takes, one at a time.
public enum NodeInput: Sendable {
    case network(NetworkEvent)
    /// All ports of this node are open, so it may bootstrap a cluster. The bootstrap waits for this event, so that a start that fails on a
    /// busy port creates no cluster.
    case portsOpened
    /// The deadline last set has passed.
    case deadline
    /// A write is durable.
    case written(WriteNumber, duration: Duration)
    /// The snapshot that `NodeEffect.encodeSnapshot` asked for.
    case snapshotEncoded(Snapshot)
    /// The outcome of a job that `NodeEffect.run` started.
    case finished(Job.Outcome)
    /// The machine was suspended for this long, and the monotonic clock stood still meanwhile. This event must be the first one after the
    /// suspend.
    case slept(Duration)
    /// The latest measurements of this machine.
    case sample(HealthSample)
    /// The newest report of this node's prober about the targets.
    case targetsObserved(TargetReport)
    /// The target list in this node's own files, without `--watch.protect`. It is passed in again whenever the files have changed, or are
    /// interpreted differently (see `TargetSet.supersedes`).
    case ownList(TargetList, formerReadings: [ListDigest] = [])
    /// With `--watch.protect`, the latest edit that `FileMemory` has worked out, with its list. Nil withdraws the former one.
    case ownEdit(ListEdit?)
    /// This node has polled a source of targets. Handed in after every poll, also when nothing has changed.
    case polled(SourcePoll)
    /// A reader requests a leadership check. `NodeEffect.respondToLeadershipCheck` responds with the same ticket, within the given time.
    case leadershipCheckRequested(ticket: UInt64, within: Duration)
    /// An operator's command. `NodeEffect.respondToCommand` responds with the same ticket, within the given time. If the leader is lost
    /// just before that time is up, the response can be up to `Commands.doubtfulBudget` late.
    case command(OperatorRequest.Command, ticket: UInt64, within: Duration)
    /// An operator names a node by its address. `NodeEffect.respondToLookup` responds with the same ticket.
    ///
    /// `replacing` is the member that the node is to replace, or nil if the node is to be added.
    case lookup(NodeLookup, replacing: NodeID?, ticket: UInt64)
    /// The process was told to stop: hand over leadership, and say so to the others.
    case stopping
}

/// A step that the node's process must carry out, in the order given.
public enum NodeEffect: Equatable, Sendable {
    // MARK: Disk and time

    /// Make the batch durable, then respond with `NodeInput.written`. At most one batch is outstanding.
    case write(StorageBatch)
    /// Encode the snapshot on another thread, then respond with `NodeInput.snapshotEncoded`. At most one is outstanding.
    case encodeSnapshot(SnapshotRequest)
    /// Run the job on another thread, then respond with `NodeInput.finished`. Several jobs may be outstanding, and may finish in any order.
    case run(Job)
    /// Reset the timer, so that it delivers `NodeInput.deadline` at this time.
    case setDeadline(MonotonicInstant)

    // MARK: Network

    /// Send this hello on all new connections.
    case greetWith(Hello)
    /// Hold connections with exactly these endpoints.
    case connect([PeerEndpoint])
    /// Check at once whether this peer can be reached.
    case probe(NodeID)
    /// Accept a connection whose hello has arrived. With `isTrusted`, the peer may send frames of full size.
    case accept(ConnectionID, isTrusted: Bool)
    /// Accept frames of full size on this connection from now on.
    case trust(ConnectionID)
    /// End a connection, say why, and count it as rejected.
    case refuse(ConnectionID, Refusal)
    /// Close a connection without counting it as rejected, for example because a newer one replaces it. If a `Rejection` is given, send it
    /// to the peer first.
    case close(ConnectionID, saying: Rejection?)
    /// Send the frame on the outbound connection to a node. The frame may be lost.
    case send(Frame, to: NodeID)

    // MARK: Targets

    /// Probe exactly this node's `share` of the targets in this `WatchOrder`, and hand in each report as `NodeInput.targetsObserved`.
    case watch(WatchOrder)
    /// Request extra probes of exactly these targets. A target is included if a page is waiting for its next result, or if its own page is
    /// about to become due.
    case requestProbes(ExtraProbes)

    // MARK: Responses

    /// The response to `leadershipCheckRequested`. If the leadership check passed, the outcome has a state of the replica from after the
    /// check, applied at least up to the read index.
    case respondToLeadershipCheck(ticket: UInt64, LeadershipCheckOutcome)
    case respondToCommand(ticket: UInt64, OperatorOutcome)
    case respondToLookup(ticket: UInt64, NodeLookup.Outcome)
    /// The shutdown need not wait any longer. Either this node has announced its deliberate stop, or it has nobody to tell, or it leads and
    /// cannot hand over (see `cannotHandOver`).
    case stopAnnounced

    // MARK: Notifications

    /// Publish the newest state for readers that need no leadership check.
    case publish(ReplicaSnapshot)
    case log(RaftFact)
    /// A member's state has changed. Entries that are replayed after a start do not cause this effect.
    case transition(ClusterHealthView.Transition)
    /// The cluster had no view for a while. Entries that are replayed after a start do not cause this effect.
    case unwatched(Unwatched)
    /// An event concerning targets. Entries that are replayed after a start do not cause this effect.
    case targetSetEvent(TargetSetEvent)
    /// A line for the log.
    case tell(Urgency, String)
    /// The nodes' views differ, and no majority shows which one is right.
    case divergenceSuspected(String)
    /// The leader lacks entries that are committed here, because stores were rolled back unnoticed. Save a copy of the store before its
    /// next write.
    case keepReplacedHistory

    /// The node must exit. No later effect may be carried out.
    case end(NodeFailure)

    /// The level of a line in the log.
    public enum Urgency: Equatable, Sendable {
        case debug, notice, warning, error
    }
}

/// The targets that this node is to probe, as one of several probers.
public struct WatchOrder: Equatable, Sendable {
    /// The target set. It is empty if this node is not a voter.
    public let targetSet: TargetSet
    /// The position of this node among the voters.
    public let turn: Int
    public let proberCount: Int
    /// The targets in maintenance, ascending.
    public internal(set) var maintained: [TargetID] = []
    /// The configuration, which is needed only if some targets name their probers. Otherwise nil.
    var members: Membership?

    /// Which of the targets this node probes, and which other probers share them.
    ///
    /// - Complexity: O(targets × log targets)
    public var share: ProberShare { members.map { ProberShare(of: $0.voters[turn], in: targetSet, members: $0) } ?? ProberShare() }

    /// Whether both orders have the same targets with the same timing, labels and maintenance. Target IDs are never reused, so the last
    /// ID and the number of targets identify the set.
    func isSame(as other: WatchOrder) -> Bool {
        guard targetSet.lastID == other.targetSet.lastID, targetSet.rows.count == other.targetSet.rows.count else { return false }
        guard turn == other.turn, proberCount == other.proberCount else { return false }
        guard maintained == other.maintained, members?.voters == other.members?.voters,
            targetSet.hasWaitingChecks == other.targetSet.hasWaitingChecks,
            !targetSet.hasWaitingChecks || targetSet.requiredLevel == other.targetSet.requiredLevel
        else { return false }
        return targetSet.targets == other.targetSet.targets
            || targetSet.targets.elementsEqual(other.targetSet.targets) {
                $0.intervalMilliseconds == $1.intervalMilliseconds && $0.timeoutMilliseconds == $1.timeoutMilliseconds
                    && $0.labels == $1.labels
            }
    }
}
