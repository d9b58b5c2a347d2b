import StatusDocuments

/// A node's knowledge of its cluster, as `status` and `members list` print it: the headline of the status page, then the members with the
/// worst first.
struct ClusterText {
    let status: StatusDocument
    /// The node's view, without a leadership check. Nil if the node did not send it.
    let view: ViewDocument?
    let colour: TextColour
    /// The current time since 1970, used to show how long a state has lasted.
    let nowMilliseconds: Int64
    /// The targets that are not up, or are flapping or have a warning. Nil if the node did not send them.
    var targets: TargetsDocument?

    /// The output of `status`.
    var summary: [String] {
        let head = ["MEMBER", "STATE", "ROLE", "NOTE"]
        let rows = members.map { [$0.member, lastingState(of: $0), role(of: $0), note(on: $0)] }
        let above: [String] = rows.isEmpty ? awaited : table(head, rows)
        let below = above.isEmpty && servers.isEmpty ? [] : [""]
        return headline(with: status.headline?.others ?? []) + above + servers + silences + below
            + [origin, leader, status.election?.text, guide, log, lag, connections].compactMap { $0?.printable } + sources + alerting
    }

    /// The output of `members list`. The state is one word, so that programs can read the columns.
    var list: [String] {
        let head = ["MEMBER", "ROLE", "STATE", "ADDRESS", "WEB", "ID"]
        return headline(with: memberRows)
            + table(head, members.map { [$0.member, role(of: $0), state(of: $0), $0.address, $0.webURL, $0.id] })
    }

    /// The table of the nodes that this node waits for. The reasons are in the headline.
    private var awaited: [String] {
        let rows: [[String]] = (status.waitingFor ?? []).map { [$0.member.printable, $0.address.printable] }
        return rows.isEmpty ? [] : TextColumns.lines([["AWAITED", "ADDRESS"]] + rows)
    }

    private var sources: [String] { (status.targetSources ?? []).map { "Targets from \($0.line)".printable } }

    /// The lines about the Alertmanagers that work. The failing ones are in the headline.
    private var alerting: [String] {
        let urls: [String] = (status.alerting?.alertmanagers ?? []).filter { $0.error == nil }.map(\.url)
        return urls.isEmpty ? [] : (["Alerts go to \(Words.list(urls))."] + (status.alerting?.notes ?? [])).map(\.printable)
    }

    private var servers: [String] {
        guard let summary = status.targets, summary.counts.total > 0 else { return [] }
        let text = TargetsText(colour: colour, nowMilliseconds: nowMilliseconds)
        return [""] + (view?.isStale == false ? text.summary(summary, targets) : [text.lastKnown(summary)])
    }

    private var silences: [String] {
        let rows: [[String]] = (status.silences ?? []).map { silence in
            let missing: String = silence.missingIn.map { " (still notifying: \($0.joined(separator: ", ")))" } ?? ""
            return [silence.subject, silence.alerts.joined(separator: ","), silence.author, "\(silence.until)", silence.reason + missing]
        }
        let head: [String] = ["SILENCED", "ALERTS", "BY", "UNTIL", "REASON"]
        return rows.isEmpty ? [] : [""] + TextColumns.lines([head] + rows.map { $0.map(\.printable) })
    }

    /// The members' problems, to print below the headline. The headline shows the worst problem, which may be about a target instead.
    private var memberRows: [FindingDocument] {
        guard let view, let headline = status.headline else { return [] }
        return Headline(status, view, isStarting: false).memberRows(of: headline)
    }

    private func headline(with rows: [FindingDocument]) -> [String] {
        guard let headline = status.headline else { return [] }
        let others: [String] = rows.map { colour.text($0.line.printable, level: $0.level) }
        return [colour.bold(colour.text(headline.line.printable, level: headline.level))] + others + [""]
    }

    /// The members in display order: first those with a problem, in the order of the headline's `concerns`, and then the rest by name.
    private var members: [MemberDocument] {
        let concerns = (status.headline?.concerns ?? []).map(\.id)
        let named = concerns.compactMap { id in status.members.first { $0.id == id } }
        return named + status.members.filter { !concerns.contains($0.id) }
    }

    private func table(_ head: [String], _ rows: [[String]]) -> [String] {
        guard !rows.isEmpty else { return [] }
        let lines = TextColumns.lines([head] + rows.map { $0.map(\.printable) })
        return zip(lines, [nil] + members.map { level(of: $0) }).map { line, level in level.map { colour.text(line, level: $0) } ?? line }
    }

    // MARK: One member

    private func verdict(_ member: MemberDocument) -> MemberStateDocument? {
        view.flatMap { ClusterStanding(status, $0)[member.member]?.verdict }
    }

    private func concern(_ member: MemberDocument) -> ConcernDocument? { status.headline?.concerns.first { $0.id == member.id } }

    private func level(of member: MemberDocument) -> String? { concern(member)?.level }

    /// The member's state, or `unknown` if the view is stale.
    private func state(of member: MemberDocument) -> String { verdict(member)?.state ?? "unknown" }

    private func lastingState(of member: MemberDocument) -> String {
        let state = state(of: member)
        guard state != "unknown", let since = verdict(member)?.since else { return state }
        return "\(state) for \(Words.span(seconds: Double(nowMilliseconds - since.milliseconds) / 1_000))"
    }

    private func role(of member: MemberDocument) -> String {
        [member.role, member.id == status.leader?.id ? "leads" : nil].compactMap { $0 }.joined(separator: ", ")
    }

    private func note(on member: MemberDocument) -> String {
        let maintenance = member.maintenance.map { "Until \($0.until): \($0.reason)." } ?? ""
        let concern = concern(member)
        let address = concern?.level == "critical" ? "Address: \(member.address)" : ""
        return [maintenance, concern?.text ?? "", member.page?.text ?? "", address].filter { !$0.isEmpty }.joined(separator: " ")
    }

    // MARK: The node that was asked

    private var origin: String? {
        let age = view?.ageSeconds.map { " Its view is \(Words.span(seconds: max(1, $0))) old." } ?? ""
        return "Seen from \(status.node.member) of cluster \(status.cluster.name), version \(status.version).\(age)"
    }

    private var leader: String? {
        guard let leader = status.leader else { return "It knows of no leader." }
        return "Leader: \(leader.member ?? leader.id)" + (leader.webURL.map { ", \($0)" } ?? "")
    }

    private var guide: String? {
        guard let runbook = status.headline?.runbook, !status.node.webURL.isEmpty else { return nil }
        return "What to do: \(status.node.webURL)/runbooks#\(runbook.lowercased())"
    }

    private var log: String? {
        "Raft: \(status.role) in term \(status.term), log applied up to \(status.appliedIndex) of \(status.lastLogIndex)"
            + (status.isReady ? "" : ", not caught up yet")
    }

    /// The line about replication lag, which only the leader knows.
    /// A lag under a second is left out, because healthy followers have it too.
    private var lag: String? {
        let lagging: [String] = (view?.members ?? []).compactMap { member in
            guard let seconds = member.lagSeconds, seconds >= 1 else { return nil }
            let entries: String = member.lagEntries.map { " (\(Words.number(Int(clamping: $0))) \($0 == 1 ? "entry" : "entries"))" } ?? ""
            return "\(member.member) \(Words.span(seconds: seconds))\(entries)"
        }
        return lagging.isEmpty ? nil : "Replication lag: " + lagging.joined(separator: ", ")
    }

    private var connections: String? {
        guard !status.peers.isEmpty else { return nil }
        return "Connections: "
            + status.peers.map { peer in
                guard peer.contact == .responds else { return "\(peer.member) \(peer.contact == .silent ? "no response" : "none")" }
                let time = peer.roundTripSeconds.map { "\(Int(($0 * 1_000_000).rounded())) µs" } ?? "up"
                return "\(peer.member) \(time)" + (peer.version.map { " (version \($0))" } ?? "")
            }.joined(separator: ", ")
    }
}
