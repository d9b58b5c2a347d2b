public import ClusterHealth
import Diagnostics
import RaftCore

// Merges the findings of all members, and decides which findings need no alert because another alert covers their cause.

extension ClusterHealthView {
    /// For how long after a member falls silent its last findings about the cluster still count. The time is long enough for a restart.
    /// Without a limit, a member that stays down would keep a finding alive after the problem was fixed.
    private static let lastWordMilliseconds: UInt64 = 300_000
    /// The most findings that are read from one member. The limit is needed because `findings(own:)` compares each finding with every
    /// other.
    private static let maximumReported: Int = 100

    /// The cluster's findings, one for each kind and subject, in the order of `FindingKind`.
    ///
    /// - Parameter own: this node's findings. They are newer than its sample, and include their log lines.
    func findings(own: (id: NodeID, findings: [Finding])?) -> [Finding] {
        var all: [Finding] = (own?.findings ?? []).filter { $0.row.level != .advice }
        for position in all.indices { all[position].isOwn = true }
        // Ignore a `listHeld` finding that the view has about this node. It comes from this node's last sample, and `own` is newer.
        let ownName: String? = own.flatMap { rows[$0.id]?.name }
        all += evidentFindings.filter { $0.kind != .listHeld || $0.subject != ownName }
        for (id, row) in rows.sorted(by: { $0.value.name < $1.value.name }) where id != own?.id { all += reported(by: id, row) }
        guard !all.isEmpty else { return [] }
        var merged: [Finding] = []
        for next in all.filter({ !$0.isOutdated }) + all.filter(\.isOutdated) {
            guard let known = merged.firstIndex(where: { $0.kind == next.kind && $0.subject == next.subject }) else {
                merged.append(next)
                continue
            }
            if !next.isOutdated { merged[known].add(next) }
        }
        let real: [Finding] = merged.filter { isProblem($0, among: merged) }.sorted { $0.subject < $1.subject }
        return FindingKind.allCases.flatMap { kind in real.filter { $0.kind == kind } }.map { found in
            var finding: Finding = found
            if !finding.isOwn, row(named: finding.member)?.isUp == false { finding.isOutdated = true }
            finding.isExplained = finding.isOutdated || isExplainedByOutage(finding) || real.contains { explains($0, finding) }
            return finding
        }
    }

    /// Whether `finding` may be absent from this view only because a member has just started, and has not detected the problem again yet.
    func mayLack(_ finding: Finding) -> Bool {
        rows.values.contains { row in
            guard row.isUp != false, let sample = row.sample, ["", row.name].contains(finding.member) else { return false }
            return sample.areFindingsPending || finding.kind == .listHeld && sample.setup.isListHeld == nil
        }
    }

    /// How many targets are unknown because a prober cannot get an OAuth2 token. If that lasts, each of these targets gets its own page.
    var targetsWithoutToken: Int {
        rows.flatMap { reported(by: $0, $1) }
            .filter { $0.kind == .targetsUnknown && $0.subject == UnknownCause.token.rawValue && !$0.isOutdated }.map(\.count).max() ?? 0
    }

    /// The name of the member that runs on the host of `url`. Nil unless there is exactly one.
    public func machine(at url: String) -> String? {
        guard let authority = url.split(separator: "/").dropFirst().first else { return nil }
        let there: [MemberRow] = rows.values.filter { row in
            row.address.lastIndex(of: ":").map { (authority + ":").hasPrefix(row.address[...$0]) } ?? false
        }
        return there.count == 1 ? there[0].name : nil
    }

    private func reported(by id: NodeID, _ row: MemberRow) -> [Finding] {
        let isCutOffFromLeader: Bool = row.state == .suspect && links[id] == nil
        let isSilent: Bool = row.isUp == false || isCutOffFromLeader
        let isLongSilent: Bool = isSilent && clusterTime?.millisecondsSince(row.since) ?? 0 > Self.lastWordMilliseconds
        return (row.sample?.findings ?? []).prefix(Self.maximumReported).compactMap { reported in
            guard var finding = Finding(reported), !isLongSilent || finding.member == row.name else { return nil }
            finding.isOutdated = isSilent
            return finding
        }
    }

    private func row(named name: String) -> MemberRow? { rows.values.first { $0.name == name } }

    private var lacksAVoter: Bool { rows.values.contains { $0.role == .voter && $0.isExcused } }

    /// Whether a finding is a real problem of the cluster. Some findings only look like a problem from the reporting node's point of view.
    private func isProblem(_ finding: Finding, among all: [Finding]) -> Bool {
        switch finding.kind {
        case .noTolerance: !lacksAVoter
        case .entryIgnored: !all.contains { $0.kind == .listSuperseded && $0.subject == finding.subject }
        case .memberBehind: row(named: finding.subject)?.isExcused == false
        // Report an unready prober only if some other voter is up and ready. If no prober reaches the targets, the targets are down and the
        // probers are not at fault.
        case .proberNotReady:
            rows.values.contains { row in
                row.role == .voter && row.isUp == true && !all.contains { $0.kind == .proberNotReady && $0.subject == row.name }
            }
        // A prober reports the cause `votes` if it has results for a target that stays unknown. It cannot see that the other probers may
        // have no results for a cause of their own. So `votes` counts only if there are more unknown targets than the other causes explain.
        case .targetsUnknown where finding.subject == UnknownCause.votes.rawValue:
            (clusterTime == nil ? 0 : ViewReading(self).overview.count(.unknown))
                > all.filter { $0.kind == finding.kind && $0.subject != finding.subject }.reduce(0) { $0 + $1.count }
        default: true
        }
    }

    /// Whether another alert covers the finding's problem. That can be an alert about a member, about missing probers or about missing
    /// data. It can also be the alerts that the affected targets will soon get themselves.
    private func isExplainedByOutage(_ finding: Finding) -> Bool {
        let machine: MemberRow? = row(named: member(behind: finding))
        let comesWithMaintenance: Bool =
            finding.row.scope == .alertmanager || finding.kind == .nodeNotReady || finding.kind == .proberNotReady
        if machine?.isUp == false || machine?.state == .maintenance && comesWithMaintenance { return true }
        return switch finding.kind {
        // If no member reaches any Alertmanager, do not alert, because the alert could be delivered only after the problem is over.
        case .alertmanagerFailing: !rows.values.contains { $0.isUp == true && $0.sample?.reachesAlertmanager == true }
        // While a voter is down or in maintenance, the Alertmanager on its machine is expected to be missing from the peers.
        case .alertmanagerPeers: lacksAVoter
        case .targetsUnknown:
            isUnwatched || finding.subject == UnknownCause.token.rawValue
                || finding.subject == UnknownCause.votes.rawValue && alertsAboutAVoter
        case .resolverFailing: isUnwatched
        case .proberNotReady: isUnwatched || proberLosses.contains { !$0.isPlanned && $0.involves(anyOf: [finding.subject]) }
        case .proberUnknown: proberLosses.contains { $0.involves(anyOf: finding.names) }
        default: false
        }
    }

    /// Whether a voter is down, so that `QuorumNodeDown` is due or will be due after its hold. A voter in maintenance has no alert.
    private var alertsAboutAVoter: Bool { rows.values.contains { $0.role == .voter && $0.state == .down } }

    /// Whether `QuorumServersUnwatched` is due, judged from the view alone so that all nodes agree. This assumes that the leader has
    /// already probed every target that has no label `quorum_probers`. The assumption becomes true within one probe interval, so it wrongly
    /// holds back a finding for at most that long.
    var isUnwatched: Bool {
        guard clusterTime != nil else { return false }
        return ViewReading(self).lacksMostData(
            besides: proberLosses, isDown: { $0.wasUp == false }, isProbed: { targetSet.proberNames(at: $0.position) == nil })
    }

    /// The name of the member that the finding is about, or of the member on the same machine as the Alertmanager that it is about. Empty
    /// if there is no such member.
    private func member(behind finding: Finding) -> String {
        finding.row.scope == .alertmanager ? machine(at: finding.subject) ?? "" : finding.member
    }

    private func explains(_ cause: Finding, _ finding: Finding) -> Bool {
        guard !cause.isOutdated, cause.row.isPosted(in: self) else { return false }
        if cause.kind == .linkBroken, finding.kind == .alertmanagerFailing {
            return (finding.names + [member(behind: finding)]).allSatisfy(cause.names.contains)
        }
        guard finding.row.explainedBy.contains(cause.kind) else { return false }
        if cause.row.scope == finding.row.scope { return cause.subject == finding.subject }
        return cause.row.scope != .link || finding.member.isEmpty || cause.names.contains(finding.member)
    }
}

extension ProberLoss {
    fileprivate func involves(anyOf names: [String]) -> Bool { probers.split(separator: ",").contains { names.contains(String($0)) } }
}

extension Finding {
    /// Merges a finding of the same kind and subject from another detector or member.
    fileprivate mutating func add(_ other: Finding) {
        remarks += other.remarks.filter { !remarks.contains($0) }
        if position.isEmpty { position = other.position }
        // For these two kinds, keep the first member's `names`. Each member lists the members whose files differ from its own, so a merged
        // list would make no sense.
        guard kind != .modulesDiffer, kind != .maintenanceFilesDiffer else { return }
        names += other.names.filter { !names.contains($0) }
        count = max(count, other.count)
    }
}
