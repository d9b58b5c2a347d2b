package import ClusterHealth
import RaftCore
package import StatusDocuments

/// The period that `/api/v1/uptime` reports on.
package enum UptimePeriod {
    case last(UptimeWindow)
    case days(ReportDays)

    /// Parses the period from the query parameters `for`, `month`, `from` and `to`.
    ///
    /// - Parameter value: returns the value of the named query parameter.
    package init(query value: (String) -> String?) throws(TargetsQuestion.RequestError) {
        let days: ReportDays?
        do {
            days = try ReportDays(month: value("month"), from: value("from"), to: value("to"))
        } catch {
            throw TargetsQuestion.RequestError(text: error.text)
        }
        if let days {
            guard value("for") == nil else { throw TargetsQuestion.RequestError(text: "for ends now, so it excludes month, from and to") }
            self = .days(days)
            return
        }
        let text: String = value("for") ?? UptimeWindow.month.rawValue
        guard let window = UptimeWindow(rawValue: text) else {
            throw TargetsQuestion.RequestError(text: "for is \"\(text)\"; allowed are \(Words.list(UptimeWindow.allCases.map(\.rawValue)))")
        }
        self = .last(window)
    }

    /// The period as a range of milliseconds before `wall`, the time of the latest round. It is clamped to the time that the history keeps.
    func ages(at wall: WallTime) -> Range<Int64> {
        switch self {
        case .last(let window): return 0..<window.milliseconds
        case .days(let days):
            let now: Timestamp = Timestamp(milliseconds: max(0, wall.milliseconds))
            let day: Int64 = ReportDays.dayMilliseconds
            // Limit the period to the recent UTC days for which the history of every target is exact.
            let kept: Int64 = now.milliseconds % day + UptimeWindow.quarter.milliseconds - day
            let youngest: Int64 = now.milliseconds - days.lastDay(now: now).milliseconds - day
            return (youngest..<now.milliseconds - days.start.milliseconds).clamped(to: 0..<kept)
        }
    }

    /// Names the period in a document.
    ///
    /// - Parameter covered: how many milliseconds of the period the longest history covers; nil when nothing matches.
    func describe(in document: inout UptimeDocument, covered: Int64?, at wall: WallTime) {
        let (length, whole): (Int64, Int64)
        switch self {
        case .last(let window):
            // The history is kept in steps and may fall slightly short, so 95% counts as the whole period.
            document.window = window.rawValue
            length = window.milliseconds
            whole = window.milliseconds * 95 / 100
        case .days(let days):
            let last: Timestamp = days.lastDay(now: Timestamp(milliseconds: wall.milliseconds))
            length = last.milliseconds - days.start.milliseconds + ReportDays.dayMilliseconds
            document.window = "\(length / ReportDays.dayMilliseconds)d"
            whole = length
            document.from = days.start.date
            document.to = last.date
        }
        document.periodSeconds = Double(length) / 1_000
        if let covered, covered < whole { document.coveredSeconds = Double(covered) / 1_000 }
    }
}

extension UptimeLedger {
    /// Sums the uptime of a target or member over a past period.
    ///
    /// - Parameter ages: milliseconds before the last round.
    func totals(of id: UInt64, ages: Range<Int64>) -> UptimeTotals {
        guard !ages.isEmpty else { return UptimeTotals() }
        var sum: UptimeTotals = totals(of: id, last: ages.upperBound)
        if ages.lowerBound > 0 { sum -= totals(of: id, last: ages.lowerBound) }
        return sum
    }
}
