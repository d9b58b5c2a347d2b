/// A point in time in the API's documents: RFC 3339 in UTC with milliseconds, such as `2026-03-01T12:30:05.250Z`.
///
/// All documents write times in this form, and durations as a number of seconds.
public struct Timestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// Milliseconds since 1970-01-01T00:00:00Z, within `range`.
    public let milliseconds: Int64

    /// The years 0 to 9999, which are all that four digits can represent.
    public static let range: ClosedRange<Int64> = -62_167_219_200_000...253_402_300_799_999

    /// - Parameter milliseconds: the time since 1970 UTC. It is clamped to `range`.
    public init(milliseconds: Int64) {
        self.milliseconds = min(max(milliseconds, Timestamp.range.lowerBound), Timestamp.range.upperBound)
    }

    /// Parses the form that `description` writes. The fraction may be absent or have up to nine digits, of which three are used. Returns
    /// nil for any other text, including offsets other than `Z`.
    public init?(_ text: String) {
        var scanner = DigitScanner(text)
        guard let year = scanner.number(4), scanner.take("-"), let month = scanner.number(2), scanner.take("-"),
            let day = scanner.number(2), scanner.take("T"), let hour = scanner.number(2), scanner.take(":"),
            let minute = scanner.number(2), scanner.take(":"), let second = scanner.number(2)
        else { return nil }
        guard (1...12).contains(month), day >= 1, day <= CivilDate.days(ofMonth: month, year: year), hour < 24, minute < 60, second < 60
        else { return nil }
        guard let fraction = scanner.fractionMilliseconds(), scanner.take("Z"), scanner.isAtEnd else { return nil }
        let days = CivilDate(year: year, month: month, day: day).daysSince1970
        milliseconds = (((days * 24 + hour) * 60 + minute) * 60 + second) * 1_000 + fraction
    }

    public static func < (lhs: Timestamp, rhs: Timestamp) -> Bool { lhs.milliseconds < rhs.milliseconds }

    public var description: String { text(separator: "T", hasFraction: true, zone: "Z") }

    /// The time for a reader, such as `2026-03-01 12:30:05 UTC`.
    public var utcText: String { text(separator: " ", hasFraction: false, zone: " UTC") }

    private func text(separator: Unicode.Scalar, hasFraction: Bool, zone: String) -> String {
        let (day, rest) = flooredDivision(milliseconds, 86_400_000)
        let date: CivilDate = CivilDate(daysSince1970: day)
        let seconds: Int64 = rest / 1_000
        var bytes: [UInt8] = []
        func add(_ mark: Unicode.Scalar?, _ number: Int64, width: Int) {
            if let mark { bytes.append(UInt8(ascii: mark)) }
            var left: Int64 = number
            bytes += repeatElement(UInt8(ascii: "0"), count: width)
            for offset in 1...width {
                bytes[bytes.count - offset] += UInt8(left % 10)
                left /= 10
            }
        }
        bytes.reserveCapacity(24)
        add(nil, date.year, width: 4)
        add("-", date.month, width: 2)
        add("-", date.day, width: 2)
        add(separator, seconds / 3_600, width: 2)
        add(":", seconds / 60 % 60, width: 2)
        add(":", seconds % 60, width: 2)
        if hasFraction { add(".", rest % 1_000, width: 3) }
        bytes += zone.utf8
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension Timestamp: Codable {
    /// - Throws: `DecodingError.dataCorrupted` for a text that `init?(_:)` does not accept.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        let text = try container.decode(String.self)
        guard let timestamp = Timestamp(text) else {
            throw DecodingError.dataCorruptedError(
                in: container, debugDescription: "expected a time such as 2026-03-01T12:30:05.250Z, found \(text)")
        }
        self = timestamp
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }
}

/// A day in the proleptic Gregorian calendar.
public struct CivilDate {
    public let year: Int64
    public let month: Int64
    public let day: Int64

    public init(year: Int64, month: Int64, day: Int64) {
        self.year = year
        self.month = month
        self.day = day
    }

    /// The calculation counts years from March, so that the leap day comes last. An era is 400 such years, or 146,097 days.
    public init(daysSince1970 days: Int64) {
        let (era, dayOfEra) = flooredDivision(days + 719_468, 146_097)
        let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthFromMarch = (5 * dayOfYear + 2) / 153
        day = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
        month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
        year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    }

    public var daysSince1970: Int64 {
        let (era, yearOfEra) = flooredDivision(month <= 2 ? year - 1 : year, 400)
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
    }

    /// The day of the week, where 0 is Sunday.
    public var weekday: Int64 { flooredDivision(daysSince1970 + 4, 7).remainder }

    public static func days(ofMonth month: Int64, year: Int64) -> Int64 {
        switch month {
        case 2: return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
        case 4, 6, 9, 11: return 30
        default: return 31
        }
    }
}

/// Reads fixed-width numbers from the front of a text.
private struct DigitScanner {
    private var rest: Substring.UTF8View

    init(_ text: String) { rest = text[...].utf8 }

    var isAtEnd: Bool { rest.isEmpty }

    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard let byte = rest.first, UInt32(byte) == character.value else { return false }
        rest = rest.dropFirst()
        return true
    }

    mutating func number(_ width: Int) -> Int64? {
        let digits = rest.prefix(width)
        guard digits.count == width, digits.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }) else { return nil }
        rest = rest.dropFirst(width)
        return digits.reduce(0) { $0 * 10 + Int64($1 - 0x30) }
    }

    /// Reads a fraction of a second, in milliseconds. Returns 0 if there is no fraction, and nil if the point is followed by no digit or by
    /// more than nine.
    mutating func fractionMilliseconds() -> Int64? {
        guard take(".") else { return 0 }
        let width = rest.prefix { $0 >= 0x30 && $0 <= 0x39 }.count
        guard (1...9).contains(width), let digits = number(width) else { return nil }
        var scaled = digits
        for _ in 0..<max(0, 3 - width) { scaled *= 10 }
        for _ in 0..<max(0, width - 3) { scaled /= 10 }
        return scaled
    }
}

private func flooredDivision(_ dividend: Int64, _ divisor: Int64) -> (quotient: Int64, remainder: Int64) {
    let (quotient, remainder) = dividend.quotientAndRemainder(dividingBy: divisor)
    return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
}
