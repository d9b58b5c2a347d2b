public import StatusDocuments

/// All that the public port reveals. It shares no type with the internal documents, so a field added there cannot appear here.
public struct PublicDocument: Encodable, Equatable, Sendable {
    /// The time of the node's latest view; absent until it has a view.
    public let updatedAt: Timestamp?
    /// Whether the view is out of date. All states are then `unknown`.
    public let isStale: Bool
    /// For how long after `updatedAt` a reader may take the states for current.
    public let validSeconds: Int
    /// The public targets, in dictionary order of group, then title.
    public let targets: [Target]
    /// The operator's notices, newest first.
    public var notices: [Notice] = []
    /// The name at the top of the page, from `--web.public-name`.
    public var name: String?
    public var link: String?
    /// The logo's URL, relative to the page.
    public var logo: String?

    public struct Target: Encodable, Equatable, Sendable {
        public var title: String
        /// The target's `quorum_group` label; empty if it has none.
        public var group: String
        /// The target's `quorum_key` label, which selects a badge independently of the title.
        public var key: String?
        public var state: State
        /// Whether the target is up but unreliable, slow or flapping. Absent without `--web.public-degraded`.
        public var isDegraded: Bool?
        public var maintenanceUntil: Timestamp?
        /// The target's upcoming maintenance, sorted by start.
        public var plannedMaintenance: [Planned] = []
        /// The uptime ratio by period, such as `30d`. A period without any time up or down is absent.
        public var uptime: [String: Double] = [:]
        /// One `Day` letter for each of 90 UTC days, ending with the day of `updatedAt`.
        public private(set) var days: String = ""
        /// The downtime on each day of `days`.
        public private(set) var downSeconds: [Int] = []
        /// The target's outages, newest first.
        public var outages: [Outage] = []
        /// Absent without `--web.public-latency`, and while the node has no current figures.
        public var latency: PublicLatency?

        enum CodingKeys: String, CodingKey {
            case title, group, key, state, uptime, days, outages, latency
            case isDegraded = "degraded"
            case maintenanceUntil = "maintenance_until"
            case plannedMaintenance = "planned_maintenance"
            case downSeconds = "down_seconds"
        }

        public init(title: String, group: String, state: State) {
            self.title = title
            self.group = group
            self.state = state
        }

        /// The number of days since the target's history began, including its first day.
        var coveredDays: Int { days.drop { $0 == Day.none.rawValue }.count }

        /// Appends a day, given the milliseconds spent in each state. The day is classified like the bars of the internal status page.
        public mutating func addDay(up: Int64, down: Int64, maintenance: Int64, noData: Int64) {
            let day: Day =
                down > 0 ? .down : noData > min(300_000, up + maintenance) ? .noData : maintenance > 0 ? .maintenance : up > 0 ? .up : .none
            days.append(day.rawValue)
            downSeconds.append(wholeSeconds(down))
        }
    }

    /// A target's public state. The cases are ordered from worst to best.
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
        /// When the plan was made; absent while the cluster does not know that.
        public let announced: Timestamp?

        public init(start: Timestamp, end: Timestamp, announced: Timestamp?) {
            self.start = start
            self.end = end
            self.announced = announced
        }
    }

    public struct Outage: Encodable, Equatable, Sendable {
        public let start: Timestamp
        /// The outage's end; absent while the outage lasts.
        public let end: Timestamp?
        /// The outage's downtime. Like the daily figures, it excludes maintenance and time without data.
        public let downSeconds: Int

        enum CodingKeys: String, CodingKey {
            case start, end
            case downSeconds = "down_seconds"
        }

        public init(start: Timestamp, end: Timestamp?, downMilliseconds: Int64) {
            self.start = start
            self.end = end
            downSeconds = wholeSeconds(downMilliseconds)
        }
    }

    public struct Notice: Encodable, Equatable, Sendable {
        public let text: String
        /// The title of the public target that the notice is about, if any.
        public let title: String?
        public let start: Timestamp
        public let end: Timestamp?
        public let isActive: Bool

        enum CodingKeys: String, CodingKey {
            case text, title, start, end
            case isActive = "active"
        }

        public init(text: String, title: String?, start: Timestamp, end: Timestamp?, isActive: Bool) {
            self.text = text
            self.title = title
            self.start = start
            self.end = end
            self.isActive = isActive
        }
    }

    enum CodingKeys: String, CodingKey {
        case targets, notices, name, link, logo
        case updatedAt = "updated_at"
        case isStale = "stale"
        case validSeconds = "valid_seconds"
    }

    /// The seconds added to `validSeconds`, so that a browser does not call the document stale merely because of delays in delivery. The
    /// delays are the page's polling interval, five seconds in an HTTP cache, the node's own cache, and a slow response.
    private static let secondsToReader: Int = 25

    /// Creates the document. If the view is stale, all targets are shown as `unknown`.
    ///
    /// - Parameter staleAfter: the age at which the node calls its view stale.
    public init(updatedAt: Timestamp?, isStale: Bool, staleAfter: Duration, targets: [Target]) {
        self.updatedAt = updatedAt
        self.isStale = isStale
        validSeconds = Int(staleAfter.components.seconds) + Self.secondsToReader
        self.targets = targets.map { target in
            var target: Target = target
            if isStale {
                target.state = .unknown
                target.maintenanceUntil = nil
                target.latency = nil
                target.isDegraded = target.isDegraded.map { _ in false }
            }
            return target
        }
    }
}

/// Converts to seconds, rounding up so that a short downtime never shows as 0.
private func wholeSeconds(_ milliseconds: Int64) -> Int { Int((max(0, milliseconds) + 999) / 1_000) }
