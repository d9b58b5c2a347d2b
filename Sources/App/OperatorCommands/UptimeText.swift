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
        }
        return lines + [""] + table("NODE", found.nodes, periodSeconds: length)
    }

    /// What a reader of the rows alone would miss.
    static func notes(_ found: UptimeDocument) -> [String] {
        let partial: String? = found.coveredSeconds.map { _ in "Uptime \(period(of: found))." }
        return [found.isStale ? staleNote : nil, found.total == 0 ? "no targets found" : partial, found.isCut ? limitNote : nil].compactMap
        { $0 }
    }

    private static let staleNote: String = "The history ends at the node's last view, which is not current."
    private static let limitNote: String = "--limit shows more"

    private static func period(of found: UptimeDocument) -> String {
        let (window, covered): (String, String?) = (found.window.printable, found.coveredSeconds.map(Words.span))
        guard let from = found.from, let to = found.to else {
            return "in the last " + (covered.map { "\($0) (there is no history for all of \(window))" } ?? window)
        }
        let part: String? = found.coveredSeconds == 0 ? "none of it" : covered.map { "only \($0) of \(window)" }
        return "from \(from) to \(to) UTC".printable + (part.map { " (the history covers \($0))" } ?? "")
    }

    /// - Parameter periodSeconds: adds a column if a row's history covers less.
    static func table(_ head: String, _ rows: [UptimeDocument.Row], periodSeconds: Double? = nil) -> [String] {
        let hasGroups = rows.contains { $0.targets != nil }
        let hasGaps: Bool = rows.contains { $0.uncoveredSeconds(of: periodSeconds ?? 0) > 0 }
        var cells = [[head, "TARGETS", "UPTIME", "OUTAGES", "DOWN", "MAINTENANCE", "NO DATA", "NOT COVERED"]]
        for row in rows {
            let uptime = row.uptime
            let spans = [uptime.downSeconds, uptime.maintenanceSeconds, uptime.noDataSeconds, row.uncoveredSeconds(of: periodSeconds ?? 0)]
            cells.append(
                [row.name.isEmpty ? "(none)" : row.title ?? row.name, "\(row.targets ?? 1)", percent(uptime.ratio), "\(uptime.outages)"]
                    + spans.map(span))
        }
        if !hasGroups { for index in cells.indices { cells[index].remove(at: 1) } }
        return TextColumns.lines(cells.map { $0.dropLast(hasGaps ? 0 : 1).map(\.printable) })
    }

    static func span(_ seconds: Double) -> String { seconds <= 0 ? "-" : seconds < 1 ? "<1 s" : Words.span(seconds: seconds) }

    /// Only a period without downtime shows 100.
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
    /// The time of a period that is outside the history, added up over a group's targets.
    func uncoveredSeconds(of periodSeconds: Double) -> Double {
        let covered: Double = uptime.upSeconds + uptime.downSeconds + uptime.maintenanceSeconds + uptime.noDataSeconds
        return max(0, ((periodSeconds * Double(targets ?? 1) - covered) * 1_000).rounded() / 1_000)
    }
}
