import StatusDocuments

/// Uptime as `watch uptime --csv` prints it. Source: RFC 4180, with Unix line ends.
enum UptimeCSV {
    private static let header: String =
        "kind,name,title,targets,period,uptime_percent,outages,up_seconds,down_seconds,maintenance_seconds,no_data_seconds,"
        + "not_covered_seconds,p50_seconds,p95_seconds,failed_percent"

    static func lines(_ found: UptimeDocument, withNodes: Bool) -> [String] {
        let period: String = found.from.map { "\($0)/\(found.to ?? "")" } ?? found.window
        func line(_ kind: String, _ row: UptimeDocument.Row) -> String {
            let uptime: UptimeTotalsDocument = row.uptime
            let names: [String] = [kind, text(row.name), text(row.title ?? row.name), "\(row.targets ?? 1)", text(period)]
            let result: [String] = [String(UptimeText.percent(uptime.ratio).dropLast()), "\(uptime.outages)"]
            let times: [Double?] = [
                uptime.upSeconds, uptime.downSeconds, uptime.maintenanceSeconds, uptime.noDataSeconds,
                found.periodSeconds.map(row.uncoveredSeconds),
            ]
            return (names + result + times.map(number) + cells(row.responseTimes)).joined(separator: ",")
        }
        return [header] + found.targets.map { line("target", $0) } + (found.groups ?? []).map { line("group", $0) }
            + (withNodes ? found.nodes : []).map { line("node", $0) }
    }

    private static func number(_ value: Double?) -> String { value.map { "\($0)" } ?? "" }

    /// The share of failed probes has three decimals, and is 0 only if no probe has failed.
    private static func cells(_ times: ResponseTimesDocument?) -> [String] {
        guard let times else { return ["", "", ""] }
        return [
            times.p50IsTimeout == true ? ResponseTimesText.timeout : number(times.p50Seconds),
            times.p95IsTimeout == true ? ResponseTimesText.timeout : number(times.p95Seconds),
            String(UptimeText.percent(times.failedRatio > 0 ? max(times.failedRatio, 0.000_01) : 0).dropLast()),
        ]
    }

    /// Quotes a text cell.
    /// A spreadsheet evaluates a cell that starts with `=`, `+`, `-` or `@` even in quotes, so such a cell gets a leading apostrophe.
    private static func text(_ value: String) -> String {
        let scalars: String.UnicodeScalarView = value.printable.unicodeScalars
        let isFormula: Bool = scalars.first { !$0.properties.isWhitespace }.map("=+-@".unicodeScalars.contains) ?? false
        return "\"" + (isFormula ? "'" : "") + scalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined() + "\""
    }
}
