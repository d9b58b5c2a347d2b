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
    /// That prober's.
    public var certificateNote: String?
    /// A sentence with the cause of the warning `fallback`.
    public var fallback: String?
    /// Those that its label names, or else every voter, ascending by name.
    public var probers: [ProberDocument] = []
    /// Absent until a prober has probed it.
    public var traffic: TrafficDocument?
    /// The labels that say what a healthy response is, as `name: value`; absent without any.
    public var checks: [String]?
    /// Says which of those have no effect, or suggests the label `quorum_probers` for a target that seems to be private.
    public var hint: String?
    /// Absent until all members support it.
    public var history: HistoryDocument?
    /// The next plan or window that will cover it.
    public var planned: PlannedMaintenanceDocument?

    enum CodingKeys: String, CodingKey {
        case kind, target, module, probers, traffic, checks, hint, history, planned, fallback
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
        case certificateNote = "certificate_note"
        case certificateExpires = "certificate_expires"
    }

    public init(kind: String, target: TargetDocument) {
        self.kind = kind
        self.target = target
    }

    /// Sets `hint` if the target has never been up, while some probers always reach it and the others never do.
    public mutating func suggestProbers() {
        guard target.transitions.allSatisfy({ $0.to != "up" || $0.count == 0 }) else { return }
        func names(always result: String) -> [String] {
            probers.filter { $0.result == result && ($0.recent ?? []).allSatisfy { [result, "no_result"].contains($0.result) } }.map(\.name)
        }
        let (reaching, failing): ([String], [String]) = (names(always: "success"), names(always: "failure"))
        let withResult: Int = probers.count { $0.result == "success" || $0.result == "failure" }
        guard !reaching.isEmpty, !failing.isEmpty, reaching.count + failing.count == withResult else { return }
        hint =
            "Only \(Words.list(reaching)) \(reaching.count == 1 ? "reaches" : "reach") it, and it has never been up. "
            + "If it is in a private network, give it the label quorum_probers: \"\(reaching.joined(separator: ","))\"."
    }
}

/// One prober's latest probe of a target.
public struct ProberDocument: Codable, Equatable, Sendable {
    public var name: String
    /// `success`, `failure`, `no_result`, `no_response` when the prober did not respond in time, or `not_a_voter`.
    public var result: String
    public var reason: String?
    /// May contain text from the target.
    public var detail: String?
    public var ageSeconds: Double?
    public var latencySeconds: Double?
    public var phases: [PhaseDocument] = []
    public var certificateExpires: Timestamp?
    /// Says so when a CA's certificate is the one that matters, or that of a server behind a redirect.
    public var certificateNote: String?
    /// The last 60 regular probes, oldest first.
    public var recent: [Probe]?
    /// Since the prober's start.
    public var lastFailure: Failure?
    /// The lines of an error response. Only the command `probe` has them.
    public var response: [String]?
    /// Only of a name that has several.
    public var addresses: [Address]?

    public struct Address: Codable, Equatable, Sendable {
        public var address: String
        /// The name to which a redirect has led; nil for the target's own.
        public var host: String?
        /// `success`, `failure`, or `no_result` before its first visit.
        public var result: String
        public var reason: String?
        public var ageSeconds: Double?
        public var certificateExpires: Timestamp?

        enum CodingKeys: String, CodingKey {
            case address, host, result, reason
            case ageSeconds = "age_seconds"
            case certificateExpires = "certificate_expires"
        }

        public init(_ address: String, host: String? = nil, reason: String?, ageSeconds: Double?, certificateExpires: Timestamp?) {
            self.host = host
            (self.address, self.reason, self.ageSeconds, self.certificateExpires) = (address, reason, ageSeconds, certificateExpires)
            result = ageSeconds == nil ? "no_result" : reason == nil ? "success" : "failure"
        }
    }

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
        case name, result, reason, detail, phases, recent, response, addresses
        case lastFailure = "last_failure"
        case ageSeconds = "age_seconds"
        case latencySeconds = "latency_seconds"
        case certificateNote = "certificate_note"
        case certificateExpires = "certificate_expires"
    }

    public init(name: String, result: String) {
        self.name = name
        self.result = result
    }
}
