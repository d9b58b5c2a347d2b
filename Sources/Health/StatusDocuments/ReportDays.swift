/// The range of whole UTC days that a command or an API request selects for an uptime report.
public struct ReportDays: Equatable, Sendable {
    /// The midnight at which the first day begins.
    public let start: Timestamp
    /// The midnight at which the last day begins; nil for today.
    private let last: Timestamp?

    public static let dayMilliseconds: Int64 = 86_400_000

    public struct RequestError: Error, Equatable {
        public let text: String
    }

    /// Returns nil if none of `month`, `from` and `to` is given.
    ///
    /// - Parameters:
    ///   - month: such as `2026-11`.
    ///   - from: the first day, such as `2026-11-01`.
    ///   - to: the last day, which is included.
    ///   - prefix: the text that error messages put before the option names `month`, `from` and `to`, such as `--`.
    public init?(month: String?, from: String?, to: String?, prefix: String = "") throws(RequestError) {
        func midnight(_ name: String, _ text: String, suffix: String = "", example: String = "2026-11-30") throws(RequestError) -> Timestamp
        {
            if let time = Timestamp(text + suffix + "T00:00:00Z") { return time }
            throw RequestError(text: "\(prefix)\(name) is \"\(text.prefix(40))\"; allowed is a date such as \(example)".printable)
        }
        if let month {
            guard from == nil, to == nil else { throw RequestError(text: "give either \(prefix)month, or \(prefix)from and \(prefix)to") }
            start = try midnight("month", month, suffix: "-01", example: "2026-11")
            last = (28...31).compactMap { Timestamp("\(month)-\($0)T00:00:00Z") }.last
        } else if let from {
            start = try midnight("from", from)
            last = try to.map { text throws(RequestError) in try midnight("to", text) }
            if let last, last < start { throw RequestError(text: "\(prefix)to is before \(prefix)from") }
        } else if to != nil {
            throw RequestError(text: "\(prefix)to needs \(prefix)from")
        } else {
            return nil
        }
    }

    /// The midnight at which the last day begins.
    public func lastDay(now: Timestamp) -> Timestamp {
        last ?? max(start, Timestamp(milliseconds: now.milliseconds - now.milliseconds % Self.dayMilliseconds))
    }
}

extension Timestamp {
    /// The UTC day, such as `2026-03-01`.
    public var date: String { String(description.prefix { $0 != "T" }) }
}
