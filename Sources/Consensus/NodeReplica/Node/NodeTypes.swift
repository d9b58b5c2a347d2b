public import ClusterHealth
public import RaftCore
public import WireFormat

/// The settings that a node starts with.
public struct NodeSettings: Equatable, Sendable {
    /// This node as a member of a cluster.
    public var own: Membership.Member
    /// Its first hello.
    public var hello: Hello
    public var start: Start
    /// The endpoints to dial before a membership is known.
    public var firstPeers: [PeerEndpoint]
    /// The identity of the cluster, should this node found one. Drawn at random.
    public var newClusterID: ClusterID
    /// Whether certificates prove the names of all nodes that connect. Without that, only an operator can give a guest a vote.
    public var provesNames: Bool
    /// Connections from nodes that are no members. Members always have room.
    public var maximumGuests = 256
    /// Whether the node holds back its own list while that is stale.
    public var protectsList: Bool = false
    /// Whether the node's URL takes the host of its stored address.
    public var prefersStoredHost: Bool = false

    /// The first step of a node, which depends on its store and its flags.
    public enum Start: Equatable, Sendable {
        /// The store names the members.
        case member
        /// Found a cluster with these initial members, this node included.
        ///
        /// `mayJoin`: when the others have founded it already, ask to be taken in.
        case founding(initialNames: [String], mayJoin: Bool)
        /// Ask to be taken in.
        case joining

        /// The first step of a node whose store names the members.
        ///
        /// A node that joins may hold a configuration that came to nothing. So it goes on asking until it has a vote.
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
    /// All ports of this node are open, so that it may found a cluster. A start that finds a port taken must not leave a cluster behind.
    case portsOpened
    /// The deadline last set has passed.
    case deadline
    /// A write is durable.
    case written(WriteNumber, duration: Duration)
    /// The snapshot that `NodeEffect.encodeSnapshot` asked for.
    case snapshotEncoded(Snapshot)
    /// What `NodeEffect.run` asked for.
    case finished(Job.Outcome)
    /// The machine has slept for so long, and the monotonic clock with it. Handed in before any other event after the sleep.
    case slept(Duration)
    /// The latest measurements of this machine.
    case sample(HealthSample)
    /// The newest report of this node's prober about the watched servers.
    case targetsObserved(TargetReport)
    /// The content of this node's own list of servers to watch. Handed in again whenever the files have changed, or read
    /// differently; see `Roster.supersedes`.
    case ownList(TargetList, formerReadings: [ListDigest] = [])
    /// This node has polled a source of targets. Handed in after every poll, also when nothing has changed.
    case polled(SourcePoll)
    /// A reader asks for a proof of leadership. Answered by `NodeEffect.answerProof` with the same ticket, within the time.
    case proofRequested(ticket: UInt64, within: Duration)
    /// An operator's command. Answered by `NodeEffect.answerCommand` with the same ticket, within the time.
    case command(OperatorRequest.Command, ticket: UInt64, within: Duration)
    /// An operator names a node by its address. Answered by `NodeEffect.answerLookup` with the same ticket.
    ///
    /// `replacing`: the member whose place it takes; nil when it is added.
    case lookup(NodeLookup, replacing: NodeID?, ticket: UInt64)
    /// The process was told to stop: hand over leadership, and say so to the others.
    case stopping
}

/// A step that the node's process must carry out, in the order given.
public enum NodeEffect: Equatable, Sendable {
    // MARK: Disk and time

    /// Make this durable, then answer with `NodeInput.written`. Never more than one is outstanding.
    case write(StorageBatch)
    /// Encode this elsewhere, then answer with `NodeInput.snapshotEncoded`. Never more than one is outstanding.
    case encodeSnapshot(SnapshotRequest)
    /// Run this elsewhere, then answer with `NodeInput.finished`. A few may be outstanding, and may finish in any order.
    case run(Job)
    /// Replace the timer: hand in `.deadline` then.
    case setDeadline(MonotonicInstant)

    // MARK: Network

    /// Greet further connections with this hello.
    case greetWith(Hello)
    /// Hold connections with exactly these endpoints.
    case connect([PeerEndpoint])
    /// Try the connection to a peer at once.
    case probe(NodeID)
    /// Accept a connection that was greeted.
    ///
    /// `isTrusted`: whether to take frames of full size.
    case accept(ConnectionID, isTrusted: Bool)
    /// Take frames of full size from now on.
    case trust(ConnectionID)
    /// End a connection, say why, and count it as rejected.
    case refuse(ConnectionID, Refusal)
    /// End a connection that a newer one replaces.
    case close(ConnectionID, saying: Rejection?)
    /// Hand to the connection that was dialled to a node; may be lost.
    case send(Frame, to: NodeID)

    // MARK: Watched servers

    /// Probe exactly the targets of this roster, and hand in each report as `NodeInput.targetsObserved`.
    case watch(WatchOrder)
    /// Pages wait for newer probes of exactly these targets. Ascending by target.
    case requestProbes(ProbeWishes)

    // MARK: Answers

    /// The answer to a proof request. Its snapshot was taken after the proof, at or above its read index.
    case answerProof(ticket: UInt64, ProofOutcome)
    case answerCommand(ticket: UInt64, OperatorOutcome)
    case answerLookup(ticket: UInt64, NodeLookup.Finding)
    /// The others know that this node stops on purpose; nothing more needs to be waited for.
    case stopAnnounced

    // MARK: News

    /// The newest state, for readers that need no proof.
    case publish(ReplicaSnapshot)
    case log(RaftFact)
    /// A member has changed its state. Not told again when old entries are applied again after a start.
    case transition(ClusterHealthView.Transition)
    /// No view existed for a while. Not told again either.
    case unwatched(Unwatched)
    /// Something has happened to watched servers. Not told again either.
    case rosterEvent(RosterEvent)
    /// A line for the log.
    case tell(Urgency, String)
    /// The nodes' views differ, and no majority shows which one is right.
    case divergenceSuspected(String)
    /// The leader lacks entries that are committed here, because stores went back unnoticed. Save the store before its next write.
    case keepReplacedHistory

    /// The node cannot go on. Nothing behind this effect may be carried out.
    case end(NodeFailure)

    /// The level of a line in the log.
    public enum Urgency: Equatable, Sendable {
        case debug, notice, warning, error
    }
}

/// The targets that this node probes, as one of several places.
public struct WatchOrder: Equatable, Sendable {
    /// Without targets when this node has no vote.
    public let roster: Roster
    /// The position of this node among the voters.
    public let turn: Int
    public let places: Int
    /// The targets in maintenance, ascending.
    public internal(set) var maintained: [TargetID] = []
    /// Nil unless targets have named probers.
    var members: Membership?

    /// Which of the roster's targets this node probes, and with whom.
    ///
    /// - Complexity: O(targets × log targets)
    public var share: ProberShare { members.map { ProberShare(of: $0.voters[turn], in: roster, members: $0) } ?? ProberShare() }

    /// Whether both have the same targets with the same timing, settings and maintenance. Numbers are never used again, so the last one
    /// and their count tell which.
    func isSame(as other: WatchOrder) -> Bool {
        guard (roster.lastID, roster.rows.count, turn, places) == (other.roster.lastID, other.roster.rows.count, other.turn, other.places)
        else { return false }
        guard maintained == other.maintained, members?.voters == other.members?.voters,
            roster.hasWaitingChecks == other.roster.hasWaitingChecks
        else { return false }
        return roster.targets == other.roster.targets
            || roster.targets.elementsEqual(other.roster.targets) {
                $0.intervalMilliseconds == $1.intervalMilliseconds && $0.timeoutMilliseconds == $1.timeoutMilliseconds
                    && $0.labels.lazy.filter(\.isSetting).elementsEqual($1.labels.lazy.filter(\.isSetting))
            }
    }
}
