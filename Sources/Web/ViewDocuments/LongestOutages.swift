import ClusterHealth
import StatusDocuments

/// Collects the stored outages that overlap an uptime report's period, and lists the longest.
struct LongestOutages {
    /// How many targets had outages in the period that are no longer stored.
    private(set) var incompleteTargets: Int = 0
    private var found: [(outage: Outage, position: Int)] = []
    private let ages: Range<Int64>
    private let wall: WallTime

    private static let maximumRows: Int = 10
    private static let maximumTitles: Int = 3

    /// Creates an empty collection for a report's period.
    ///
    /// - Parameter ages: the period, in milliseconds before `wall`.
    init(ages: Range<Int64>, wall: WallTime) {
        self.ages = ages
        self.wall = wall
    }

    /// Adds one target's outages that overlap the period. Counts the target in `incompleteTargets` if some are no longer stored.
    ///
    /// - Parameters:
    ///   - stored: all outages of the target at a position.
    ///   - totals: the target's uptime totals for the period.
    mutating func add(_ stored: [Outage], of position: Int, totals: UptimeTotals) {
        let within: [Outage] = stored.filter {
            (ages.lowerBound == 0 || age(of: $0.start) > ages.lowerBound) && age(of: $0.end ?? wall) < ages.upperBound
        }
        found += within.map { ($0, position) }
        guard stored.count == Outage.maximumListed else { return }
        // Compare the downtime too, because `totals.outages` does not count an outage that began before the period.
        let begun: Int = within.count { age(of: $0.start) <= ages.upperBound }
        let down: Int64 = within.map(\.downMilliseconds).reduce(0, &+)
        if totals.outages > begun || totals.down > down { incompleteTargets += 1 }
    }

    /// The report's rows, longest outage first. Targets that were down together for one reason share a row.
    func rows(title: (_ position: Int) -> String) -> [UptimeDocument.Outage] {
        var left: [(outage: Outage, position: Int)] = found
        var rows: [UptimeDocument.Outage] = []
        while rows.count < Self.maximumRows, let longest = left.max(by: { $0.outage.downMilliseconds < $1.outage.downMilliseconds })?.outage
        {
            let titles: [String] = Set(left.filter { isTogether($0.outage, with: longest) }.map(\.position)).map(title).sorted()
            left.removeAll { isTogether($0.outage, with: longest) }
            rows.append(
                UptimeDocument.Outage(
                    outage: HistoryDocument.Outage(longest), targets: titles.count, titles: Array(titles.prefix(Self.maximumTitles))))
        }
        return rows
    }

    /// Whether two outages have the same reason and about the same start and end. Verdicts about one event can be a few probes apart, and
    /// the tolerance grows with the outage's length.
    private func isTogether(_ outage: Outage, with longest: Outage) -> Bool {
        let tolerance: Int64 = min(max(5_000, longest.downMilliseconds / 10), 60_000)
        let distances: [Int64] = [
            age(of: outage.start) - age(of: longest.start), age(of: outage.end ?? wall) - age(of: longest.end ?? wall),
        ]
        return distances.allSatisfy { abs($0) <= tolerance } && (outage.end == nil) == (longest.end == nil)
            && outage.reason == longest.reason
    }

    private func age(of time: WallTime) -> Int64 { wall.milliseconds &- time.milliseconds }
}

extension HistoryDocument.Outage {
    init(_ outage: ClusterHealth.Outage) {
        self.init(
            start: Timestamp(milliseconds: outage.start.milliseconds), end: outage.end.map { Timestamp(milliseconds: $0.milliseconds) },
            downSeconds: Double(max(0, outage.downMilliseconds)) / 1_000, reason: outage.reason)
    }
}
