public import ClusterHealth

/// A range of whole hours, counted since 1970 in UTC.
public struct Hours: Equatable, Sendable {
    public let range: Range<Int64>

    public static let milliseconds: Int64 = 3_600_000
    /// For how many days the history has single hours, and for how many it has whole days.
    static let hourlyDays: Int64 = 8
    static let days: Int64 = UptimeWindow.quarter.days
    /// The last hour that has a number. It is in the year 32,597.
    static let last: Int64 = 1 << 28 - 1

    public init(_ range: Range<Int64>) { self.range = range.clamped(to: 0..<Self.last + 1) }

    /// The number of the hour that has this time.
    public static func number(at time: WallTime) -> Int64 { min(max(0, time.milliseconds / milliseconds), last) }

    /// The period that ends with the present hour. It has no time from before the window, so it can be short by less than one step.
    public init(last window: UptimeWindow, at time: WallTime) {
        let steps: [Hours] = Self.steps(of: window, at: time)
        self.init((steps.first?.range.lowerBound ?? 0)..<(steps.last?.range.upperBound ?? 0))
    }

    /// Whole UTC days, as far as they are among the last 90.
    ///
    /// - Parameter days: counted since 1970.
    public init(days: Range<Int64>, at time: WallTime) {
        let today: Int64 = Self.number(at: time) / 24
        let kept: Range<Int64> = days.clamped(to: today + 1 - Self.days..<today + 1)
        self.init(kept.lowerBound * 24..<kept.upperBound * 24)
    }

    /// Divides a window into hours, or into UTC days if the history has no hours that far back. The last step has the present time.
    public static func steps(of window: UptimeWindow, at time: WallTime) -> [Hours] {
        let length: Int64 = window.days < hourlyDays ? 1 : 24
        let present: Int64 = number(at: time) / length
        return (max(0, present + 1 - window.days * 24 / length)...present).map { Hours($0 * length..<($0 + 1) * length) }
    }

    public var start: WallTime { WallTime(milliseconds: range.lowerBound * Self.milliseconds) }
    public var end: WallTime { WallTime(milliseconds: range.upperBound * Self.milliseconds) }

    /// The fewest stored periods that make up the range.
    var periods: [Period] {
        var periods: [Period] = []
        var hour: Int64 = range.lowerBound
        while hour < range.upperBound {
            let isWholeDay: Bool = hour % 24 == 0 && hour + 24 <= range.upperBound
            periods.append(isWholeDay ? .day(hour / 24) : .hour(hour))
            hour += isWholeDay ? 24 : 1
        }
        return periods
    }
}

/// An hour or a UTC day for which the file has sums.
enum Period {
    case hour(Int64)
    case day(Int64)

    /// The days' numbers in the file begin here.
    static let firstDay: Int64 = Hours.last + 1

    var number: Int64 {
        switch self {
        case .hour(let hour): hour
        case .day(let day): Self.firstDay + day
        }
    }
}
