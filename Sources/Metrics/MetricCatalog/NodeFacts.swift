public import ClusterHealth
public import Exposition
public import Findings
public import RaftCore

/// A node's own state, from which the metrics of every node are read. Nil and empty values are left out of the scrape.
public struct NodeFacts: Sendable {
    /// The program's version, followed by `+` and its commit if that is known.
    public var version: String
    public var swiftVersion: String
    public var process: ProcessFacts
    /// This node's own name.
    public var member: String
    /// Whether the node has caught up with the cluster and is not stopping.
    public var isReady: Bool
    /// The external URL of this node's web pages.
    public var webURL: String?
    public var clusterName: String
    public var status: RaftStatus
    public var appliedIndex: LogIndex
    /// The last applied membership, or nil if none has been applied. The cluster's ID and the members' names come from it.
    public var membership: Membership?
    /// The wall time of the last round applied; nil before the first.
    ///
    /// This is deliberately not cluster time, which stays behind after an outage of all nodes and would make the view look stale forever.
    public var roundTime: WallTime?
    /// Whether this scrape also includes the view's metrics.
    public var servesView: Bool
    /// When this node's replica last stopped because it differed from the cluster; nil when it never did.
    public var divergedTime: WallTime?
    /// The failed leadership checks by reason. Every known reason is listed, even with a count of 0.
    public var leadershipCheckFailures: [LabelledCount]
    public var leadershipCheckDuration: Histogram?
    public var commitDuration: Histogram?
    public var syncDuration: Histogram?
    public var storage: StorageFacts
    /// The link to each peer. A peer outside the membership is not exported.
    public var links: NodeMap<LinkFacts>
    /// The rejected connections by reason. Every known reason is listed, even with a count of 0.
    public var rejectedConnections: [LabelledCount]
    public var probes: [ProbeFacts]
    /// The factor by which this observer extends its timeouts: 1000 while it meets its own deadlines, and at most 2000. Nil if it observes
    /// no member.
    public var observerTimeoutFactorThousandths: UInt32?
    public var httpRequests: [HTTPRequestCount]
    /// Log lines that were lost since the process started.
    public var droppedLogLines: UInt64?
    public var configReload: ConfigReload?
    /// When the certificate shown to other members expires; nil without TLS.
    public var certificateExpiry: WallTime?
    /// When the certificate of the web port expires; nil without TLS there.
    public var webCertificateExpiry: WallTime?
    /// When the node begins to warn that its cluster certificate expires. The next property is for the web certificate.
    public var certificateWarningTime: WallTime?
    public var webCertificateWarningTime: WallTime?
    /// Whether this node's own list of targets differs from the active list; nil for a node without a list of its own.
    public var targetListDiffers: Bool?
    /// Whether `--watch.protect` holds back this node's target list; nil without that option.
    public var targetListHeld: Bool?
    public var targetSources: [SourceFacts] = []
    /// Whether this node's own list of targets is refused because of an error; nil for a node without a list of its own.
    public var targetListRefused: Bool?
    public var proberHealth = ProberHealthFacts()
    public var alerting: AlertingFacts?
    /// Whether `--alert.warnings` is in effect; nil without an Alertmanager.
    public var postsWarnings: Bool?
    /// The findings of the whole cluster that are shown. `dueFindings` has the ones whose alert is due.
    public var findings: [Finding] = []
    public var dueFindings: [Finding] = []
    /// This node's probes of targets; nil while it probes none.
    public var targetProbes: TargetProbeFacts?
    /// The latency of this node's latest probe of each target. No target occurs twice.
    public var targetLatencies: [TargetLatency] = []
    /// Empty without `--watch.detail-metrics`. No target occurs twice.
    public var targetDetails: [TargetDetail] = []
    /// Only for targets with the label `quorum_histogram`. No target occurs twice.
    public var targetHistograms: [TargetHistogram] = []

    /// Creates facts with only the node's identity and Raft state. All other values start as unknown or empty.
    public init(
        version: String, swiftVersion: String, member: String, isReady: Bool, clusterName: String, status: RaftStatus,
        appliedIndex: LogIndex, membership: Membership?, roundTime: WallTime?, servesView: Bool
    ) {
        self.version = version
        self.swiftVersion = swiftVersion
        process = ProcessFacts()
        self.member = member
        self.isReady = isReady
        self.clusterName = clusterName
        self.status = status
        self.appliedIndex = appliedIndex
        self.membership = membership
        self.roundTime = roundTime
        self.servesView = servesView
        leadershipCheckFailures = []
        storage = StorageFacts()
        links = NodeMap()
        rejectedConnections = []
        probes = []
        httpRequests = []
    }
}

extension NodeFacts {
    /// The values of the standard `process_*` metrics.
    public struct ProcessFacts: Equatable, Sendable {
        public var cpuTime: Duration?
        public var residentBytes: UInt64?
        public var virtualBytes: UInt64?
        public var openFileDescriptors: UInt64?
        public var maximumFileDescriptors: UInt64?
        public var startTime: WallTime?
        public var threads: UInt64?

        public init() {}
    }

    /// The size of the store.
    public struct StorageFacts: Equatable, Sendable {
        public var logEntries: UInt64?
        public var logSizeBytes: UInt64?

        /// The size of the state in the stored snapshot.
        public var snapshotSizeBytes: UInt64?
        /// When the stored snapshot was taken or received.
        public var snapshotTime: WallTime?

        public init(
            logEntries: UInt64? = nil, logSizeBytes: UInt64? = nil, snapshotSizeBytes: UInt64? = nil, snapshotTime: WallTime? = nil
        ) {
            self.logEntries = logEntries
            self.logSizeBytes = logSizeBytes
            self.snapshotSizeBytes = snapshotSizeBytes
            self.snapshotTime = snapshotTime
        }
    }

    /// This node's link with one peer, and what went over it since the process started.
    public struct LinkFacts: Equatable, Sendable {
        public var isUp: Bool
        public var roundTrip: Duration?
        public var sentBytes: UInt64
        public var receivedBytes: UInt64
        public var droppedMessages: UInt64

        public init(isUp: Bool, roundTrip: Duration? = nil, sentBytes: UInt64 = 0, receivedBytes: UInt64 = 0, droppedMessages: UInt64 = 0) {
            self.isUp = isUp
            self.roundTrip = roundTrip
            self.sentBytes = sentBytes
            self.receivedBytes = receivedBytes
            self.droppedMessages = droppedMessages
        }
    }

    /// A count for one label value. If several counts have the same label value, the scrape has their sum.
    public struct LabelledCount: Equatable, Sendable {
        public var label: String
        public var count: UInt64

        public init(label: String, count: UInt64) {
            self.label = label
            self.count = count
        }
    }

    /// The latest result of one local collector. If several results have the same name, only the first is exported.
    public struct ProbeFacts: Equatable, Sendable {
        public var name: String
        public var success: Bool
        public var duration: Duration

        public init(name: String, success: Bool, duration: Duration) {
            self.name = name
            self.success = success
            self.duration = duration
        }
    }

    /// How this node probes targets.
    public struct TargetProbeFacts: Equatable, Sendable {
        /// The number of probes by result. Every known result is listed, even with a count of 0.
        public var results: [LabelledCount]
        /// Probes that began too late.
        public var late: UInt64
        public var duration: Histogram?
        /// Whether this prober is ready; nil while that is not known yet.
        public var isFit: Bool?

        public init(results: [LabelledCount], late: UInt64, duration: Histogram? = nil, isFit: Bool? = nil) {
            self.results = results
            self.late = late
            self.duration = duration
            self.isFit = isFit
        }
    }

    /// Requests served by one route with one status. Counts of the same route and status are added up.
    public struct HTTPRequestCount: Equatable, Sendable {
        /// The route, such as `/metrics`; never a path as a client sent it.
        public var handler: String
        /// The HTTP status.
        public var code: Int
        public var count: UInt64

        public init(handler: String, code: Int, count: UInt64) {
            self.handler = handler
            self.code = code
            self.count = count
        }
    }

    /// The result of the latest configuration reload.
    public struct ConfigReload: Equatable, Sendable {
        public var successful: Bool
        /// When the configuration was last loaded successfully.
        public var lastSuccess: WallTime

        public init(successful: Bool, lastSuccess: WallTime) {
            self.successful = successful
            self.lastSuccess = lastSuccess
        }
    }
}
