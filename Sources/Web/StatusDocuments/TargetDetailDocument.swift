/// What `GET /api/v1/target` returns: everything about one target or node.
public struct TargetDetailDocument: Codable, Equatable, Sendable {
    /// These three are as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// `target` or `node`.
    public var kind: String
    public var target: TargetDocument
    public var module: String?
    /// The earliest that any prober has seen.
    public var certificateExpires: Timestamp?
    /// Every voter, ascending by name.
    public var probers: [ProberDocument] = []
    /// Absent until all members support it.
    public var history: HistoryDocument?
    /// The next plan or window that will cover it.
    public var planned: PlannedMaintenanceDocument?

    enum CodingKeys: String, CodingKey {
        case kind, target, module, probers, history, planned
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
        case certificateExpires = "certificate_expires"
    }

    public init(kind: String, target: TargetDocument) {
        self.kind = kind
        self.target = target
    }
}

/// One prober's latest probe of a target.
public struct ProberDocument: Codable, Equatable, Sendable {
    public var name: String
    /// `success`, `failure`, `no_result`, or `no_response` when the prober did not respond in time.
    public var result: String
    public var reason: String?
    /// May contain text from the target.
    public var detail: String?
    public var ageSeconds: Double?
    public var latencySeconds: Double?
    public var phases: [PhaseDocument] = []
    public var certificateExpires: Timestamp?
    /// The last 60 regular probes, oldest first.
    public var recent: [Probe]?
    /// Since the prober's start.
    public var lastFailure: Failure?

    public struct Probe: Codable, Equatable, Sendable {
        /// `success`, `failure` or `no_result`.
        public var result: String
        public var seconds: Double?

        public init(result: String, seconds: Double?) {
            self.result = result
            self.seconds = seconds
        }
    }

    public struct Failure: Codable, Equatable, Sendable {
        public var reason: String
        public var detail: String?
        public var ageSeconds: Double

        enum CodingKeys: String, CodingKey {
            case reason, detail
            case ageSeconds = "age_seconds"
        }

        public init(reason: String, detail: String?, ageSeconds: Double) {
            self.reason = reason
            self.detail = detail
            self.ageSeconds = ageSeconds
        }
    }

    enum CodingKeys: String, CodingKey {
        case name, result, reason, detail, phases, recent
        case lastFailure = "last_failure"
        case ageSeconds = "age_seconds"
        case latencySeconds = "latency_seconds"
        case certificateExpires = "certificate_expires"
    }

    public init(name: String, result: String) {
        self.name = name
        self.result = result
    }
}
