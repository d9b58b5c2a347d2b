import DocumentFiles
import StatusDocuments

/// A time zone, from the system's zone files. Times are seconds since 1970.
///
/// Foundation has only the rules of the day when the toolchain was built, and glibc only one zone for the whole process.
/// Source: RFC 9636, the Time Zone Information Format.
public struct ZoneRules: Sendable {
    public struct Offset: Equatable, Sendable {
        /// The offset from UTC, positive east of Greenwich.
        public let seconds: Int64
        public let abbreviation: String
    }

    /// The changes of the offset, sorted by time. The first one is at `Int64.min`.
    private let changes: [(time: Int64, offset: Offset)]
    /// The rule for the time after the last change.
    private let yearly: YearlyRule?

    public static let utc: ZoneRules = ZoneRules(changes: [(.min, Offset(seconds: 0, abbreviation: "UTC"))], yearly: nil)

    private init(changes: [(time: Int64, offset: Offset)], yearly: YearlyRule?) {
        self.changes = changes
        self.yearly = yearly
    }

    /// The path of the zone file for a name such as `Europe/Berlin`; nil if the name is malformed.
    static func path(of name: String, environment: [String: String]) -> String? {
        let isName: Bool =
            name.first?.isLetter == true && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/_+-".contains($0)) }
        return isName ? "\(environment["TZDIR"] ?? "/usr/share/zoneinfo")/\(name)" : nil
    }

    /// Returns the time zone that `TZ` names, or the machine's zone if `TZ` is unset. Returns nil if `TZ` names an unknown zone.
    public static func local(environment: [String: String]) -> ZoneRules? {
        guard let text = environment["TZ"] else { return ZoneRules(path: "/etc/localtime") ?? .utc }
        let name: String = String(text.trimmingPrefix(":"))
        if name.isEmpty || name == "UTC" { return .utc }
        let file: String? = name.hasPrefix("/") ? name : path(of: name, environment: environment)
        return file.flatMap { ZoneRules(path: $0) } ?? YearlyRule(name[...]).map { ZoneRules(changes: utc.changes, yearly: $0) }
    }

    /// Reads a zone file, blocking on disk I/O. Returns nil if the file is missing or invalid.
    init?(path: String) {
        guard case .success(let bytes) = Result(catching: { try ListFile.bytes(path, maximumBytes: 1 << 20) }) else { return nil }
        self.init(bytes: bytes)
    }

    /// Parses a zone file. Returns nil if it is invalid, or if it counts leap seconds, which the system's clock does not.
    init?(bytes: [UInt8]) {
        func number(at start: Int, width: Int) -> Int64 {
            bytes[start + 1..<start + width].reduce(Int64(Int8(truncatingIfNeeded: bytes[start]))) { $0 << 8 | Int64($1) }
        }
        func block(at start: Int, width: Int) -> (times: Int, types: Int, letters: Int, end: Int)? {
            guard start + 44 <= bytes.count, bytes[start...].starts(with: "TZif".utf8), bytes[start + 4] != 0 else { return nil }
            let counts: [Int] = (0..<6).map { Int(number(at: start + 20 + 4 * $0, width: 4)) }
            let end: Int = start + 44 + counts[0] + counts[1] + counts[3] * (width + 1) + counts[4] * 6 + counts[5]
            return counts.allSatisfy { $0 >= 0 } && counts[2] == 0 && end <= bytes.count ? (counts[3], counts[4], counts[5], end) : nil
        }
        // Skip the file's first data block, which has 32-bit times. The second block has the same data with 64-bit times.
        guard let first = block(at: 0, width: 4), let second = block(at: first.end, width: 8), second.types > 0 else { return nil }
        let times: Int = first.end + 44
        let kinds: Int = times + 8 * second.times
        let types: Int = times + 9 * second.times
        let letters: ArraySlice<UInt8> = bytes[(types + 6 * second.types)...].prefix(second.letters)
        let offsets: [Offset] = (0..<second.types).map { type in
            let name: ArraySlice<UInt8> = letters.dropFirst(Int(bytes[types + 6 * type + 5])).prefix { $0 != 0 }
            return Offset(seconds: number(at: types + 6 * type, width: 4), abbreviation: String(decoding: name, as: UTF8.self).printable)
        }
        guard bytes[kinds..<types].allSatisfy({ Int($0) < offsets.count }), offsets.allSatisfy({ abs($0.seconds) < 86_400 }) else {
            return nil
        }
        changes = [(.min, offsets[0])] + (0..<second.times).map { (number(at: times + 8 * $0, width: 8), offsets[Int(bytes[kinds + $0])]) }
        let footer: String = String(decoding: bytes[second.end...], as: UTF8.self)
        guard footer.utf8.count >= 2, footer.first == "\n", footer.last == "\n" else { return nil }
        yearly = YearlyRule(footer.dropFirst().dropLast())
        guard yearly != nil || footer == "\n\n" else { return nil }
    }

    public func offset(at time: Int64) -> Offset {
        var low: Int = 0
        var high: Int = changes.count
        while high - low > 1 {
            let middle: Int = (low + high) / 2
            if changes[middle].time <= time { low = middle } else { high = middle }
        }
        return high == changes.count ? yearly?.offset(at: time) ?? changes[low].offset : changes[low].offset
    }

    /// The instants at which the clocks show a local time, in ascending order. A skipped hour has none, and a repeated hour has two.
    func instants(showing local: Int64) -> [Int64] {
        let around: Set<Int64> = [offset(at: local - 86_400).seconds, offset(at: local + 86_400).seconds]
        return around.filter { offset(at: local - $0).seconds == $0 }.map { local - $0 }.sorted()
    }

    /// Formats a time in this zone, such as `Sun 2027-03-28 03:00 CEST (+02:00)`.
    public func text(of time: Int64) -> String {
        let offset: Offset = offset(at: time)
        let local: String = Timestamp(milliseconds: (time + offset.seconds) * 1_000).description
        let weekday: String = CalendarInterval.weekdayNames[Int(CivilDate(daysSince1970: (time + offset.seconds) / 86_400).weekday)]
        let clock: Substring = local.dropFirst(11).prefix((time + offset.seconds) % 60 == 0 ? 5 : 8)
        let distance: Substring = Timestamp(milliseconds: abs(offset.seconds) * 1_000).description.dropFirst(11).prefix(5)
        let numeric: String = "\(offset.seconds < 0 ? "-" : "+")\(distance)"
        let name: String = offset.abbreviation
        let zone: String = name == "UTC" && offset.seconds == 0 ? name : name.first?.isLetter == true ? "\(name) (\(numeric))" : numeric
        return "\(weekday.prefix(1).uppercased())\(weekday.dropFirst().prefix(2)) \(local.prefix(10)) \(clock) \(zone)"
    }
}
