/// Builds the part of the headline that is about targets.
struct TargetsHeadline {
    let targets: TargetsSummaryDocument

    private var counts: TargetCountsDocument { targets.counts }
    private var servers: String { (counts.total == 1 ? "target" : "targets") + (targets.scope.map { " with \($0)" } ?? "") }

    /// One finding for each kind of problem, or a single one that says that all targets are up. Empty if the cluster has no targets.
    var findings: [FindingDocument] {
        guard counts.total > 0 else {
            // A label filter that matches nothing may be a typo, so it must not look healthy.
            return targets.scope.map { [FindingDocument(level: "unknown", title: "No target has \($0).")] } ?? []
        }
        if targets.isBlind, targets.namedProbers?.unknown ?? 0 < max(1, counts.unknown) {
            let title = "Too few probers are ready, so the state of the \(Words.number(counts.total)) \(servers) is unknown."
            return [FindingDocument(level: "critical", title: title, detail: obstacle, runbook: "QuorumServersUnwatched")] + ofLabels
        }
        let problems: [FindingDocument] = [outage, flapping, warnings, noData, maintenance].compactMap { $0 } + ofLabels
        guard problems.isEmpty else { return problems }
        let all =
            counts.total == 1
            ? "The \(servers) is" : counts.total == 2 ? "Both \(servers) are" : "All \(Words.number(counts.total)) \(servers) are"
        return [FindingDocument(level: "ok", title: "\(all) up.")]
    }

    private var obstacle: String? { targets.obstacle.map(Words.sentence) }

    private var ofLabels: [FindingDocument] { [targets.namedProbers?.lossFinding].compactMap { $0 } }

    private var outage: FindingDocument? {
        guard counts.down > 0 else { return nil }
        let runbook: String = targets.isMostDown == true ? "QuorumMostServersDown" : "QuorumServerDown"
        return FindingDocument(level: "critical", title: down, runbook: runbook)
    }

    private var flapping: FindingDocument? {
        guard counts.flapping > 0 else { return nil }
        return FindingDocument(
            level: "warning", title: part(counts.flapping, "is flapping", "are flapping"), runbook: "QuorumServerFlapping")
    }

    private var warnings: FindingDocument? {
        guard let warned = counts.warning, warned > 0 else { return nil }
        return FindingDocument(
            level: "warning", title: part(warned, "has a warning", "have warnings"),
            detail: targets.warnings?.map(\.sentence).joined(separator: " "), runbook: targets.warnings?.first?.runbook)
    }

    private var noData: FindingDocument? {
        let runbook: String? = obstacle.map { _ in "QuorumServersNotProbed" }
        guard counts.unknown > targets.namedProbers?.unknown ?? 0 else {
            return obstacle.map { FindingDocument(level: "notice", title: $0, runbook: runbook) }
        }
        let isAll: Bool = counts.unknown == counts.total - counts.maintenance
        let title: String =
            counts.unknown == counts.total && counts.total > 1
            ? "The \(Words.number(counts.total)) \(servers) have no data." : part(counts.unknown, "has no data", "have no data")
        return FindingDocument(level: isAll ? "unknown" : "notice", title: title, detail: obstacle, runbook: runbook)
    }

    private var maintenance: FindingDocument? {
        guard counts.maintenance > 0 else { return nil }
        return FindingDocument(level: "notice", title: part(counts.maintenance, "is in maintenance", "are in maintenance"))
    }

    private func part(_ count: Int, _ one: String, _ many: String, _ rest: String = "") -> String {
        "\(Words.number(count)) of \(Words.number(counts.total)) \(servers) \(count == 1 ? one : many)\(rest)."
    }

    private var down: String {
        if counts.down == counts.total, counts.total > 2 { return "All \(Words.number(counts.total)) \(servers) are down." }
        return part(counts.down, "is down", "are down", place ?? names)
    }

    /// A phrase that names the groups, such as racks, that contain most of the down targets. A group is left out if it has fewer than half
    /// as many down targets as the worst group.
    private var place: String? {
        guard let first = targets.groups.first else { return nil }
        let groups = targets.groups.prefix(3).filter { 2 * $0.counts.down >= first.counts.down }
        let explained = groups.reduce(0) { $0 + $1.counts.down }
        guard 2 * explained >= counts.down else { return nil }
        let share = explained == counts.down ? "all" : "\(Words.number(explained))"
        return ", \(share) of them in \(first.label) \(Words.list(groups.map(\.value)))"
    }

    /// The titles of the down targets, as many as fit on two lines of a phone's screen.
    private var names: String {
        guard counts.down <= targets.down.count else { return "" }
        let titles: [String] = (targets.downTitles ?? targets.down).map(Words.shortened)
        let fitting: Int = titles.indices.count { titles[...$0].joined(separator: ", ").count <= 50 }
        return ": " + Words.short(titles, atMost: fitting)
    }
}
