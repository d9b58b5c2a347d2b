public import ClusterHealth

/// A recurring maintenance window for the targets that have the given labels.
public struct MaintenanceWindow: Sendable {
    public let reason: String
    /// The labels that select the targets, sorted by name. A window without labels covers all targets.
    public let labels: [Target.Label]
    /// When the window applies. There is at least one interval.
    let intervals: [CalendarInterval]

    /// How far back the search for occurrences goes. An occurrence that began earlier is truncated.
    static let daysBack: Int64 = 32
    /// How far ahead the search for occurrences goes: far enough to reach the next 29 February.
    static let daysAhead: Int64 = 4 * 366

    /// The running occurrence and the next ones, in seconds since 1970. Intervals that touch or overlap make one occurrence.
    func occurrences(_ count: Int, at now: Int64) -> [Range<Int64>] {
        var found: [Range<Int64>] = []
        for day in max(1, now / 86_400 - Self.daysBack)...max(1, now / 86_400 + Self.daysAhead) {
            found.removeAll { $0.upperBound <= now && $0.upperBound < day * 86_400 }
            if found.count >= count, found[count - 1].upperBound < day * 86_400 { break }
            for span in intervals.flatMap({ $0.spans(onDay: day) }).sorted(by: { $0.lowerBound < $1.lowerBound }) {
                if let last = found.last, span.lowerBound <= last.upperBound {
                    found[found.count - 1] = last.lowerBound..<max(last.upperBound, span.upperBound)
                } else {
                    found.append(span)
                }
            }
        }
        return Array(found.filter { $0.upperBound > now }.prefix(count))
    }

    /// The window's running and next occurrences, as the plans that the cluster replicates.
    ///
    /// - Parameter reason: replaces the window's own reason.
    public func plans(at wall: WallTime, reason: String? = nil) -> [MaintenancePlan] {
        occurrences(MaintenanceSchedule.occurrencesAhead, at: wall.milliseconds / 1_000).map {
            MaintenancePlan(
                subject: .labels(labels), start: WallTime(milliseconds: $0.lowerBound * 1_000),
                end: WallTime(milliseconds: $0.upperBound * 1_000), reason: reason ?? self.reason, isRecurring: true)
        }
    }

    /// The next three occurrences, in the zone of the first interval.
    public func nextOccurrences(at wall: WallTime) -> [String] {
        let now: Int64 = wall.milliseconds / 1_000
        let zone: ZoneRules = intervals[0].zone
        return occurrences(3, at: now).map {
            let start: String = $0.lowerBound <= (now / 86_400 - Self.daysBack) * 86_400 ? "now" : zone.text(of: $0.lowerBound)
            return
                "\(start) to \($0.upperBound > (now / 86_400 + Self.daysAhead) * 86_400 ? "over four years from now" : zone.text(of: $0.upperBound))"
        }
    }
}
