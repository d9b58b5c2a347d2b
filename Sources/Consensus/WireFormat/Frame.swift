public import ClusterHealth
public import RaftCore

/// One message on a connection between two nodes.
public enum Frame: Equatable, Sendable {
    /// The first frame of each side.
    case hello(Hello)
    /// The last frame that a side sends when it refuses the connection.
    case rejection(Rejection)
    /// Checks that the peer is alive. Unlike a heartbeat, it says nothing about leadership.
    case ping(Ping)
    case pong(Pong)
    /// A Raft message, with the health data that the sender has attached.
    case raft(Message, HealthAttachment?)
    /// A new node asks to be added to the cluster. It may send the request to any member.
    case joinRequest(JoinRequest)
    case joinReply(JoinReply)
    /// An operator's command, on its way to the leader.
    case operatorRequest(OperatorRequest)
    case operatorReply(OperatorReply)
    /// Asks a member for its latest probe of a target.
    case measurementRequest(sequence: UInt64, TargetID)
    case measurementReply(sequence: UInt64, TargetMeasurement)
    /// A frame with this many filler bytes, which is sent only to measure the link's speed.
    case padding(Int)
    /// A request for a member's recorded events, or the reply.
    case timeline(TimelineFrame)
    /// Tells the receiver which members have moved. It lists each member that is connected to the sender and announces an address other
    /// than the one in the cluster's configuration.
    case moves([Move])
}

/// A member that has moved, with the new address that it announces.
public struct Move: Equatable, Sendable {
    public var member: NodeID
    public var address: String

    public init(member: NodeID, address: String) {
        self.member = member
        self.address = address
    }
}

/// The handshake that identifies a node. It is the first frame that each side of a connection sends.
public struct Hello: Equatable, Sendable {
    /// The newest version of the protocol the sender speaks, from 1.
    public var protocolVersion: UInt32
    public var clusterName: String
    /// The ID of the sender's cluster. Nil before the sender has its first configuration. The exception is a sole initial member that may
    /// not join another cluster: such a node announces its new cluster's ID from the start.
    public var clusterID: ClusterID?
    public var memberName: String
    /// The sender's node ID, which was chosen when its store was created.
    public var incarnation: NodeID
    /// The ID of the sender's current process.
    public var boot: BootID
    /// The program's version, for people.
    public var programVersion: String
    /// The `host:port` at which the sender can be dialled. Empty if the sender is a `MemberKind.agent` that does not listen.
    public var listenAddress: String
    /// Whether `listenAddress` is only a guess, which the sender has derived from its listening socket or from its host name.
    public var isAddressGuessed: Bool = false
    /// The URL of the sender's web port. It may be empty.
    public var webURL: String
    /// The path of the sender's metrics below `webURL`.
    public var telemetryPath = ""
    public var kind: MemberKind
    /// Whether the sender has a cluster ID, or is the only initial member of a cluster that is not bootstrapped yet.
    public var bootstrapped: Bool
    /// Whether the sender asks to join and, as far as it knows, has never been a committed member. It may still have a log, from an earlier
    /// attempt to add it that was overwritten before the commit.
    public var asksToJoin: Bool
    /// How much each member's store must at least contain, as far as the sender knows.
    public var floors = NodeMap<StoreFloor>()
    /// The voters of the sender's current configuration. Empty without a configuration.
    public var voters: [NodeID] = []
    public var featureLevel = FeatureLevel.own
    /// Whether the sender's store was rolled back, and the sender follows no leader yet. Its process then runs, but cannot take part in the
    /// cluster.
    public var waitsToHeal: Bool = false

    /// The protocol versions that this program speaks. Older members skip unknown fields and frames, so a new version is needed only for a
    /// change that they would misunderstand.
    public static let protocolVersions: ClosedRange<UInt32> = 1...1

    /// The names and the program version must be at most `WireLimits.nameBytes` long.
    public init(
        protocolVersion: UInt32, clusterName: String, clusterID: ClusterID?, memberName: String, incarnation: NodeID, boot: BootID,
        programVersion: String, listenAddress: String, webURL: String, kind: MemberKind, bootstrapped: Bool,
        asksToJoin: Bool = false
    ) {
        self.protocolVersion = protocolVersion
        self.clusterName = clusterName
        self.clusterID = clusterID
        self.memberName = memberName
        self.incarnation = incarnation
        self.boot = boot
        self.programVersion = programVersion
        self.listenAddress = listenAddress
        self.webURL = webURL
        self.kind = kind
        self.bootstrapped = bootstrapped
        self.asksToJoin = asksToJoin
    }
}

/// The kind of sender that a hello announces. A node has a copy of the Raft log, and an agent does not.
public enum MemberKind: UInt8, Equatable, Sendable, CaseIterable {
    case node = 1
    case agent = 2
}

/// Why one side refuses a connection.
public struct Rejection: Equatable, Sendable {
    public var reason: Reason
    /// One line for the other side's log, at most `WireLimits.textBytes` long.
    public var text: String

    /// The raw values are sent on the wire. If a later version sends a reason that is not listed here, the frame fails to decode. The
    /// connection is then closed, as it would be for a known reason.
    public enum Reason: UInt8, Equatable, Sendable, CaseIterable {
        case protocolVersion = 1
        case otherCluster = 2
        case unknownMember = 3
        /// The rejected node's name belongs to a member with another node ID, that is, with another store.
        case nameTaken = 4
        case certificateMismatch = 5
        case malformed = 6
        case tooManyConnections = 7
        case stopping = 8
        /// The rejected node was removed from the cluster.
        case removed = 9
    }

    public init(reason: Reason, text: String) {
        self.reason = reason
        self.text = text
    }
}

/// A liveness check, to which the peer responds with a `Pong`.
public struct Ping: Equatable, Sendable {
    public var sequence: UInt64
    /// The sender's monotonic time when it sent the ping.
    public var sentNanoseconds: Int64
    /// The current value of `Hello.waitsToHeal`. The hello alone is not enough, because the wait can end while the connection stays open.
    /// Every ping repeats the value, because any single frame may be dropped.
    public var waitsToHeal: Bool

    public init(sequence: UInt64, sentNanoseconds: Int64, waitsToHeal: Bool = false) {
        self.sequence = sequence
        self.sentNanoseconds = sentNanoseconds
        self.waitsToHeal = waitsToHeal
    }
}

/// The response to a `Ping`. It echoes the ping's sequence number and time.
public struct Pong: Equatable, Sendable {
    public var sequence: UInt64
    public var echoedNanoseconds: Int64

    public init(sequence: UInt64, echoedNanoseconds: Int64) {
        self.sequence = sequence
        self.echoedNanoseconds = echoedNanoseconds
    }

    public init(to ping: Ping) { self.init(sequence: ping.sequence, echoedNanoseconds: ping.sentNanoseconds) }
}
