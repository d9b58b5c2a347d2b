/// What `GET /api/v1/status` answers: this node as it sees itself and the cluster, proved to nobody.
///
/// In all documents: what is not known is left out; identities are hexadecimal strings; a name `member` is the operator's name.
public struct StatusDocument: Codable, Equatable, Sendable {
    /// The cluster's state in one sentence. Filled in last, from all the rest.
    public var headline: HeadlineDocument?
    /// This node.
    public var node: MemberDocument
    public var cluster: ClusterDocument
    /// The program's version.
    public var version: String
    /// When the process started.
    public var startedAt: Timestamp?
    /// `follower`, `precandidate`, `candidate`, `leader` or `learner`.
    public var role: String
    public var term: UInt64
    /// Whom this node follows, or itself; absent while it knows of no leader.
    public var leader: LeaderDocument?
    /// Absent without a leader, and under one before 0.5.0.
    public var election: ElectionDocument?
    public var commitIndex: UInt64
    public var appliedIndex: UInt64
    public var lastLogIndex: UInt64
    /// Voters that may still be lost before the quorum is; on the leader only.
    public var failureTolerance: Int?
    /// On every node; absent without a leader, and under one of an earlier version.
    public var tolerance: ToleranceDocument?
    /// When the last health round applied here was proposed, by its leader's clock.
    public var roundAt: Timestamp?
    /// Whether the node has caught up since it started; what `/-/ready` says.
    public var isReady: Bool
    /// Whether the node would serve the view: it leads, and its last round is fresh. Without the proof that a scrape asks for.
    public var isServing: Bool
    /// The other nodes as this one reaches them, by name.
    public var peers: [PeerDocument]
    /// All members as applied here, by name.
    public var members: [MemberDocument]
    /// The nodes that this one waits for before there can be a leader; absent when it waits for none.
    public var waitingFor: [WaitingDocument]?
    /// Present while there is no leader, and a store that went back waits to heal.
    public var healing: HealingDocument?
    /// The watched servers; absent while none was ever watched.
    public var targets: TargetsSummaryDocument?
    /// The Prometheus servers from which targets are imported; absent without any.
    public var targetSources: [TargetSourceDocument]?
    /// Why this node's own target list is refused, each error with its file and line; absent when it is not.
    public var targetListErrors: [String]?
    /// Present while `--watch.protect` holds this node's own target list.
    public var targetListHeld: HeldListDocument?
    /// How the machines differ, and what expires; absent when there is nothing to say.
    public var setup: SetupDocument?
    /// Why this node's module file is refused, each error with its file and line; absent when it is not.
    public var moduleFileErrors: [String]?
    /// The voters whose probe modules differ from this node's; absent when there is none.
    public var modulesDifferFrom: [String]?
    /// The same two for `--maintenance.file`.
    public var maintenanceFileErrors: [String]?
    public var maintenanceDiffersFrom: [String]?
    /// Ascending by start; absent when nothing is planned.
    public var plannedMaintenance: [PlannedMaintenanceDocument]?
    /// Absent without `--alert.alertmanager`.
    public var alerting: AlertingDocument?
    /// Ascending by their end; absent when nothing is silenced.
    public var silences: [SilenceDocument]?
    /// The problems of the monitoring itself, of all nodes; absent when there is none.
    public var findings: [FindingDocument]?

    /// The keys as written.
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

/// Which cluster.
public struct ClusterDocument: Codable, Equatable, Sendable {
    public var name: String
    /// 32 hexadecimal digits; absent before the cluster's first entry arrived.
    public var id: String?

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case name, id }

    public init(name: String, id: String? = nil) {
        self.name = name
        self.id = id
    }
}

/// One member of the cluster.
public struct MemberDocument: Codable, Equatable, Sendable {
    public var member: String
    /// Up to 16 hexadecimal digits.
    public var id: String
    /// `voter` or `learner`; of a node outside every configuration known to it, absent.
    public var role: String?
    /// Where other members dial it, `host:port`.
    public var address: String
    /// Where its web endpoint is reached, such as `http://a.example:10310`.
    public var webURL: String
    /// Present while an operator has put it aside.
    public var maintenance: MaintenanceDocument?
    /// Present during an outage.
    public var page: PageDocument?

    /// The keys as written.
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

/// Who leads.
public struct LeaderDocument: Codable, Equatable, Sendable {
    /// Absent while the leader's name is not known here.
    public var member: String?
    public var id: String
    /// Where its web endpoint is reached; absent while not known here.
    public var webURL: String?

    /// The keys as written.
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

/// Another node as this one reaches it.
public struct PeerDocument: Codable, Equatable, Sendable {
    public var member: String
    public var id: String
    public var isLinkUp: Bool
    /// Whether this node hears it. The link of a frozen peer stays up. Absent before 1.2.0.
    public var responds: Bool?
    /// The version of its program, while this node is connected to it.
    public var version: String?
    /// The latest round trip.
    public var roundTripSeconds: Double?
    /// A node with another store answers in its place: its disk was emptied or replaced. Missing otherwise.
    public var hasLostStore: Bool?
    /// It responds, and says that its store went back and it cannot take part yet. Missing otherwise.
    public var waitsToHeal: Bool?
    /// Why this node cannot dial it, although it hears from it. Missing otherwise.
    public var dialError: String?
    /// This node has dialled it, and it has not dialled back. Missing otherwise.
    public var lacksInbound: Bool?

    /// The keys as written.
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
