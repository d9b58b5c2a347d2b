import ProbeOptions
import StatusDocuments

/// One entry of Alertmanager's `time_intervals`. It contains each instant whose local time and date match all of the entry's fields.
///
/// An hour that daylight saving skips is therefore not in the interval, and a repeated hour is in it twice.
struct CalendarInterval: Sendable {
    let zone: ZoneRules
    /// The time ranges, in seconds since local midnight.
    private let times: [Range<Int64>]
    private let weekdays: [Bounds]
    /// The days of the month. Negative days count from the month's end.
    private let days: [Bounds]
    private let months: [Bounds]
    private let years: [Bounds]

    private typealias Bounds = (first: Int64, last: Int64)

    static let weekdayNames: [String] = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]
    private static let monthNames: [String] = [
        "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december",
    ]
    /// The maximum number of items in each field, such as `weekdays`.
    private static let maximumItems: Int = 50

    init(_ section: OptionSection, zone: ZoneRules) throws(OptionError) {
        self.zone = zone
        weekdays = try Self.bounds("weekdays", section, allowed: "names such as saturday or monday:friday, from sunday to saturday") {
            Self.weekdayNames.firstIndex(of: $0).map(Int64.init)
        }
        days = try Self.bounds("days_of_month", section, allowed: "1 to 31, -1 for the last day, and ranges such as 1:7 or -3:-1") {
            Int64($0).flatMap { $0 != 0 && $0.magnitude <= 31 ? $0 : nil }
        }
        months = try Self.bounds("months", section, allowed: "january to december, 1 to 12, and ranges such as june:august") { text in
            Self.monthNames.firstIndex(of: text).map { Int64($0 + 1) } ?? Int64(text).flatMap { 1...12 ~= $0 ? $0 : nil }
        }
        years = try Self.bounds("years", section, allowed: "years such as 2027 or 2027:2030") { UInt16($0).map(Int64.init) }
        let ranges: [OptionSection] = try section.sections("times")
        try Self.checkCount(ranges.count, "times", section)
        let following: [String] = weekdays.flatMap { $0.first...$0.last }.map { Self.weekdayNames[Int($0 + 1) % 7] }
        let nextDay: String? =
            following.isEmpty ? (days.isEmpty ? nil : "the following days_of_month") : "weekdays: [\(following.joined(separator: ", "))]"
        let morning: String = "one from 00:00" + (nextDay.map { " in a second interval with \($0)" } ?? "")
        times = ranges.isEmpty ? [0..<86_400] : try ranges.map { range throws(OptionError) in try Self.time(range, morning: morning) }
        let edges: [Range<Int64>] = times.filter { $0.count < 86_400 }
        if following.count == 1, edges.contains(where: { $0.lowerBound == 0 }), edges.contains(where: { $0.upperBound == 86_400 }) {
            section.warn("times", "has the start and the end of the same day; across midnight, write the \(morning)")
        }
    }

    /// The parts of the interval within a UTC day, in seconds since 1970 and in no order.
    func spans(onDay day: Int64) -> [Range<Int64>] {
        let start: Int64 = day * 86_400
        let end: Int64 = day * 86_400 + 86_400
        let early: Int64 = zone.offset(at: start).seconds
        let late: Int64 = zone.offset(at: end - 1).seconds
        guard early != late else { return spans(in: start..<end, offset: early) }
        var before: Int64 = start
        var after: Int64 = end - 1
        while after - before > 1 {
            let middle: Int64 = (before + after) / 2
            if zone.offset(at: middle).seconds == early { before = middle } else { after = middle }
        }
        return spans(in: start..<after, offset: early) + spans(in: after..<end, offset: late)
    }

    private func spans(in period: Range<Int64>, offset: Int64) -> [Range<Int64>] {
        ((period.lowerBound + offset) / 86_400...(period.upperBound - 1 + offset) / 86_400).filter(has).flatMap { day in
            let midnight: Int64 = day * 86_400 - offset
            return times.map { (midnight + $0.lowerBound..<midnight + $0.upperBound).clamped(to: period) }.filter { !$0.isEmpty }
        }
    }

    private func has(day: Int64) -> Bool {
        let date: CivilDate = CivilDate(daysSince1970: day)
        func fits(_ value: Int64, _ all: [Bounds], end: Int64 = 0) -> Bool {
            all.isEmpty
                || all.contains { ($0.first < 0 ? end + $0.first : $0.first) <= value && value <= ($0.last < 0 ? end + $0.last : $0.last) }
        }
        return fits(date.weekday, weekdays) && fits(date.month, months) && fits(date.year, years)
            && fits(date.day, days, end: CivilDate.days(ofMonth: date.month, year: date.year) + 1)
    }

    /// Parses `start_time` and `end_time` into a range of seconds since midnight.
    ///
    /// - Parameter morning: for the error about a range that crosses midnight, advice on how to write the part after midnight.
    private static func time(_ section: OptionSection, morning: String) throws(OptionError) -> Range<Int64> {
        func seconds(_ key: String) throws(OptionError) -> Int64 {
            guard let text = try section.string(key) else { throw section.error(key, "is missing") }
            guard text != "24:00" else { return 86_400 }
            guard let time = Timestamp("1970-01-01T\(text):00Z") else {
                throw section.error(key, "is no time such as 03:00, with two digits each, up to 24:00")
            }
            return time.milliseconds / 1_000
        }
        let start: Int64 = try seconds("start_time")
        let end: Int64 = try seconds("end_time")
        guard start < end else {
            let advice: String = end == 0 ? "for midnight, write 24:00" : "across midnight, write one range to 24:00, and \(morning)"
            throw section.error("end_time", "is not after start_time; \(advice)")
        }
        return start..<end
    }

    private static func bounds(
        _ key: String, _ section: OptionSection, allowed: String, _ parse: (String) -> Int64?
    ) throws(OptionError) -> [Bounds] {
        let texts: [String] = try section.strings(key)
        try checkCount(texts.count, key, section)
        return try texts.map { text throws(OptionError) in
            let ends: [Int64?] = text.lowercased().split(separator: ":", omittingEmptySubsequences: false).map { parse(String($0)) }
            guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1] else {
                throw section.error(key, "has an invalid value; allowed: \(allowed)")
            }
            // Like Alertmanager, check the order of negative days against the shortest month.
            guard (first < 0 ? 28 + first : first) <= (last < 0 ? 28 + last : last), first >= 0 || last < 0 else {
                throw section.error(key, "has a range that ends before it starts; allowed: \(allowed)")
            }
            return (first, last)
        }
    }

    private static func checkCount(_ count: Int, _ key: String, _ section: OptionSection) throws(OptionError) {
        if count == 0, section.keys.contains(key) { throw section.error(key, "is empty; to mean all, leave it out") }
        if count > maximumItems { throw section.error(key, "has \(count) items; allowed: at most \(maximumItems)") }
    }
}
