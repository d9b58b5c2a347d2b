/// What a member reports about itself. All numbers are integers, with the unit in their name.
///
/// A number that could not be measured is nil: it is never replaced by zero.
public struct HealthSample: Equatable, Sendable {
    /// When the sample was measured, by the member's own clock.
    public var measuredAt: WallTime
    /// The program's version.
    public var version: String
    /// Whether the member is shutting down cleanly.
    public var stopping: Bool
    /// Why the member reports itself as degraded, such as `storage`. Empty if it is not degraded.
    public var degradedReasons: [String]
    public var resources: Resources
    public var raft: RaftCounters?
    /// The member's `FeatureLevel`.
    public var featureLevel: UInt32
    /// A checksum of the member's probe modules, without secrets; nil when it has no module file.
    public var modulesDigest: UInt64?
    /// A checksum of the member's recurring maintenance windows; nil when it has no maintenance file.
    public var windowsDigest: UInt64?
    /// Whether an Alertmanager accepts the member's posts.
    public var reachesAlertmanager: Bool = false
    /// Whether the member has recently given up its leadership because it reached no Alertmanager.
    public var hasHandedOver: Bool = false
    public var setup: MemberSetup = MemberSetup()
    /// The problems that the member has detected itself.
    public var findings: [ReportedFinding] = []
    /// Whether the member has only just started, so that it may not have detected all of its findings yet.
    public var areFindingsPending: Bool = false
    /// The encoded fields that a later version has added. They are passed on unchanged.
    public var extra: [UInt8] = []

    /// The entry in `degradedReasons` of a member whose disk does not keep up.
    public static let slowStorage: String = "storage"

    /// The CPU, memory and disk figures of the member's machine.
    public struct Resources: Equatable, Sendable {
        /// The share of all CPU time that was not idle during about the last minute, from 0 to 1,000,000.
        public var cpuUsageMillionths: UInt32?
        /// One-minute load average, in thousandths.
        public var load1Thousandths: UInt64?
        public var memoryTotalBytes: UInt64?
        public var memoryAvailableBytes: UInt64?
        /// When the machine booted.
        public var bootTime: WallTime?
        /// The machine's filesystems, sorted by mount point.
        public var filesystems: [Filesystem] = []
        /// The encoded fields that a later version has added. They are passed on unchanged.
        public var extra: [UInt8] = []

        public init() {}
    }

    public struct Filesystem: Equatable, Sendable {
        public var mountpoint: String
        public var sizeBytes: UInt64
        public var availableBytes: UInt64
        /// The encoded fields that a later version has added. They are passed on unchanged.
        public var extra: [UInt8] = []

        public init(mountpoint: String, sizeBytes: UInt64, availableBytes: UInt64) {
            self.mountpoint = mountpoint
            self.sizeBytes = sizeBytes
            self.availableBytes = availableBytes
        }
    }

    /// The member's own consensus counters since its process started.
    public struct RaftCounters: Equatable, Sendable {
        public var term: UInt64
        public var electionsStarted: UInt64
        public var electionsWon: UInt64
        public var appliedIndex: UInt64
        /// For each cause in `ElectionCause.allCases`, how many elections with that cause the member has won. The array is empty in old
        /// stores, and may be longer for a later version that knows more causes.
        public var electionCauses: [UInt64] = []
        /// The raw value of the `ElectionCause` that made the member leader of `term`, or 0 if it is not the leader.
        public var leadingCause: UInt32 = 0
        /// The encoded fields that a later version has added. They are passed on unchanged.
        public var extra: [UInt8] = []

        public init(term: UInt64, electionsStarted: UInt64, electionsWon: UInt64, appliedIndex: UInt64) {
            self.term = term
            self.electionsStarted = electionsStarted
            self.electionsWon = electionsWon
            self.appliedIndex = appliedIndex
        }
    }

    /// An estimate of the sample's encoded size in bytes. It is never less than the size of its texts and `extra` fields together.
    public var size: Int {
        let texts = (degradedReasons + [setup.filesVersion, setup.certificate]).reduce(version.utf8.count) { $0 + $1.utf8.count }
        let parts = extra.count + resources.extra.count + (raft?.extra.count ?? 0) + findings.reduce(0) { $0 + $1.size }
        return resources.filesystems.reduce(128 + texts + parts) { $0 + 32 + $1.mountpoint.utf8.count + $1.extra.count }
    }

    /// Removes the fields that this version does not know.
    public mutating func removeExtra() {
        extra = []
        raft?.extra = []
        resources.extra = []
        for place in findings.indices { findings[place].extra = [] }
        for place in resources.filesystems.indices { resources.filesystems[place].extra = [] }
    }

    public init(
        measuredAt: WallTime, version: String, stopping: Bool = false, degradedReasons: [String] = [], resources: Resources = Resources(),
        raft: RaftCounters? = nil, featureLevel: UInt32 = FeatureLevel.own
    ) {
        self.measuredAt = measuredAt
        self.version = version
        self.stopping = stopping
        self.degradedReasons = degradedReasons
        self.resources = resources
        self.raft = raft
        self.featureLevel = featureLevel
    }
}
