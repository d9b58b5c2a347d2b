import StatusDocuments

/// Reads the value of `maintenance on --at`, and the times of `events`. Times are seconds since 1970.
public enum StartTime {
    /// Why the input is not a valid time. An error message shows this reason after the input.
    public struct Refusal: Error, Equatable {
        public let text: String
    }

    /// How many days ahead a start may be. A later start probably has a mistyped year.
    public static let maximumDays: Int64 = 366

    /// Parses a future time. A time without a date means its next occurrence. If a local time occurs twice, the first occurrence in the
    /// future is used.
    ///
    /// - Parameter zone: the time zone for a text without an offset; nil if the zone is unknown.
    public static func parse(_ text: String, zone: ZoneRules?, now: Int64) throws(Refusal) -> Int64 {
        guard seconds("\(text)T00:00:00Z") == nil else {
            throw Refusal(text: "has no time of day; write \"\(text) HH:MM\" with the quotes, or \(text)THH:MM")
        }
        let (written, east, hasDate): Parts = try parts(of: text)
        if let east { return try first(of: [written - east], after: now) }
        guard let zone else { throw Refusal(text: "has no offset, and TZ names no time zone that is installed") }
        guard !hasDate else { return try first(of: zone.instants(showing: written), after: now) }
        let local: Int64 = now + zone.offset(at: now).seconds
        let today: Int64 = local - local % 86_400 + written
        let isToday: Bool = today > local || zone.instants(showing: today).contains { $0 > now }
        return try first(of: zone.instants(showing: isToday ? today : today + 86_400), after: now)
    }

    /// Parses a past time. A time without a date means its latest occurrence, and a date alone means its midnight. If a local time occurs
    /// twice, the first occurrence is used.
    ///
    /// - Parameter start: the start of the period that this time ends. A time without a date then means its first occurrence after `start`.
    public static func parsePast(_ text: String, zone: ZoneRules?, now: Int64, ending start: Int64? = nil) throws(Refusal) -> Int64 {
        var text: String = text
        for (daysAgo, word) in ["today", "yesterday"].enumerated() where text.lowercased().hasPrefix(word) {
            let day: Int64 = now + (zone?.offset(at: now).seconds ?? 0) - Int64(daysAgo) * 86_400
            text = "\(Timestamp(milliseconds: day * 1_000).description.prefix(10))\(text.dropFirst(word.count))"
        }
        let (written, east, hasDate): Parts = try parts(of: seconds("\(text)T00:00:00Z") == nil ? text : text + " 00:00")
        if let east { return written - east }
        guard let zone else { throw Refusal(text: "has no offset, and TZ names no time zone that is installed") }
        let local: Int64 = (start ?? now) + zone.offset(at: start ?? now).seconds
        let today: Int64 = local - local % 86_400 + written
        let last: Int64 = today > local ? today - 86_400 : today
        let shown: Int64 = hasDate ? written : start == nil ? last : last + 86_400
        // If daylight saving skips this local time, convert it with the UTC offset of the day before.
        return zone.instants(showing: shown).first { $0 > start ?? .min } ?? shown - zone.offset(at: shown - 86_400).seconds
    }

    /// Reads a time before now as journalctl and git do: `2 hours ago`, `1h 30min ago`, `2.weeks.ago`, `-2h` or `now`.
    public static func secondsAgo(_ text: String) -> Int64? {
        var rest: Substring = text.lowercased()[...]
        if rest == "now" { return 0 }
        rest = rest.hasSuffix("ago") ? rest.dropLast(3) : rest.dropFirst(rest.hasPrefix("-") ? 1 : 0)
        func take(while fits: (Character) -> Bool) -> Substring {
            let part: Substring = rest.prefix(while: fits)
            rest = rest.dropFirst(part.count).drop { " .,".contains($0) }
            return part
        }
        var total: Double = 0
        repeat {
            let number: Substring = take { $0.isNumber || $0 == "." }
            let count: Double? = number.isEmpty ? (["a", "an"].contains(take(while: \.isLetter)) ? 1 : nil) : Double(number)
            let word: String = String(take(while: \.isLetter))
            guard let count, let unit = units.first(where: { $0.words.contains(word) }) else { return nil }
            total += count * unit.seconds
        } while !rest.isEmpty
        return Int64(exactly: total.rounded())
    }

    /// The time units that `secondsAgo` accepts. Source: systemd.time(7), whose month has 30.44 days.
    private static let units: [(words: [String], seconds: Double)] = [
        (["s", "sec", "secs", "second", "seconds"], 1), (["m", "min", "mins", "minute", "minutes"], 60),
        (["h", "hr", "hrs", "hour", "hours"], 3_600), (["d", "day", "days"], 86_400), (["w", "week", "weeks"], 604_800),
        (["month", "months"], 2_629_800), (["y", "year", "years"], 31_557_600),
    ]

    /// A parsed time. `written` is the time in seconds, read as if it were UTC. `east` is the UTC offset in seconds, if the text has one.
    private typealias Parts = (written: Int64, east: Int64?, hasDate: Bool)

    private static func parts(of text: String) throws(Refusal) -> Parts {
        let upper: String = text.uppercased()
        let separator: String.Index? = upper.firstIndex { "T ".contains($0) }
        let date: Substring? = separator.map { upper[..<$0] }
        let rest: Substring = separator.map { upper[$0...].dropFirst() } ?? upper[...]
        let clock: Substring = rest.prefix { !"Z+-".contains($0) }
        let suffix: Substring = rest.dropFirst(clock.count)
        let full: String = (clock.dropFirst().first == ":" ? "0" : "") + clock + (clock.count <= 5 ? ":00" : "")
        let distance: Substring = suffix.count == 5 ? suffix.dropFirst().prefix(2) + ":" + suffix.suffix(2) : suffix.dropFirst()
        let east: Int64? = suffix == "Z" ? 0 : seconds("1970-01-01T\(distance):00Z").map { suffix.first == "-" ? -$0 : $0 }
        guard let written = seconds("\(date ?? "1970-01-01")T\(full)Z"), suffix.isEmpty || (east != nil && date != nil),
            suffix.first != "Z" || suffix.count == 1
        else {
            throw Refusal(text: "is no time such as 02:00, \"2027-03-01 02:00\" or 2027-03-01T02:00:00+01:00")
        }
        return (written, east, date != nil)
    }

    private static func seconds(_ text: String) -> Int64? { Timestamp(text).map { $0.milliseconds / 1_000 } }

    private static func first(of instants: [Int64], after now: Int64) throws(Refusal) -> Int64 {
        if let instant = instants.first(where: { $0 > now }) {
            guard instant - now <= Self.maximumDays * 86_400 else { throw Refusal(text: "is more than \(Self.maximumDays) days ahead") }
            return instant
        }
        throw Refusal(text: instants.isEmpty ? "does not exist on that day, because the clocks skip it" : "is in the past")
    }
}
