import Diagnostics
import StatusDocuments

/// Targets as `status` and `watch list` print them.
struct TargetsText {
    let colour: TextColour
    /// The current time since 1970, used to show how long a state has lasted.
    let nowMilliseconds: Int64

    /// The most rows of targets that `status` prints.
    static let shortest = 20
    /// The request path for the targets that are not up, or are flapping or have a warning. Targets that went down together form one group,
    /// and so does a rack in maintenance.
    static let worst: String = "/api/v1/targets?state=down,unknown,flapping,maintenance,warning&fold=true&limit=\(shortest)"

    /// The targets' part of `status`: the counts, and then the worst targets.
    ///
    /// - Parameter found: the response to `worst`, or nil if there was none.
    func summary(_ summary: TargetsSummaryDocument, _ found: TargetsDocument?) -> [String] {
        let counts = [colour.bold(TargetsText.counts(summary.counts))]
        // While all targets are unknown, none is worse than another, so print only the counts.
        guard let found, summary.counts.unknown < summary.counts.total else { return counts }
        let groups = (found.groups ?? []).prefix(TargetsText.shortest / 2)
        let targets = found.targets.prefix(TargetsText.shortest - groups.count)
        guard !groups.isEmpty || !targets.isEmpty else { return counts }
        let rows =
            groups.filter { !$0.isInMaintenance }.map(row) + self.rows(Array(targets), obstacle: summary.obstacle)
            + groups.filter(\.isInMaintenance).map(row)
        let lines = TextColumns.lines([["TARGET", "STATE", "NOTE"]] + rows.map { $0.cells.map(\.printable) })
        let left = found.total - targets.reduce(0) { $0 + 1 + ($1.page?.waitingTargets ?? 0) } - groups.reduce(0) { $0 + $1.folded }
        let more = left > 0 ? ["and \(Words.number(left)) more: quorum-exporter watch list"] : []
        return counts + [lines[0]] + zip(lines.dropFirst(), rows).map { colour.text($0, level: $1.level) } + more
    }

    /// The counts that `status` prints while the node's view is stale.
    func lastKnown(_ summary: TargetsSummaryDocument) -> String { "Last known states of " + TargetsText.counts(summary.counts) }

    /// The counts in one line, such as `10,000 targets: 23 down, 9,977 up`.
    static func counts(_ counts: TargetCountsDocument) -> String {
        let parts = [
            (counts.down, "down"), (counts.unknown, "unknown"), (counts.flapping, "flapping"), (counts.maintenance, "in maintenance"),
            (counts.up - counts.flapping, "up"),
        ].filter { $0.0 > 0 }
        let all = "\(Words.number(counts.total)) \(counts.total == 1 ? "target" : "targets")"
        let warned: String = counts.warning.map { "; \(Words.number($0)) with \($0 == 1 ? "a warning" : "warnings")" } ?? ""
        return parts.isEmpty ? all : all + ": " + parts.map { "\(Words.number($0)) \($1)" }.joined(separator: ", ") + warned
    }

    private func row(_ group: TargetGroupDocument) -> (level: String, cells: [String]) {
        if group.isInMaintenance {
            let note = group.maintenance.map { "Until \($0.until): \($0.reason)." } ?? ""
            return ("notice", ["\(group.label) \(group.value)", "maintenance of all \(Words.number(group.counts.total))", note])
        }
        let state = "\(Words.number(group.folded)) of \(Words.number(group.counts.total)) down\(span(group.since))"
        let reasons: [String] = group.reasons ?? group.reason.map { [$0] } ?? []
        let cause: String = group.cause ?? reasons.map(Words.reason).joined(separator: ", ")
        return ("critical", ["\(group.label) \(group.value)", state, cause + words(group.page)])
    }

    /// Returns the table rows for the targets. Three or more targets that are unknown for the same cause share one row. That row says "see
    /// above" if its cause is `obstacle`, which the headline already shows.
    private func rows(_ targets: [TargetDocument], obstacle: String?) -> [(level: String, cells: [String])] {
        targets.compactMap { target in
            let alike: [TargetDocument] = targets.filter { $0.state == "unknown" && $0.detail != nil && $0.detail == target.detail }
            guard target.state == "unknown", alike.count > 2 else { return row(target) }
            guard alike[0].name == target.name else { return nil }
            let note: String = target.detail == obstacle ? "see above" : target.detail ?? ""
            return ("warning", ["\(target.title ?? target.name) and \(alike.count - 1) more", "unknown", note])
        }
    }

    private func row(_ target: TargetDocument) -> (level: String, cells: [String]) {
        let isUnsteady = target.state == "up" && target.isFlapping
        let level = target.state == "down" ? "critical" : target.state == "maintenance" ? "notice" : "warning"
        let state = isUnsteady ? "flapping" : target.state + (target.state == "maintenance" ? "" : span(target.since))
        return (level, [target.title ?? target.name, state, note(on: target) + words(target.page)])
    }

    private func words(_ page: PageDocument?) -> String { page?.text.map { ". " + $0 } ?? "" }

    private func note(on target: TargetDocument) -> String {
        let maintenance = target.maintenance.map { "Until \($0.until): \($0.reason)." }
        let reason =
            (target.cause ?? target.reason.map(Words.reason)).map { target.maintenance == nil ? $0 : "Down: \($0)" } ?? target.detail
        let title: String = target.title ?? target.name
        // The admin socket sends the real address, but people paste the output of `status` into chats and tickets.
        let masked: String = Redaction.address(target.address)
        let isAddress: Bool = title.contains(Redaction.mask) || title == masked || title.hasPrefix(masked + " (")
        let address: String? = isAddress ? nil : masked
        let labels: [LabelsDocument.Label] = target.labels.labels.filter { $0.value != title && $0.value != masked }
        let place = [address, LabelsDocument(labels.map { ($0.name, $0.value) }).text].compactMap { $0 }.filter { !$0.isEmpty }.joined(
            separator: " ")
        let warnings: String? = target.warnings?.map(WarningDocument.words).joined(separator: ", ")
        return [maintenance, [reason, warnings, place].compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: ", ")]
            .compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: " ")
    }

    private func span(_ since: Timestamp?) -> String {
        since.map { " for \(Words.span(seconds: Double(nowMilliseconds - $0.milliseconds) / 1_000))" } ?? ""
    }

    /// The output of `watch list`. The columns that programs read have one word each.
    func list(_ found: TargetsDocument) -> [String] {
        let old = found.isStale ? ["These are the last known states: the node has no present view.", ""] : []
        if let groups = found.groups { return old + list(groups) }
        guard !found.targets.isEmpty else { return old + ["no targets found"] }
        let hasWarnings: Bool = found.targets.contains { $0.warnings != nil }
        let rows = found.targets.map { target in
            let state: String = target.isFlapping && target.state == "up" ? "flapping" : target.state
            let reason: String = target.reason.map(Words.reason)?.replacing(" ", with: "-") ?? "-"
            let warnings: [String] = hasWarnings ? [target.warnings?.joined(separator: ",") ?? "-"] : []
            let first: [String] = [target.title ?? target.name, state, target.since?.description ?? "-", target.address, reason]
            let probe: String = (target.module ?? target.probe).replacing(" ", with: "-")
            return (first + warnings + [probe, target.labels.text]).map(\.printable)
        }
        let head: [String] = ["TARGET", "STATE", "SINCE", "ADDRESS", "REASON"] + (hasWarnings ? ["WARNINGS"] : []) + ["PROBE", "LABELS"]
        let lines = TextColumns.lines([head] + rows)
        let isWhole = found.total <= rows.count
        let explained: [TargetDocument] = found.targets.filter { $0.isUp == nil && $0.detail != nil }
        let unknown: [String] = Dictionary(grouping: explained) { $0.detail ?? "" }.map { detail, targets in
            (targets[0].title ?? targets[0].name) + (targets.count > 1 ? " and \(Words.number(targets.count - 1)) more" : "")
                + ": \(detail)"
        }.sorted()
        return old + lines + (unknown.isEmpty ? [] : [""] + unknown.map(\.printable))
            + (isWhole ? [] : ["", "\(Words.number(rows.count)) of \(Words.number(found.total)) targets; --limit shows more"])
    }

    private func list(_ groups: [TargetGroupDocument]) -> [String] {
        guard let label = groups.first?.label else { return ["no target has this label"] }
        let rows = groups.map { group in
            [group.value]
                + [group.counts.down, group.counts.unknown, group.counts.maintenance, group.counts.up, group.counts.total].map { "\($0)" }
        }
        let lines = [[label.uppercased(), "DOWN", "UNKNOWN", "MAINTENANCE", "UP", "ALL"]] + rows.map { $0.map(\.printable) }
        return zip(TextColumns.lines(lines), [0] + groups.map(\.counts.down)).map { $1 > 0 ? colour.text($0, level: "critical") : $0 }
    }
}
