/// The watched servers in one sentence.
struct TargetsHeadline {
    let targets: TargetsSummaryDocument

    private var counts: TargetCountsDocument { targets.counts }
    private var servers: String { counts.total == 1 ? "target" : "targets" }

    /// Nil when no server is watched.
    var document: HeadlineDocument? {
        guard var headline else { return nil }
        let parts: [String] = [targets.obstacle.map(Words.sentence)].compactMap { $0 } + (targets.warnings ?? []).map(\.sentence)
        if !parts.isEmpty { headline.detail = parts.joined(separator: " ") }
        if targets.obstacle != nil { headline.runbook = headline.runbook ?? "QuorumServersNotProbed" }
        return headline
    }

    private var headline: HeadlineDocument? {
        guard counts.total > 0 else { return nil }
        if targets.isBlind {
            let title = "Too few probers are ready, so the state of the \(Words.number(counts.total)) \(servers) is unknown."
            return HeadlineDocument(level: "critical", title: title, runbook: "QuorumServersUnwatched")
        }
        if counts.down > 0 {
            return HeadlineDocument(level: "critical", title: down, runbook: isMostDown ? "QuorumMostServersDown" : "QuorumServerDown")
        }
        if counts.flapping > 0 {
            return HeadlineDocument(
                level: "warning", title: part(counts.flapping, "is flapping", "are flapping"),
                runbook: "QuorumServerFlapping")
        }
        if counts.unknown > 0, counts.unknown == counts.total - counts.maintenance {
            return HeadlineDocument(level: "unknown", title: "The \(Words.number(counts.total)) \(servers) have no data.")
        }
        if let warned = counts.warning, warned > 0 {
            let unknown: String = counts.unknown > 0 ? ", and \(Words.number(counts.unknown)) no data" : ""
            let title: String = part(warned, "has a warning", "have warnings", unknown)
            return HeadlineDocument(level: "warning", title: title, runbook: targets.warnings?.first?.runbook)
        }
        if counts.unknown > 0 {
            return HeadlineDocument(level: "notice", title: part(counts.unknown, "has no data", "have no data"))
        }
        if counts.maintenance > 0 {
            return HeadlineDocument(level: "notice", title: part(counts.maintenance, "is in maintenance", "are in maintenance"))
        }
        let all =
            counts.total == 1
            ? "The target is" : counts.total == 2 ? "Both targets are" : "All \(Words.number(counts.total)) targets are"
        return HeadlineDocument(level: "ok", title: "\(all) up.")
    }

    /// As in the alert rules.
    private var isMostDown: Bool { counts.down > 2 && 100 * counts.down >= 55 * (counts.up + counts.down) }

    private func part(_ count: Int, _ one: String, _ many: String, _ rest: String = "") -> String {
        "\(Words.number(count)) of \(Words.number(counts.total)) \(servers) \(count == 1 ? one : many)\(rest)."
    }

    private var down: String {
        if counts.down == counts.total, counts.total > 2 { return "All \(Words.number(counts.total)) targets are down." }
        return part(counts.down, "is down", "are down", place ?? names)
    }

    /// The racks in which most of them stand. Those with far fewer than the first one are not named.
    private var place: String? {
        guard let first = targets.groups.first else { return nil }
        let groups = targets.groups.prefix(3).filter { 2 * $0.counts.down >= first.counts.down }
        let explained = groups.reduce(0) { $0 + $1.counts.down }
        guard 2 * explained >= counts.down else { return nil }
        let share = explained == counts.down ? "all" : "\(Words.number(explained))"
        return ", \(share) of them in \(first.label) \(Words.list(groups.map(\.value)))"
    }

    private var names: String {
        counts.down > targets.down.count ? "" : ": \((targets.downTitles ?? targets.down).joined(separator: ", "))"
    }
}

extension HeadlineDocument {
    /// One sentence about members and watched servers: the worse of the two comes first.
    func with(_ targets: TargetsSummaryDocument?) -> HeadlineDocument {
        guard let targets, let servers = TargetsHeadline(targets: targets).document else { return self }
        let levels = ["ok", "notice", "unknown", "warning", "critical"]
        func rank(_ headline: HeadlineDocument) -> Int { levels.firstIndex(of: headline.level) ?? 0 }
        var joined = self
        let isWorse = runbook == "QuorumNodeDown" && servers.runbook == "QuorumMostServersDown"
        if level != "ok", rank(self) >= rank(servers), !isWorse {
            joined.detail = servers.level == "ok" ? detail : [detail, servers.line].compactMap { $0 }.joined(separator: " ")
            return joined
        }
        joined.level = servers.level
        joined.title = servers.title
        joined.detail = [servers.detail, line].compactMap { $0 }.joined(separator: " ")
        joined.runbook = servers.runbook ?? runbook
        return joined
    }
}
