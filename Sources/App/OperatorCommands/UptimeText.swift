import StatusDocuments

/// Uptime as `watch uptime` prints it.
enum UptimeText {
    static func lines(_ found: UptimeDocument) -> [String] {
        var lines = found.isStale ? [staleNote, ""] : []
        let rows = found.groups ?? found.targets
        let length: Double? = found.from == nil ? nil : found.periodSeconds
        if found.total == 0 {
            lines.append("no targets found")
            if found.from != nil { lines += ["", "Uptime of the nodes \(period(of: found))"] }
        } else {
            let count = "\(Words.number(found.total)) \(found.total == 1 ? "target" : "targets")"
            lines += ["Uptime of \(count) \(period(of: found)): \(percent(found.uptime.ratio))", ""]
            lines += table(found.group?.uppercased() ?? "TARGET", rows, periodSeconds: length)
            if found.isCut { lines.append(limitNote) }
            lines += ResponseTimesText.notes(of: found)
            lines += outages(found)
        }
        return lines + [""] + table("NODE", found.nodes, periodSeconds: length)
    }

    /// The caveats that the CSV rows do not show, such as a stale view or a truncated list.
    static func notes(_ found: UptimeDocument) -> [String] {
        let partial: String? = found.coveredSeconds.map { _ in "Uptime \(period(of: found))." }
        let caveats: [String?] = [
            found.isStale ? staleNote : nil, found.total == 0 ? "no targets found" : partial, found.isCut ? limitNote : nil,
        ]
        return caveats.compactMap { $0 } + ResponseTimesText.notes(of: found)
    }

    private static let staleNote: String = "The history ends at the node's last view, which is not current."
    private static let limitNote: String = "--limit shows more"

    private static func period(of found: UptimeDocument) -> String {
        let window: String = found.window.printable
        let covered: String? = found.coveredSeconds.map(Words.span)
        guard let from = found.from, let to = found.to else {
            return "in the last " + (covered.map { "\($0) (there is no history for all of \(window))" } ?? window)
        }
        let part: String? = found.coveredSeconds == 0 ? "none of it" : covered.map { "only \($0) of \(window)" }
        return "from \(from) to \(to) UTC".printable + (part.map { " (the history covers \($0))" } ?? "")
    }

    /// Formats uptime rows as a table, with `head` as the title of the first column. If a row has response times, they come last.
    ///
    /// - Parameter periodSeconds: the length of the period. If a row's history covers less, the table gets the column NOT COVERED.
    static func table(_ head: String, _ rows: [UptimeDocument.Row], periodSeconds: Double? = nil) -> [String] {
        let hasGroups = rows.contains { $0.targets != nil }
        let hasGaps: Bool = rows.contains { $0.uncoveredSeconds(of: periodSeconds ?? 0) > 0 }
        let averaged: [String] = ["OUTAGES", "DOWN", "MAINTENANCE", "NO DATA"].map { hasGroups ? "AVG " + $0 : $0 }
        var cells: [[String]] = [[head, "TARGETS", "UPTIME"] + averaged + ["NOT COVERED"]]
        for row in rows {
            let uptime: UptimeTotalsDocument = row.uptime
            let count: Double = Double(max(1, row.targets ?? 1))
            let name: String = row.name.isEmpty ? "(none)" : row.title ?? row.name
            let spans: [String] = [uptime.downSeconds, uptime.maintenanceSeconds, uptime.noDataSeconds].map { span($0 / count) }
            let uncovered: Double = periodSeconds.map { row.uncoveredSeconds(of: $0) / count / $0 } ?? 0
            cells.append(
                [name, "\(row.targets ?? 1)", percent(uptime.ratio), tenths(Double(uptime.outages) / count)] + spans + [share(uncovered)])
        }
        if !hasGroups { for index in cells.indices { cells[index].remove(at: 1) } }
        let hasTimes: Bool = rows.contains { $0.responseTimes != nil }
        let times: [[String]] = [ResponseTimesText.heads] + rows.map { ResponseTimesText.cells($0.responseTimes) }
        return TextColumns.lines(zip(cells, times).map { $0.dropLast(hasGaps ? 0 : 1).map(\.printable) + (hasTimes ? $1 : []) })
    }

    private static func outages(_ found: UptimeDocument) -> [String] {
        guard let longest = found.longestOutages else { return ["", "This node's version does not list the longest outages."] }
        let rows: [[String]] = longest.map { row in
            let more: [String] = row.targets > row.titles.count ? ["\(Words.number(row.targets - row.titles.count)) more"] : []
            let length: String = span(row.outage.downSeconds) + (row.outage.end == nil ? ", ongoing" : "")
            return [row.outage.start.description, length, Words.list(row.titles + more), Words.reason(row.outage.reason)].map(\.printable)
        }
        var lines: [String] = rows.isEmpty ? [] : TextColumns.lines([["START", "LENGTH", "TARGETS", "CAUSE"]] + rows)
        if let lost = found.targetsWithLostOutages, lost > 0 {
            lines.append(
                "Older outages of \(Words.number(lost)) \(lost == 1 ? "target" : "targets") are no longer stored, but counted above.")
        }
        return lines.isEmpty ? [] : ["", "Longest outages", ""] + lines
    }

    /// Formats a number with at most one decimal. A positive value is never rounded to 0.
    private static func tenths(_ value: Double) -> String {
        let tenths: Int = Int((min(max(0, value), 1e12) * 10).rounded())
        return tenths == 0 && value > 0 ? "<0.1" : "\(tenths / 10)" + (tenths % 10 == 0 ? "" : ".\(tenths % 10)")
    }

    /// Formats a ratio as a percentage. A ratio below 1 is never rounded to 100%.
    static func share(_ ratio: Double) -> String { ratio > 0 ? tenths(ratio < 1 ? min(99.9, 100 * ratio) : 100) + "%" : "-" }

    static func span(_ seconds: Double) -> String { seconds <= 0 ? "-" : seconds < 1 ? "<1 s" : Words.span(seconds: seconds) }

    /// Formats an uptime as a percentage with three decimals. Only a period without downtime shows 100.
    static func percent(_ ratio: Double?) -> String {
        guard let ratio else { return "-" }
        let thousandths = ratio >= 1 ? 100_000 : min(99_999, Int((max(0, ratio) * 100_000).rounded()))
        return "\(thousandths / 1_000).\(String(1_000 + thousandths % 1_000).dropFirst())%"
    }
}

extension UptimeDocument {
    fileprivate var isCut: Bool { (groups ?? targets).reduce(0) { $0 &+ ($1.targets ?? 1) } < total }
}

extension UptimeDocument.Row {
    /// The number of seconds in the period that the uptime history does not cover. For a group, this is the sum over its targets.
    func uncoveredSeconds(of periodSeconds: Double) -> Double {
        let covered: Double = uptime.upSeconds + uptime.downSeconds + uptime.maintenanceSeconds + uptime.noDataSeconds
        return max(0, ((periodSeconds * Double(targets ?? 1) - covered) * 1_000).rounded() / 1_000)
    }
}
