/// The past of one target or node.
public struct HistoryDocument: Codable, Equatable, Sendable {
    /// Shortest first.
    public var windows: [Window]
    /// 90 UTC days, today last.
    public var days: [Day]
    /// The latest ones, newest first.
    public var outages: [Outage]

    public struct Window: Codable, Equatable, Sendable {
        /// Such as `30d`.
        public var window: String
        public var uptime: UptimeTotalsDocument

        public init(window: String, uptime: UptimeTotalsDocument) {
            self.window = window
            self.uptime = uptime
        }
    }

    public struct Day: Codable, Equatable, Sendable {
        /// Such as `2026-03-01`.
        public var date: String
        public var uptime: UptimeTotalsDocument

        public init(start: Timestamp, uptime: UptimeTotalsDocument) {
            date = start.date
            self.uptime = uptime
        }
    }

    public struct Outage: Codable, Equatable, Sendable {
        public var start: Timestamp
        /// Absent while it lasts.
        public var end: Timestamp?
        /// Without maintenance and time without data.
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
