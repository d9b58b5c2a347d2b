public import StatusDocuments

/// All that the public port reveals. It shares no type with the internal documents, so a field added there cannot appear here.
public struct PublicDocument: Encodable, Equatable, Sendable {
    /// The node's last view; absent before the first.
    public let updatedAt: Timestamp?
    /// The view is not current. All states are then `unknown`.
    public let isStale: Bool
    /// For how long after `updatedAt` a reader may take the states for current.
    public let validSeconds: Int
    /// Ascending by group, then by title.
    public let targets: [Target]

    public struct Target: Encodable, Equatable, Sendable {
        public var title: String
        /// Empty without one.
        public var group: String
        public var state: State
        public var maintenanceUntil: Timestamp?
        /// Ascending by start.
        public var plannedMaintenance: [Planned] = []
        /// The ratio by period, such as `30d`. A period without any time up or down is absent.
        public var uptime: [String: Double] = [:]
        /// A `Day` for each of 90 UTC days, that of `updatedAt` last.
        public private(set) var days: String = ""
        /// Of the same days.
        public private(set) var downSeconds: [Int] = []
        /// Newest first.
        public var outages: [Outage] = []

        enum CodingKeys: String, CodingKey {
            case title, group, state, uptime, days, outages
            case maintenanceUntil = "maintenance_until"
            case plannedMaintenance = "planned_maintenance"
            case downSeconds = "down_seconds"
        }

        public init(title: String, group: String, state: State) { (self.title, self.group, self.state) = (title, group, state) }

        /// How many days the history reaches into.
        var coveredDays: Int { days.drop { $0 == Day.none.rawValue }.count }

        /// Appends a day, from its milliseconds. The rules are those of the internal page's bars.
        public mutating func addDay(up: Int64, down: Int64, maintenance: Int64, noData: Int64) {
            let day: Day =
                down > 0 ? .down : noData > min(300_000, up + maintenance) ? .noData : maintenance > 0 ? .maintenance : up > 0 ? .up : .none
            days.append(day.rawValue)
            downSeconds.append(Int((max(0, down) + 999) / 1_000))
        }
    }

    /// Worst first.
    public enum State: String, Encodable, CaseIterable, Sendable { case down, unknown, maintenance, up }

    private enum Day: Character {
        case up = "u"
        case down = "d"
        case maintenance = "m"
        case noData = "n"
        case none = "-"
    }

    public struct Planned: Encodable, Equatable, Sendable {
        public let start: Timestamp
        public let end: Timestamp

        public init(start: Timestamp, end: Timestamp) { (self.start, self.end) = (start, end) }
    }

    public struct Outage: Encodable, Equatable, Sendable {
        public let start: Timestamp
        /// Absent while it lasts.
        public let end: Timestamp?

        public init(start: Timestamp, end: Timestamp?) { (self.start, self.end) = (start, end) }
    }

    enum CodingKeys: String, CodingKey {
        case targets
        case updatedAt = "updated_at"
        case isStale = "stale"
        case validSeconds = "valid_seconds"
    }

    /// The page's pause, a cache's five seconds, the node's own copy, and a slow response.
    private static let secondsToReader: Int = 25

    /// - Parameter staleAfter: the age at which the node calls its view stale.
    public init(updatedAt: Timestamp?, isStale: Bool, staleAfter: Duration, targets: [Target]) {
        (self.updatedAt, self.isStale) = (updatedAt, isStale)
        validSeconds = Int(staleAfter.components.seconds) + Self.secondsToReader
        self.targets = targets.map { target in
            var target: Target = target
            if isStale { (target.state, target.maintenanceUntil) = (.unknown, nil) }
            return target
        }
    }
}
