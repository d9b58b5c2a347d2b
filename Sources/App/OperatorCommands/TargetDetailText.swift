import StatusDocuments

/// One target as `watch show` prints it.
struct TargetDetailText {
    let detail: TargetDetailDocument
    let colour: TextColour
    /// The current time since 1970, used to show how long the state has lasted.
    let nowMilliseconds: Int64

    var lines: [String] {
        let parts: [[String]] = [[headline] + advice, facts, probers, addresses, failures, responseTimes, windows, outages]
        return Array(parts.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var headline: String {
        let target = detail.target
        let isInMaintenance = target.state == "maintenance"
        var text =
            "\(target.title ?? target.name) \(detail.isStale ? "was last" : "is") \(isInMaintenance ? "in maintenance" : target.state)"
        if isInMaintenance, target.isUp == false { text += " and down" }
        if target.isFlapping { text += " (flapping)" }
        if let reason = target.reason { text += ": \(target.cause ?? Words.reason(reason))" }
        if let warnings = target.warnings { text += ". Warning: " + warnings.map(WarningDocument.words).joined(separator: ", ") }
        if detail.isStale { text += ". The node has no current view." }
        let levels = ["up": target.warnings == nil ? "ok" : "warning", "down": "critical", "maintenance": "notice"]
        return colour.bold(colour.text(text.printable, level: detail.isStale ? "warning" : levels[target.state] ?? "warning"))
    }

    private var advice: [String] {
        [detail.target.isUp == nil ? detail.target.detail : nil, detail.target.page?.text, detail.fallback, detail.hint].compactMap {
            $0?.printable
        }
    }

    private var facts: [String] {
        let target = detail.target
        let since = target.since.map { "\($0) (\(Words.span(seconds: Double(nowMilliseconds - $0.milliseconds) / 1_000)))" }
        let note: String = detail.certificateNote.map { "; " + $0 } ?? ""
        let certificate = detail.certificateExpires.map { "\($0.milliseconds < nowMilliseconds ? "expired" : "expires") \($0)\(note)" }
        let probing: [(String, String?)] = [
            ("Name", target.title.map { _ in target.name }), ("Since", since), ("Address", target.address), ("Module", detail.module),
            ("Labels", target.labels.text), ("Probers", target.labels.labels.first { $0.name == "quorum_probers" }?.value),
        ]
        let others: [(String, String?)] = [
            ("Certificate", certificate), ("Traffic", detail.traffic?.summary), ("Hold", detail.hold),
            ("Maintenance", target.maintenance.map { "until \($0.until): \($0.reason)" }),
        ]
        let facts: [(String, String?)] = probing + checks + others
        return TextColumns.lines(facts.map { [$0, $1?.printable ?? ""] }.filter { !$0[1].isEmpty })
    }

    /// A row for each line of each check. A check's further lines are indented.
    private var checks: [(String, String?)] {
        let lines: [String] = (detail.checks ?? []).flatMap { (check: String) -> [String] in
            check.split(whereSeparator: \.isNewline).enumerated().map { ($0.offset == 0 ? "" : "  ") + String($0.element) }
        }
        return lines.enumerated().map { ($0.offset == 0 ? "Checks" : "", $0.element) }
    }

    private var probers: [String] {
        let rows: [[String]] = detail.probers.map { prober in
            let phases = prober.phases.map { "\($0.name) \(milliseconds($0.seconds))" }.joined(separator: ", ")
            return [
                prober.name, prober.result.replacing("_", with: " "), prober.latencySeconds.map(milliseconds) ?? "-",
                UptimeText.span(prober.ageSeconds ?? 0), phases.isEmpty ? "-" : phases,
                prober.detail ?? prober.reason.map(Words.reason) ?? "",
            ]
        }
        return table(["PROBER", "RESULT", "LATENCY", "AGE", "PHASES", "DETAIL"], rows)
    }

    private var addresses: [String] {
        let rows: [[String]] = detail.probers.flatMap { prober in
            (prober.addresses ?? []).map { (one: ProberDocument.Address) -> [String] in
                let result: String = one.reason.map { Words.failure($0) } ?? (one.ageSeconds == nil ? "not visited yet" : "success")
                let age: String = one.ageSeconds.map { UptimeText.span($0) } ?? "-"
                let name: String = one.address + (one.host.map { " of \($0.printable)" } ?? "")
                return [name, prober.name, result, age, one.certificateExpires?.description ?? "-"]
            }
        }
        return table(["ADDRESS", "PROBER", "LAST RESULT", "AGE", "CERTIFICATE EXPIRES"], rows.sorted { $0[0] < $1[0] })
    }

    /// The table of last failures, with a row for each prober that has seen a failure.
    private var failures: [String] {
        let rows: [[String]] = detail.probers.compactMap { prober in
            guard let failure = prober.lastFailure, let recent = prober.recent else { return nil }
            let share: String = "\(recent.count { $0.result == "failure" }) of \(recent.count)"
            return [prober.name, share, UptimeText.span(failure.ageSeconds) + " ago", failure.detail ?? Words.reason(failure.reason)]
        }
        return table(["PROBER", "FAILED", "LAST FAILURE", "DETAIL"], rows)
    }

    /// Each prober's last 24 hours.
    private var responseTimes: [String] {
        let rows: [[String]] = detail.probers.compactMap { prober in
            prober.responseTimes.map { [prober.name] + ResponseTimesText.cells($0) + [Words.number($0.probes)] }
        }
        return table(["PROBER"] + ResponseTimesText.heads + ["PROBES IN 24 H"], rows)
            + ResponseTimesText.notes(missing: detail.missingProbers, isExample: detail.isExample)
    }

    private var windows: [String] {
        guard let history = detail.history else { return ["The uptime history starts once the cluster has a leader."] }
        return UptimeText.table("LAST", history.windows.map { UptimeDocument.Row(name: $0.window, uptime: $0.uptime) })
    }

    private var outages: [String] {
        let rows: [[String]] = (detail.history?.outages ?? []).map {
            [$0.start.description, $0.end?.description ?? "ongoing", UptimeText.span($0.downSeconds), Words.reason($0.reason)]
        }
        return table(["OUTAGE", "END", "DOWN", "REASON"], rows)
    }

    private func table(_ head: [String], _ rows: [[String]]) -> [String] {
        rows.isEmpty ? [] : TextColumns.lines([head] + rows.map { $0.map(\.printable) })
    }

    private func milliseconds(_ seconds: Double) -> String { "\((seconds * 10_000).rounded() / 10) ms" }
}
