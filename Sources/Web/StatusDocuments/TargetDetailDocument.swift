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

    enum CodingKeys: String, CodingKey {
        case kind, target, module, probers, history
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

    enum CodingKeys: String, CodingKey {
        case name, result, reason, detail, phases
        case ageSeconds = "age_seconds"
        case latencySeconds = "latency_seconds"
        case certificateExpires = "certificate_expires"
    }

    public init(name: String, result: String) {
        self.name = name
        self.result = result
    }
}
