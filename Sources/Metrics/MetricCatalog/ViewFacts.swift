public import ClusterHealth
public import RaftCore

/// The leader's view after a successful leadership check (ReadIndex), with the data that only the leader tracks.
public struct ViewFacts: Sendable {
    /// The reading of the view as of the last applied entry. `term` and `index` identify that entry.
    public var reading: ViewReading
    public var term: Term
    public var index: LogIndex
    /// The link matrix is left out in a cluster with more members than this, because its size is quadratic.
    public var linkMatrixMaximumMembers: Int
    public var tracking: LeaderTracking
    /// The latest report that the leader has from each prober.
    public var targetReports: [TargetReport] = []
    /// The certificates of targets that are probed by HTTPS.
    public var targetCertificates: [TargetCertificate] = []
    public var decisions: DecisionFacts = DecisionFacts()
    /// Whether the target has a verdict, or this node has finished a probe of it. A target that still waits for its first probe is not
    /// reported as having no data.
    public var isProbed: @Sendable (TargetID) -> Bool = { _ in true }

    public var view: ClusterHealthView { reading.view }

    /// The default of `linkMatrixMaximumMembers`.
    public static let defaultLinkMatrixMaximumMembers = 32

    /// When the certificate of a target expires.
    public struct TargetCertificate: Equatable, Sendable {
        public var target: TargetID
        public var expiry: WallTime

        public init(target: TargetID, expiry: WallTime) {
            self.target = target
            self.expiry = expiry
        }
    }

    /// What a leader knows and does not replicate.
    public struct LeaderTracking: Equatable, Sendable {
        /// The leader itself; it sends itself no heartbeats.
        public var leader: NodeID
        /// The leader's latest contact with each member.
        public var lastContact: NodeMap<WallTime>
        /// The heartbeats sent to each member since the process started. A missing entry means 0.
        public var heartbeats: NodeMap<UInt64>
        public var heartbeatFailures: NodeMap<UInt64>
        public var heartbeatRoundTrip: NodeMap<Duration>
        /// The replication progress of each other member.
        public var progress: NodeMap<RaftStatus.PeerProgress>

        public init(
            leader: NodeID, lastContact: NodeMap<WallTime> = NodeMap(), heartbeats: NodeMap<UInt64> = NodeMap(),
            heartbeatFailures: NodeMap<UInt64> = NodeMap(), heartbeatRoundTrip: NodeMap<Duration> = NodeMap(),
            progress: NodeMap<RaftStatus.PeerProgress> = NodeMap()
        ) {
            self.leader = leader
            self.lastContact = lastContact
            self.heartbeats = heartbeats
            self.heartbeatFailures = heartbeatFailures
            self.heartbeatRoundTrip = heartbeatRoundTrip
            self.progress = progress
        }
    }

    public init(
        _ reading: ViewReading, term: Term, index: LogIndex, tracking: LeaderTracking,
        linkMatrixMaximumMembers: Int = ViewFacts.defaultLinkMatrixMaximumMembers
    ) {
        self.reading = reading
        self.term = term
        self.index = index
        self.tracking = tracking
        self.linkMatrixMaximumMembers = linkMatrixMaximumMembers
    }
}
