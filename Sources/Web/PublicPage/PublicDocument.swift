public import StatusDocuments

/// All that the public port reveals. It shares no type with the internal documents, so a field added there cannot appear here.
public struct PublicDocument: Encodable, Equatable, Sendable {
    /// The node's last view; absent before the first.
    public let updatedAt: Timestamp?
    /// The view is not current. All states are then `unknown`.
    public let isStale: Bool
    /// For how long after `updatedAt` a reader may take the states for current.
    public let validSeconds: Int
    /// In dictionary order of group, then title.
    public let targets: [Target]
    /// Newest first.
    public var notices: [Notice] = []
    /// The operator's.
    public var name: String?
    public var link: String?
    /// A URL, relative to the page.
    public var logo: String?

    public struct Target: Encodable, Equatable, Sendable {
        public var title: String
        /// Empty without one.
        public var group: String
        /// It addresses a badge, whatever the title is.
        public var key: String?
        public var state: State
        /// It is up, and works badly. Absent unless the operator shows that.
        public var isDegraded: Bool?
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
            case title, group, key, state, uptime, days, outages
            case isDegraded = "degraded"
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
            downSeconds.append(wholeSeconds(down))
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
        /// Without maintenance and time without data, as in the days.
        public let downSeconds: Int

        enum CodingKeys: String, CodingKey {
            case start, end
            case downSeconds = "down_seconds"
        }

        public init(start: Timestamp, end: Timestamp?, downMilliseconds: Int64) {
            (self.start, self.end, downSeconds) = (start, end, wholeSeconds(downMilliseconds))
        }
    }

    public struct Notice: Encodable, Equatable, Sendable {
        public let text: String
        /// Of the public target that it is about.
        public let title: String?
        public let start: Timestamp
        public let end: Timestamp?
        public let isActive: Bool

        enum CodingKeys: String, CodingKey {
            case text, title, start, end
            case isActive = "active"
        }

        public init(text: String, title: String?, start: Timestamp, end: Timestamp?, isActive: Bool) {
            (self.text, self.title, self.start, self.end, self.isActive) = (text, title, start, end, isActive)
        }
    }

    enum CodingKeys: String, CodingKey {
        case targets, notices, name, link, logo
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
            if isStale {
                (target.state, target.maintenanceUntil, target.isDegraded) = (.unknown, nil, target.isDegraded.map { _ in false })
            }
            return target
        }
    }
}

/// Rounds up, so that no downtime reads 0.
private func wholeSeconds(_ milliseconds: Int64) -> Int { Int((max(0, milliseconds) + 999) / 1_000) }
