/// How fast a target was during a period, as one prober saw it, or as the median of its probers.
public struct ResponseTimesDocument: Codable, Equatable, Sendable {
    /// How many probes have counted. For a median, this is the sum of all probers.
    public var probes: Int
    /// The share of the probes that failed, from 0 to 1.
    public var failedRatio: Double
    /// The percentiles. Each is absent if it is among the timeouts, or if no probe had a response time.
    public var p50Seconds: Double?
    public var p95Seconds: Double?
    /// True if the percentile is among the timeouts, and otherwise absent.
    public var p50IsTimeout: Bool?
    public var p95IsTimeout: Bool?

    enum CodingKeys: String, CodingKey {
        case probes
        case failedRatio = "failed_ratio"
        case p50Seconds = "p50_seconds"
        case p95Seconds = "p95_seconds"
        case p50IsTimeout = "p50_timed_out"
        case p95IsTimeout = "p95_timed_out"
    }

    public init(probes: Int, failedRatio: Double) {
        self.probes = probes
        self.failedRatio = failedRatio
    }
}

/// A prober whose response times a document lacks.
public struct MissingProberDocument: Codable, Equatable, Sendable {
    public var name: String
    public var reason: Reason

    public enum Reason: String, Codable, Error, Sendable {
        case noResponse = "no_response"
        case busy
        case noHistory = "no_history"
        case notAVoter = "not_a_voter"
    }

    /// A sentence that says why the prober is missing.
    public var text: String

    public init(name: String, reason: Reason) {
        self.name = name
        self.reason = reason
        let cause: String =
            switch reason {
            case .noResponse: "it does not respond"
            case .busy: "it is busy"
            case .noHistory: "it cannot read them"
            case .notAVoter: "it is not a voter"
            }
        text = "The response times of \(name) are missing, because \(cause)."
    }
}

/// What `GET /api/v1/response-times` returns: one target's response times, by prober and by hour or day.
public struct ResponseChartDocument: Codable, Equatable, Sendable {
    public var name: String
    /// The length of the period, such as `30d`.
    public var window: String
    /// The length of a step: an hour or a day.
    public var stepSeconds: Int
    /// The steps of the period, oldest first. The last one has not ended yet.
    public var steps: [Step] = []
    /// The probers that have responded, sorted by name.
    public var probers: [Prober] = []
    public var missingProbers: [MissingProberDocument] = []
    /// The median of the probers over the whole period. Absent if no probe has counted.
    public var median: ResponseTimesDocument?
    /// True if the period has the demo's example data, and otherwise absent.
    public var isExample: Bool?

    public struct Step: Codable, Equatable, Sendable {
        public var start: Timestamp
        /// For how long the target was down, and in maintenance, by the majority's verdict.
        public var downSeconds: Double
        public var maintenanceSeconds: Double

        enum CodingKeys: String, CodingKey {
            case start
            case downSeconds = "down_seconds"
            case maintenanceSeconds = "maintenance_seconds"
        }

        public init(start: Timestamp, downSeconds: Double, maintenanceSeconds: Double) {
            self.start = start
            self.downSeconds = downSeconds
            self.maintenanceSeconds = maintenanceSeconds
        }
    }

    public struct Prober: Codable, Equatable, Sendable {
        public var name: String
        /// The whole period. Absent if no probe has counted.
        public var total: ResponseTimesDocument?
        /// One item for each step. It is null if no probe has counted in that step.
        public var steps: [ResponseTimesDocument?]

        public init(name: String, total: ResponseTimesDocument?, steps: [ResponseTimesDocument?]) {
            self.name = name
            self.total = total
            self.steps = steps
        }
    }

    enum CodingKeys: String, CodingKey {
        case name, window, steps, probers, median
        case stepSeconds = "step_seconds"
        case missingProbers = "missing_probers"
        case isExample = "example"
    }

    public init(name: String, window: String, stepSeconds: Int) {
        self.name = name
        self.window = window
        self.stepSeconds = stepSeconds
    }
}
