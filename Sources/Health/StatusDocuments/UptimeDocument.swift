/// What `GET /api/v1/uptime` returns.
public struct UptimeDocument: Codable, Equatable, Sendable {
    /// `ageSeconds`, `isStale` and `isBlind` mean the same as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// The length of the period, such as `30d`. If the query selects a range of days, this is the number of those days, also followed by
    /// `d`.
    public var window: String
    /// The first and the last UTC day, such as `2026-11-30`; absent for a period that ends now.
    public var from: String?
    public var to: String?
    /// The length of the period.
    public var periodSeconds: Double?
    /// How much of the period the longest history covers. Present only if that is less than the whole period.
    public var coveredSeconds: Double?
    /// How many targets match. The lists may be shorter.
    public var total: Int
    /// The totals of all matching targets together.
    public var uptime: UptimeTotalsDocument
    /// The matching targets. Empty if the query asks for groups. These rows and `groups` are sorted worst first, unless the query has
    /// `sort` or `reverse`. `nodes` is always sorted worst first.
    public var targets: [Row] = []
    /// The label whose values name the groups.
    public var group: String?
    public var groups: [Row]?
    public var nodes: [Row] = []
    /// The longest outages of the matching targets, longest first. This and `targetsWithLostOutages` are present only on request.
    public var longestOutages: [Outage]?
    /// How many targets had an outage in this period that the history no longer describes in detail.
    public var targetsWithLostOutages: Int?
    /// The UTC day on which the response times begin. Present only if they cover less of the period than the uptime does.
    public var responseTimesFrom: String?
    /// The probers whose response times the rows lack. Absent if there is none.
    public var missingProbers: [MissingProberDocument]?
    /// True if the response times include the demo's example data, and otherwise absent.
    public var isExample: Bool?

    /// An outage of one target, or of several targets that were down together for the same reason.
    public struct Outage: Codable, Equatable, Sendable {
        /// The outage of the target that was down longest.
        public var outage: HistoryDocument.Outage
        public var targets: Int
        /// The titles of the first few targets.
        public var titles: [String]

        public init(outage: HistoryDocument.Outage, targets: Int, titles: [String]) {
            self.outage = outage
            self.targets = targets
            self.titles = titles
        }
    }

    /// A target, a node or a group.
    public struct Row: Codable, Equatable, Sendable {
        /// The name of the target, node or group. Empty for the group of targets without the label.
        public var name: String
        /// How many targets a group has.
        public var targets: Int?
        public var uptime: UptimeTotalsDocument
        /// The target's display title. Absent if it equals the name.
        public var title: String?
        /// The median duration of the responding node's last successful probes of a target.
        public var latencySeconds: Double?
        /// The target's last 24 hours. Present only on request.
        public var lastDay: LastDayDocument?
        /// The median of the target's probers. Absent if no probe has counted, and if the query has `probers=false`.
        public var responseTimes: ResponseTimesDocument?

        enum CodingKeys: String, CodingKey {
            case name, targets, uptime, title
            case latencySeconds = "latency_seconds"
            case lastDay = "last_day"
            case responseTimes = "response_times"
        }

        public init(name: String, targets: Int? = nil, uptime: UptimeTotalsDocument) {
            self.name = name
            self.targets = targets
            self.uptime = uptime
        }
    }

    enum CodingKeys: String, CodingKey {
        case window, from, to, total, uptime, targets, group, groups, nodes
        case longestOutages = "longest_outages"
        case targetsWithLostOutages = "targets_with_lost_outages"
        case responseTimesFrom = "response_times_from"
        case missingProbers = "missing_probers"
        case isExample = "example"
        case periodSeconds = "period_seconds"
        case coveredSeconds = "covered_seconds"
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
    }

    public init(window: String, total: Int, uptime: UptimeTotalsDocument) {
        self.window = window
        self.total = total
        self.uptime = uptime
    }
}

/// How a period divides into up, down, maintenance and no data. The time before a target was added is not counted.
public struct UptimeTotalsDocument: Codable, Equatable, Sendable {
    /// The uptime as a share of uptime plus downtime. Absent if both are zero.
    public var ratio: Double?
    public var upSeconds = 0.0
    public var downSeconds = 0.0
    public var maintenanceSeconds = 0.0
    public var noDataSeconds = 0.0
    /// How many outages began in the period.
    public var outages = 0

    enum CodingKeys: String, CodingKey {
        case ratio, outages
        case upSeconds = "up_seconds"
        case downSeconds = "down_seconds"
        case maintenanceSeconds = "maintenance_seconds"
        case noDataSeconds = "no_data_seconds"
    }

    public init() {}
}
