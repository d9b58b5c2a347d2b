import StatusDocuments

/// Uptime as `watch uptime` prints it.
enum UptimeText {
    static func lines(_ found: UptimeDocument) -> [String] {
        var lines = found.isStale ? ["The period ends at the node's last view, which is not current.", ""] : []
        let rows = found.groups ?? found.targets
        if found.total == 0 {
            lines.append("no targets found")
        } else {
            let count = "\(Words.number(found.total)) \(found.total == 1 ? "target" : "targets")"
            let window: String = found.window.printable
            let period: String =
                found.coveredSeconds.map { "\(Words.span(seconds: $0)) (there is no history for all of \(window))" } ?? window
            lines += ["Uptime of \(count) in the last \(period): \(percent(found.uptime.ratio))", ""]
            lines += table(found.group?.uppercased() ?? "TARGET", rows)
            if rows.reduce(0, { $0 &+ ($1.targets ?? 1) }) < found.total { lines.append("--limit shows more") }
        }
        return lines + [""] + table("NODE", found.nodes)
    }

    static func table(_ head: String, _ rows: [UptimeDocument.Row]) -> [String] {
        let hasGroups = rows.contains { $0.targets != nil }
        var cells = [[head, "TARGETS", "UPTIME", "OUTAGES", "DOWN", "MAINTENANCE", "NO DATA"]]
        for row in rows {
            let uptime = row.uptime
            let spans = [uptime.downSeconds, uptime.maintenanceSeconds, uptime.noDataSeconds].map(span)
            cells.append(
                [row.name.isEmpty ? "(none)" : row.title ?? row.name, "\(row.targets ?? 1)", percent(uptime.ratio), "\(uptime.outages)"]
                    + spans)
        }
        if !hasGroups { for index in cells.indices { cells[index].remove(at: 1) } }
        return TextColumns.lines(cells.map { $0.map(\.printable) })
    }

    static func span(_ seconds: Double) -> String { seconds <= 0 ? "-" : seconds < 1 ? "<1 s" : Words.span(seconds: seconds) }

    /// Only a period without downtime shows 100.
    static func percent(_ ratio: Double?) -> String {
        guard let ratio else { return "-" }
        let thousandths = ratio >= 1 ? 100_000 : min(99_999, Int((max(0, ratio) * 100_000).rounded()))
        return "\(thousandths / 1_000).\(String(1_000 + thousandths % 1_000).dropFirst())%"
    }
}
