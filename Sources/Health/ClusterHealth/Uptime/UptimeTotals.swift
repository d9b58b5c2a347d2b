/// How a period divides into up, down, maintenance and no data, in milliseconds.
public struct UptimeTotals: Equatable, Sendable {
    public var up: Int64
    public var down: Int64
    public var maintenance: Int64
    public var noData: Int64
    /// How many outages began in the period.
    public var outages: Int64

    public init(up: Int64 = 0, down: Int64 = 0, maintenance: Int64 = 0, noData: Int64 = 0, outages: Int64 = 0) {
        self.up = up
        self.down = down
        self.maintenance = maintenance
        self.noData = noData
        self.outages = outages
    }

    public var length: Int64 { up + down + maintenance + noData }

    /// The uptime as a share of uptime plus downtime. Nil if both are zero.
    public var ratio: Double? { up + down > 0 ? Double(up) / Double(up + down) : nil }

    public static func += (sum: inout UptimeTotals, more: UptimeTotals) { sum.add(more, times: 1) }

    public static func -= (sum: inout UptimeTotals, less: UptimeTotals) { sum.add(less, times: -1) }

    /// The totals of the period's first `milliseconds`. They are exact for a period in one state, and proportional for a mixed period.
    ///
    /// - Parameter milliseconds: the length of the prefix, which must be above 0.
    func prefix(_ milliseconds: Int64) -> UptimeTotals {
        guard milliseconds < length else { return self }
        let share = Double(milliseconds) / Double(length)
        // Round the running sums instead of each part, so that the parts add up exactly.
        func scaled(_ value: Int64) -> Int64 { Int64((Double(value) * share).rounded()) }
        let first = scaled(up)
        let second = scaled(up + down)
        let third = scaled(up + down + maintenance)
        return UptimeTotals(
            up: first, down: second - first, maintenance: third - second, noData: milliseconds - third,
            outages: down == length ? outages : scaled(outages))
    }

    private mutating func add(_ other: UptimeTotals, times factor: Int64) {
        up += other.up * factor
        down += other.down * factor
        maintenance += other.maintenance * factor
        noData += other.noData * factor
        outages += other.outages * factor
    }
}

/// The periods that uptime is reported for. Each ends at the last round.
public enum UptimeWindow: String, CaseIterable, Sendable {
    case day = "24h"
    case week = "7d"
    case month = "30d"
    case quarter = "90d"

    public var days: Int64 {
        switch self {
        case .day: 1
        case .week: 7
        case .month: 30
        case .quarter: 90
        }
    }

    public var milliseconds: Int64 { days * 86_400_000 }
}
