import StatusDocuments

/// A zone's rule for all years, in the syntax of POSIX's `TZ` and of a zone file's footer: `CET-1CEST,M3.5.0,M10.5.0/3`.
struct YearlyRule: Sendable {
    private let standard: ZoneRules.Offset
    private let summer: (offset: ZoneRules.Offset, start: Change, end: Change)?

    /// The day and the local time at which the clocks change each year.
    private struct Change: Sendable {
        enum Day: Sendable {
            /// A weekday in one week of a month. Week 5 means the last such weekday.
            case weekday(Int64, week: Int64, month: Int64)
            /// A day of the year, counted from 0.
            case ofYear(Int64, countsLeapDay: Bool)
        }

        let day: Day
        let seconds: Int64

        init?(_ text: Substring) {
            let parts: [Substring] = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            let numbers: [Int64] = parts[0].drop { "MJ".contains($0) }.split(separator: ".").map { UInt16($0).map(Int64.init) ?? -1 }
            guard let seconds = parts.count > 1 ? YearlyRule.seconds(parts[1]) : 7_200 else { return nil }
            self.seconds = seconds
            if text.first == "M", numbers.count == 3, 1...12 ~= numbers[0], 1...5 ~= numbers[1], 0...6 ~= numbers[2] {
                day = .weekday(numbers[2], week: numbers[1], month: numbers[0])
            } else if text.first != "M", numbers.count == 1, 0...365 ~= numbers[0] {
                day = text.first == "J" ? .ofYear(numbers[0] - 1, countsLeapDay: false) : .ofYear(numbers[0], countsLeapDay: true)
            } else {
                return nil
            }
        }

        func localTime(in year: Int64) -> Int64 {
            switch day {
            case .weekday(let weekday, let week, let month):
                let first: CivilDate = CivilDate(year: year, month: month, day: 1)
                let days: Int64 = (weekday - first.weekday + 7) % 7 + 7 * (week - 1)
                return (first.daysSince1970 + (days < CivilDate.days(ofMonth: month, year: year) ? days : days - 7)) * 86_400 + seconds
            case .ofYear(let days, let countsLeapDay):
                let skipped: Int64 = countsLeapDay || days < 59 ? 0 : CivilDate.days(ofMonth: 2, year: year) - 28
                return (CivilDate(year: year, month: 1, day: 1).daysSince1970 + days + skipped) * 86_400 + seconds
            }
        }
    }

    init?(_ text: Substring) {
        let parts: [Substring] = text.split(separator: ",", omittingEmptySubsequences: false)
        var rest: Substring = parts[0]
        guard let standard = Self.take(from: &rest, default: nil) else { return nil }
        self.standard = standard
        if rest.isEmpty, parts.count == 1 {
            summer = nil
            return
        }
        guard parts.count == 3, let offset = Self.take(from: &rest, default: standard.seconds + 3_600), rest.isEmpty,
            let start = Change(parts[1]), let end = Change(parts[2])
        else { return nil }
        summer = (offset, start, end)
    }

    func offset(at time: Int64) -> ZoneRules.Offset {
        guard let summer else { return standard }
        let year: Int64 = CivilDate(daysSince1970: (time + standard.seconds) / 86_400).year
        let start: Int64 = summer.start.localTime(in: year) - standard.seconds
        let end: Int64 = summer.end.localTime(in: year) - summer.offset.seconds
        // In the southern hemisphere, the summer spans the new year.
        return (start < end ? start <= time && time < end : start <= time || time < end) ? summer.offset : standard
    }

    /// Consumes a zone abbreviation and its offset from `text`. In this syntax, positive offsets are west of Greenwich.
    private static func take(from text: inout Substring, default fallback: Int64?) -> ZoneRules.Offset? {
        let isQuoted: Bool = text.first == "<"
        let name: Substring = isQuoted ? text.dropFirst().prefix { $0 != ">" } : text.prefix(while: \.isLetter)
        text = text.dropFirst(name.count + (isQuoted ? 2 : 0))
        let number: Substring = text.prefix { $0.isNumber || "+-:".contains($0) }
        text = text.dropFirst(number.count)
        guard name.count >= 3, let east = number.isEmpty ? fallback : seconds(number).map({ -$0 }), abs(east) < 86_400 else { return nil }
        return ZoneRules.Offset(seconds: east, abbreviation: String(name).printable)
    }

    /// Parses `[+-]h[:mm[:ss]]` into seconds.
    private static func seconds(_ text: Substring) -> Int64? {
        let parts: [Substring] = text.drop { "+-".contains($0) }.split(separator: ":", omittingEmptySubsequences: false)
        let numbers: [Int64] = parts.compactMap { UInt8($0).map(Int64.init) }
        guard numbers.count == parts.count, numbers.count <= 3 else { return nil }
        return zip(numbers, [3_600, 60, 1]).reduce(0) { $0 + $1.0 * $1.1 } * (text.first == "-" ? -1 : 1)
    }
}
