/// The response to `GET /api/v1/status`: how this node sees itself and the cluster. The node responds even if it does not lead, or if its
/// leadership check fails.
///
/// All API documents follow three conventions. Unknown values are left out. IDs are hexadecimal strings. The value of a key `member` is the
/// member's name, not its ID.
public struct StatusDocument: Codable, Equatable, Sendable {
    /// The cluster's state in one sentence. It is derived from the other fields, so it is filled in last.
    public var headline: HeadlineDocument?
    /// This node.
    public var node: MemberDocument
    public var cluster: ClusterDocument
    /// The program's version.
    public var version: String
    /// When the process started.
    public var startedAt: Timestamp?
    /// The node's Raft role: `follower`, `precandidate`, `candidate`, `leader` or `learner`.
    public var role: String
    public var term: UInt64
    /// The leader, which may be this node. Absent while this node knows of no leader.
    public var leader: LeaderDocument?
    /// Why the leader last changed. Absent without a leader.
    public var election: ElectionDocument?
    public var commitIndex: UInt64
    public var appliedIndex: UInt64
    public var lastLogIndex: UInt64
    /// How many more voters may fail without the loss of the quorum. Present only on the leader.
    public var failureTolerance: Int?
    /// The failure tolerance in detail. Unlike `failureTolerance`, it is present on followers too. Absent without a leader, or if the
    /// leader has not sent it yet.
    public var tolerance: ToleranceDocument?
    /// When the leader proposed the latest round that this node has applied, by the leader's clock.
    public var roundAt: Timestamp?
    /// Whether the node has caught up since it started, as `/-/ready` reports.
    public var isReady: Bool
    /// Whether the node would serve the view. True if it has passed a leadership check for this request, the same check as for a scrape.
    public var isServing: Bool
    /// This node's connections to the other nodes, sorted by name.
    public var peers: [PeerDocument]
    /// All members in the configuration that this node has applied, sorted by name.
    public var members: [MemberDocument]
    /// The nodes that this one waits for before there can be a leader; absent when it waits for none.
    public var waitingFor: [WaitingDocument]?
    /// The voters whose stores were rolled back, and that wait to heal. Present only while this node follows no leader. If this node is
    /// itself waiting to heal, the other voters may have a leader meanwhile.
    public var healing: HealingDocument?
    /// A summary of the targets. Absent if the cluster has never had any.
    public var targets: TargetsSummaryDocument?
    /// The Prometheus servers from which targets are imported; absent without any.
    public var targetSources: [TargetSourceDocument]?
    /// The errors for which this node refuses its own target list, each with its file and line. Absent if the list is accepted.
    public var targetListErrors: [String]?
    /// This node's own target list, while `--watch.protect` keeps it from becoming active. Absent otherwise.
    public var targetListHeld: HeldListDocument?
    /// How the machines differ, and which certificates expire soon. Absent if there is nothing to report.
    public var setup: SetupDocument?
    /// The errors for which this node refuses its module file, each with its file and line. Absent if the file is accepted.
    public var moduleFileErrors: [String]?
    /// The voters whose probe modules differ from this node's; absent when there is none.
    public var modulesDifferFrom: [String]?
    /// Why this node's `--maintenance.file` is refused, and the voters that are up and whose maintenance windows differ from this node's.
    public var maintenanceFileErrors: [String]?
    public var maintenanceDiffersFrom: [String]?
    /// The planned maintenance, sorted by start. Absent if nothing is planned.
    public var plannedMaintenance: [PlannedMaintenanceDocument]?
    /// The state of alert delivery. Absent without `--alert.alertmanager`.
    public var alerting: AlertingDocument?
    /// The silences, sorted by their end. Absent if nothing is silenced.
    public var silences: [SilenceDocument]?
    /// The problems of the monitoring itself, from all nodes. Absent if there are none.
    public var findings: [FindingDocument]?

    enum CodingKeys: String, CodingKey {
        case headline, node, cluster, version, role, term, leader, peers, members, targets, alerting, silences
        case tolerance, election, healing
        case startedAt = "started_at"
        case commitIndex = "commit_index"
        case appliedIndex = "applied_index"
        case lastLogIndex = "last_log_index"
        case failureTolerance = "failure_tolerance"
        case roundAt = "round_at"
        case isReady = "ready"
        case isServing = "serving"
        case targetSources = "target_sources"
        case waitingFor = "waiting_for"
        case targetListErrors = "target_list_errors"
        case targetListHeld = "target_list_held"
        case setup, findings
        case moduleFileErrors = "module_file_errors"
        case modulesDifferFrom = "modules_differ_from"
        case maintenanceFileErrors = "maintenance_file_errors"
        case maintenanceDiffersFrom = "maintenance_differs_from"
        case plannedMaintenance = "planned_maintenance"
    }

    public init(
        node: MemberDocument, cluster: ClusterDocument, version: String, startedAt: Timestamp? = nil, role: String, term: UInt64,
        leader: LeaderDocument? = nil, commitIndex: UInt64, appliedIndex: UInt64, lastLogIndex: UInt64, failureTolerance: Int? = nil,
        roundAt: Timestamp? = nil, isReady: Bool, isServing: Bool, peers: [PeerDocument], members: [MemberDocument],
        waitingFor: [WaitingDocument]? = nil, targets: TargetsSummaryDocument? = nil
    ) {
        self.node = node
        self.cluster = cluster
        self.version = version
        self.startedAt = startedAt
        self.role = role
        self.term = term
        self.leader = leader
        self.commitIndex = commitIndex
        self.appliedIndex = appliedIndex
        self.lastLogIndex = lastLogIndex
        self.failureTolerance = failureTolerance
        self.roundAt = roundAt
        self.isReady = isReady
        self.isServing = isServing
        self.peers = peers
        self.members = members
        self.waitingFor = waitingFor
        self.targets = targets
    }
}

/// The name and ID of a cluster.
public struct ClusterDocument: Codable, Equatable, Sendable {
    public var name: String
    /// The cluster's ID, as 32 hexadecimal digits. Absent until the cluster's first entry has arrived.
    public var id: String?

    enum CodingKeys: String, CodingKey { case name, id }

    public init(name: String, id: String? = nil) {
        self.name = name
        self.id = id
    }
}

/// One member of the cluster.
public struct MemberDocument: Codable, Equatable, Sendable {
    public var member: String
    /// The member's ID, as up to 16 hexadecimal digits.
    public var id: String
    /// `voter` or `learner`. A node fills this in even while it does not find itself in a Raft configuration.
    public var role: String?
    /// The `host:port` at which other members dial this member.
    public var address: String
    /// The URL of the member's web port, such as `http://a.example:10310`.
    public var webURL: String
    /// The member's current maintenance, if any.
    public var maintenance: MaintenanceDocument?
    /// Whether the alert about the member's outage is due, and if not, why. Present only during an outage.
    public var page: PageDocument?

    enum CodingKeys: String, CodingKey {
        case member, id, role, address, maintenance, page
        case webURL = "web_url"
    }

    public init(
        member: String, id: String, role: String? = nil, address: String, webURL: String, maintenance: MaintenanceDocument? = nil
    ) {
        self.member = member
        self.id = id
        self.role = role
        self.address = address
        self.webURL = webURL
        self.maintenance = maintenance
    }
}

/// The cluster's leader.
public struct LeaderDocument: Codable, Equatable, Sendable {
    /// The leader's name. Absent while this node does not know it.
    public var member: String?
    public var id: String
    /// The URL of the leader's web port. Absent while this node does not know it.
    public var webURL: String?

    enum CodingKeys: String, CodingKey {
        case member, id
        case webURL = "web_url"
    }

    public init(member: String?, id: String, webURL: String?) {
        self.member = member
        self.id = id
        self.webURL = webURL
    }
}

/// This node's connection to another node.
public struct PeerDocument: Codable, Equatable, Sendable {
    public var member: String
    public var id: String
    public var isLinkUp: Bool
    /// Whether this node hears from the peer. This differs from `isLinkUp`, because the link to a frozen peer stays up.
    public var responds: Bool?
    /// The version of the peer's program, while this node is connected to it.
    public var version: String?
    /// The latest round-trip time.
    public var roundTripSeconds: Double?
    /// True if a node with a different store responds in the peer's place, as with a wrong path or a new disk. Absent otherwise.
    public var hasLostStore: Bool?
    /// True if the peer responds, but says that its store was rolled back and that it cannot take part yet. Absent otherwise.
    public var waitsToHeal: Bool?
    /// The error from dialling the peer. Present only if this node hears from the peer but cannot dial it.
    public var dialError: String?
    /// True if this node has dialled the peer, but the peer has not dialled back. Absent otherwise.
    public var lacksInbound: Bool?

    enum CodingKeys: String, CodingKey {
        case member, id, version, responds
        case hasLostStore = "lost_store"
        case waitsToHeal = "waits_to_heal"
        case dialError = "dial_error"
        case lacksInbound = "no_inbound"
        case isLinkUp = "link_up"
        case roundTripSeconds = "rtt_seconds"
    }

    public init(
        member: String, id: String, isLinkUp: Bool, responds: Bool? = nil, version: String? = nil, roundTripSeconds: Double? = nil,
        hasLostStore: Bool? = nil
    ) {
        self.member = member
        self.id = id
        self.isLinkUp = isLinkUp
        self.responds = responds
        self.version = version
        self.roundTripSeconds = roundTripSeconds
        self.hasLostStore = hasLostStore
    }
}
