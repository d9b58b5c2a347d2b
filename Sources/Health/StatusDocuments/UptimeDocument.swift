/// What `GET /api/v1/uptime` returns.
public struct UptimeDocument: Codable, Equatable, Sendable {
    /// These three are as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// Such as `30d`. For whole days, how many they are.
    public var window: String
    /// The first and the last UTC day, such as `2026-11-30`; absent for a period that ends now.
    public var from: String?
    public var to: String?
    /// The length of the period. Absent from version 0.1.0.
    public var periodSeconds: Double?
    /// How much of the period the longest history covers; present only when that is not all of it.
    public var coveredSeconds: Double?
    /// How many targets match. The lists may be shorter.
    public var total: Int
    /// Of all of those together.
    public var uptime: UptimeTotalsDocument
    /// Worst first, as are the groups and the nodes. Empty when groups are asked for.
    public var targets: [Row] = []
    /// The label whose values name the groups.
    public var group: String?
    public var groups: [Row]?
    public var nodes: [Row] = []
    /// Of the targets that match, longest first. These two are present only on request.
    public var longestOutages: [Outage]?
    /// How many targets had outages in the period that are no longer stored.
    public var targetsWithLostOutages: Int?

    /// Targets that were down together.
    public struct Outage: Codable, Equatable, Sendable {
        /// Of the one that was down longest.
        public var outage: HistoryDocument.Outage
        public var targets: Int
        /// Of the first few.
        public var titles: [String]

        public init(outage: HistoryDocument.Outage, targets: Int, titles: [String]) {
            (self.outage, self.targets, self.titles) = (outage, targets, titles)
        }
    }

    /// A target, a node or a group.
    public struct Row: Codable, Equatable, Sendable {
        /// Empty for the group of targets without the label.
        public var name: String
        /// How many a group has.
        public var targets: Int?
        public var uptime: UptimeTotalsDocument
        /// As in `TargetDocument`.
        public var title: String?
        /// The median of the asked node's last successful probes of a target.
        public var latencySeconds: Double?
        /// As in `TargetDocument`.
        public var lastDay: LastDayDocument?

        enum CodingKeys: String, CodingKey {
            case name, targets, uptime, title
            case latencySeconds = "latency_seconds"
            case lastDay = "last_day"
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

/// How a period divides. The time before a target was added is in none of the parts.
public struct UptimeTotalsDocument: Codable, Equatable, Sendable {
    /// The share of up in up and down; absent when there was neither.
    public var ratio: Double?
    public var upSeconds = 0.0
    public var downSeconds = 0.0
    public var maintenanceSeconds = 0.0
    public var noDataSeconds = 0.0
    /// How many began in the period.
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
