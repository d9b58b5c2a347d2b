/// The uptime history of one target or node.
public struct HistoryDocument: Codable, Equatable, Sendable {
    /// The uptime in each reporting period, shortest period first.
    public var windows: [Window]
    /// The uptime on each of the last 90 UTC days, ending with today.
    public var days: [Day]
    /// The latest outages, newest first.
    public var outages: [Outage]

    public struct Window: Codable, Equatable, Sendable {
        /// The length of the period, such as `30d`.
        public var window: String
        public var uptime: UptimeTotalsDocument

        public init(window: String, uptime: UptimeTotalsDocument) {
            self.window = window
            self.uptime = uptime
        }
    }

    public struct Day: Codable, Equatable, Sendable {
        /// The UTC day, such as `2026-03-01`.
        public var date: String
        public var uptime: UptimeTotalsDocument

        public init(start: Timestamp, uptime: UptimeTotalsDocument) {
            date = start.date
            self.uptime = uptime
        }
    }

    public struct Outage: Codable, Equatable, Sendable {
        public var start: Timestamp
        /// When the outage ended. Absent while it lasts.
        public var end: Timestamp?
        /// The downtime, not counting maintenance and time without data.
        public var downSeconds: Double
        public var reason: String

        enum CodingKeys: String, CodingKey {
            case start, end, reason
            case downSeconds = "down_seconds"
        }

        public init(start: Timestamp, end: Timestamp?, downSeconds: Double, reason: String) {
            self.start = start
            self.end = end
            self.downSeconds = downSeconds
            self.reason = reason
        }
    }

    public init(windows: [Window], days: [Day], outages: [Outage]) {
        self.windows = windows
        self.days = days
        self.outages = outages
    }
}
