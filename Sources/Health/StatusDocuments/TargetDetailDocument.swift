/// What `GET /api/v1/target` returns: everything about one target or node.
public struct TargetDetailDocument: Codable, Equatable, Sendable {
    /// `ageSeconds`, `isStale` and `isBlind` mean the same as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// What the document is about: `target` or `node`.
    public var kind: String
    public var target: TargetDocument
    public var module: String?
    /// The earliest certificate expiry that any prober has seen.
    public var certificateExpires: Timestamp?
    /// The `certificateNote` of the prober that saw the earliest expiry.
    public var certificateNote: String?
    /// If the target has the warning `fallback` (it is up only through a fallback), a sentence that gives the cause.
    public var fallback: String?
    /// The target's probers, sorted by name. These are the nodes in its label `quorum_probers`, or all voters if it has no such label.
    public var probers: [ProberDocument] = []
    /// The traffic that probing the target causes. Absent until a prober has probed it.
    public var traffic: TrafficDocument?
    /// The labels that say what a healthy response is, as `name: value`; absent without any.
    public var checks: [String]?
    /// A hint that says which of `checks` have no effect, or suggests the label `quorum_probers` for a target that seems to be private.
    public var hint: String?
    /// The hold that the target gets by its label `quorum_alert_for`, in words. Absent without the label.
    public var hold: String?
    /// The uptime history. Absent before the first round.
    public var history: HistoryDocument?
    /// The next plan or recurring window that will cover the target or node.
    public var planned: PlannedMaintenanceDocument?
    /// The probers that have no `responseTimes` because they could not tell them. Absent if there is none.
    public var missingProbers: [MissingProberDocument]?
    /// True if the response times include the demo's example data, and otherwise absent.
    public var isExample: Bool?

    enum CodingKeys: String, CodingKey {
        case kind, target, module, probers, traffic, checks, hint, hold, history, planned, fallback
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
        case missingProbers = "missing_probers"
        case isExample = "example"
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
        let reaching: [String] = names(always: "success")
        let failing: [String] = names(always: "failure")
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
    /// The result: `success`, `failure` or `no_result`. It is `no_response` if the prober did not respond in time, and `not_a_voter` if no
    /// voter has this name.
    public var result: String
    public var reason: String?
    /// The details of the result. They may contain text from the target.
    public var detail: String?
    public var ageSeconds: Double?
    public var latencySeconds: Double?
    public var phases: [PhaseDocument] = []
    public var certificateExpires: Timestamp?
    /// Says which certificate `certificateExpires` is about, if that is a CA's certificate or that of a server behind a redirect. If the
    /// expiry warning is about another certificate, the note describes that one instead.
    public var certificateNote: String?
    /// The last 60 regular probes, oldest first.
    public var recent: [Probe]?
    /// The last failed probe since the prober started.
    public var lastFailure: Failure?
    /// The lines of the target's error response. They are present only in the output of the command `probe`.
    public var response: [String]?
    /// The result for each IP address. Present only if the target's host, or a host that it redirects to, has several addresses.
    public var addresses: [Address]?
    /// This prober's last 24 hours. Absent if no probe has counted.
    public var responseTimes: ResponseTimesDocument?

    public struct Address: Codable, Equatable, Sendable {
        public var address: String
        /// The host name that a redirect has led to. Nil for the target's own host.
        public var host: String?
        /// `success`, `failure`, or `no_result` before the first probe of this address.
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
            self.address = address
            self.reason = reason
            self.ageSeconds = ageSeconds
            self.certificateExpires = certificateExpires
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
        case responseTimes = "response_times"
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
