/// Finds the headline. It never calls a cluster well while this node cannot know that.
public struct Headline {
    private let status: StatusDocument
    private let view: ViewDocument
    private let isStarting: Bool
    private let reportedBehind: [String]

    /// - Parameters:
    ///   - status: of the node that is asked.
    ///   - view: the same node's view, proven or not.
    ///   - isStarting: whether the node has started so recently that it need not know a leader yet.
    ///   - reportedBehind: the members that are behind by the leader's `LogLag`.
    public init(_ status: StatusDocument, _ view: ViewDocument, isStarting: Bool, reportedBehind: [String] = []) {
        (self.status, self.view, self.isStarting, self.reportedBehind) = (status, view, isStarting, reportedBehind)
    }

    /// What the members' states and connections show, so that no finding needs to repeat it.
    public var topics: [HeadlineTopic] {
        guard !status.members.isEmpty, view.isStale != true else { return [] }
        let isConfirmed: Bool = status.leader != nil && (!isLeader || status.isServing)
        let warnsOfTolerance: Bool = isConfirmed && troubles.isEmpty && allUp(view.members.count).level != "ok"
        let ofMembers: [HeadlineTopic] = troubles.compactMap { $0.trouble.topic(of: $0.member.member) }
        return ofMembers + missingConnections.topics + (warnsOfTolerance ? [.noTolerance] : [])
    }

    /// - Parameter findings: the rows of the cluster's findings, without those among `topics`.
    public func document(adding findings: [FindingDocument]) -> HeadlineDocument {
        states.with(receiversOf: status.alerting).adding(findings).withWholeDetail(targets: targets)
    }

    private var own: String { status.node.member }
    private var isLeader: Bool { status.leader?.id == status.node.id }

    private var missingConnections: MissingConnections { MissingConnections(status, view) }
    private var connections: [FindingDocument] { [missingConnections.finding].compactMap { $0 } }

    /// The first situation that applies.
    private var states: HeadlineDocument {
        if status.members.isEmpty { return waiting }
        if let healing = status.healing { return waitingToHeal(healing) }
        if view.isStale ?? false, isStarting, status.leader == nil || isLeader { return starting }
        if view.isStale ?? false { return status.leader == nil ? noLeader : (isLeader ? leaderCutOff : behind).adding(connections) }
        if status.leader == nil { return unconfirmed("The members are electing a new leader.") }
        if isLeader, !status.isServing { return unconfirmed("\(own) leads, and waits for a majority to confirm it.") }
        // Users notice a target that is down, and not a member. But a member's warning may explain those of the targets.
        let isFirst: (FindingDocument) -> Bool = { $0.level == "critical" || $0.level == "ok" }
        let (targets, members): ([FindingDocument], [FindingDocument]) = (targets, members)
        let all: [FindingDocument] = targets.filter(isFirst) + connections + members + targets.filter { !isFirst($0) }
        return HeadlineDocument(all[0], concerns: concerns).adding(Array(all.dropFirst()))
    }

    private var targets: [FindingDocument] { status.targets.map { TargetsHeadline(targets: $0).findings } ?? [] }

    /// The view is still recent, so its problems stay. Nothing is called well.
    private func unconfirmed(_ title: String) -> HeadlineDocument {
        HeadlineDocument(level: "warning", title: title, concerns: concerns)
            .adding(targets.filter { $0.level != "ok" } + connections + memberTroubles)
    }

    // MARK: Without a view

    private var waiting: HeadlineDocument {
        HeadlineDocument(level: "unknown", title: "\(own) waits for \(waitedFor ?? "its cluster").", detail: addressAdvice)
    }

    /// A normal start passes through this, so it is no reason to worry yet.
    private var starting: HeadlineDocument {
        HeadlineDocument(
            level: "unknown", title: "\(own) has started and waits for \(waitedFor ?? "the election of a leader").", detail: addressAdvice)
    }

    private var addressAdvice: String? { status.waitingFor?.compactMap(\.advice).first }

    /// The nodes that this one waits for, with reasons; nil when there are none. A long reason would otherwise be repeated for each node.
    private var waitedFor: String? {
        guard let nodes = status.waitingFor, !nodes.isEmpty else { return nil }
        var reasons: [String] = []
        for node in nodes where !reasons.contains(node.reason) { reasons.append(node.reason) }
        return Words.list(
            reasons.map { reason in "\(Words.list(nodes.filter { $0.reason == reason }.map(\.member))) (\(reason))" })
    }

    private func waitingToHeal(_ healing: HealingDocument) -> HeadlineDocument {
        let restored: [ConcernDocument] = status.members.filter { healing.members.contains($0.member) }.map {
            ConcernDocument(member: $0.member, id: $0.id, level: "warning", text: "Its store went back, so it cannot vote yet.")
        }
        return HeadlineDocument(
            level: "critical", title: "\(own) has no leader: \(healing.cause).", detail: addressAdvice ?? healing.advice,
            concerns: unreached + restored.filter { one in !unreached.contains { $0.id == one.id } }, runbook: "QuorumNoLeader"
        ).adding(connections)
    }

    private var noLeader: HeadlineDocument {
        let voters = status.members.filter { $0.role == "voter" }
        let emptied = voters.filter { hasLostStore($0.id) }
        if !emptied.isEmpty, voters.count - emptied.count < voters.count / 2 + 1 {
            return HeadlineDocument(
                level: "critical",
                title: "There is no leader: the disks of \(Words.list(emptied.map(\.member))) were emptied or replaced.",
                detail: "Too few members still have the cluster's data. Put the old disks back. If they are gone, stop all nodes "
                    + "and run 'quorum-exporter recover' on one that has the data.",
                concerns: unreached, runbook: "QuorumNoLeader")
        }
        if advice == nil, let cause = missingConnections.finding {
            return HeadlineDocument(
                level: "critical", title: "\(own) has no leader: \(cause.title)",
                detail: addressAdvice ?? cause.detail.map { $0 + " A member that hangs looks the same." }, concerns: unreached,
                runbook: "QuorumNoLeader")
        }
        guard let advice else {
            return HeadlineDocument(
                level: "critical", title: "There is no leader, although \(own) reaches enough members.",
                detail: "Their logs say why no election succeeds.", concerns: unreached,
                runbook: "QuorumNoLeader")
        }
        return HeadlineDocument(
            level: "critical", title: "There is no leader: \(own) does not reach \(Words.list(unreached.map(\.member))).", detail: advice,
            concerns: unreached, runbook: "QuorumNoLeader"
        ).adding(connections)
    }

    private var leaderCutOff: HeadlineDocument {
        HeadlineDocument(
            level: "critical", title: "\(own) leads, but no majority confirms it.", detail: advice ?? "The view is too old to be shown.",
            concerns: unreached, runbook: "QuorumNoView")
    }

    private var behind: HeadlineDocument {
        let leader = status.leader?.member ?? "the leader"
        guard status.isReady, let age = view.ageSeconds else {
            return HeadlineDocument(level: "unknown", title: "\(own) has started and is catching up with \(leader).")
        }
        return HeadlineDocument(
            level: "critical", title: "\(own) has had no news from \(leader) for \(Words.span(seconds: age)).",
            detail: "See the page of \(leader).", concerns: unreached)
    }

    /// How to get a majority back; nil when this node reaches one.
    private var advice: String? {
        let voters = status.members.filter { $0.role == "voter" }
        let missing = voters.filter { voter in unreached.contains { $0.id == voter.id } }
        let needed = voters.count / 2 + 1 - (voters.count - missing.count)
        guard needed > 0 else { return nil }
        if let addressAdvice { return addressAdvice }
        let lastResort: String = "If too few can run again, see 'quorum-exporter recover --help'."
        if missing.count == 1 { return "Start it, or restart it if it hangs. If it runs well, \(own) is cut off. \(lastResort)" }
        let which = missing.count > needed ? needed == 1 && missing.count == 2 ? "either" : "any \(needed)" : needed == 2 ? "both" : "all"
        return "Start \(which) of them, or restart those that hang. If they run well, \(own) is cut off. \(lastResort)"
    }

    /// The members that this node has no connection with.
    private var unreached: [ConcernDocument] {
        status.peers.filter { !$0.isLinkUp }.map { peer in
            let reason = status.waitingFor?.first { $0.member == peer.member }?.reason
            let state = view.members.first { $0.id == peer.id }?.state ?? "unknown"
            if hasLostStore(peer.id) {
                return ConcernDocument(member: peer.member, id: peer.id, level: "critical", text: "It runs without its old store.")
            }
            let text = (reason.map { Words.sentence($0) + " " } ?? "") + "Its last known state is \(state)."
            return ConcernDocument(member: peer.member, id: peer.id, level: "critical", text: text)
        }
    }

    // MARK: With a view

    private var troubles: [(trouble: Trouble, member: MemberStateDocument)] {
        let found = view.members.compactMap { member in
            Trouble(of: member, isBehind: isBehind(member)).map { (trouble: $0, member: member) }
        }
        return Trouble.allCases.flatMap { trouble in found.filter { $0.trouble == trouble } }
    }

    private func isBehind(_ member: MemberStateDocument) -> Bool {
        let lag: LogLag = .estimated(applied: member.sample?.raft?.appliedIndex ?? view.index, of: view.index)
        return member.state == "up" && (lag.isBehind || reportedBehind.contains(member.member))
    }

    private var concerns: [ConcernDocument] {
        troubles.map { trouble, member in
            if trouble == .down, case let others = missingConnections.unreached(from: member.member), !others.isEmpty {
                let text: String = "It runs, but cannot reach \(Words.list(others))."
                return ConcernDocument(member: member.member, id: member.id, level: trouble.level, text: text)
            }
            let text =
                trouble == .down && hasLostStore(member.id)
                ? "It runs, but its disk was emptied or replaced. 'quorum-exporter members remove \(member.member)' lets it join again "
                    + "with --cluster.join."
                : trouble.explanation(of: member, others: view.members.count - 1, hasNamedProbers: status.targets?.namedProbers != nil)
            return ConcernDocument(member: member.member, id: member.id, level: trouble.level, text: text)
        }
    }

    /// Whether another store answers in the place of a member's.
    private func hasLostStore(_ id: String) -> Bool { status.peers.contains { $0.id == id && $0.hasLostStore == true } }

    /// At least one. The worst says how many more may fail.
    private var members: [FindingDocument] {
        var found: [FindingDocument] = memberTroubles
        guard !found.isEmpty else { return [allUp(view.members.count)] }
        if found[0].level != "unknown" { found[0].detail = spareLeft }
        return found
    }

    /// One for each kind, worst first.
    private var memberTroubles: [FindingDocument] {
        let count: Int = view.members.count
        let noun: String = count == 1 ? "member" : "members"
        return Trouble.allCases.compactMap { trouble in
            let names: [String] = troubles.filter { $0.trouble == trouble }.map(\.member.member)
            if names.isEmpty { return nil }
            if trouble == .unknown, names.count == count {
                return FindingDocument(level: "unknown", title: "The members have not reported yet.")
            }
            let title: String = "\(names.count) of \(count) \(noun) \(trouble.predicate(isPlural: names.count > 1)): \(Words.short(names))."
            return FindingDocument(level: trouble.level, title: title, runbook: trouble.runbook)
        }
    }

    private func allUp(_ count: Int) -> FindingDocument {
        let title =
            count == 1 ? "\(own) is up. It is the only member." : count == 2 ? "Both members are up." : "All \(count) members are up."
        let spare = spare
        switch (voters.count, spare) {
        case (...1, _): return FindingDocument(level: "ok", title: title)
        case (2, _): return FindingDocument(level: "ok", title: title, detail: "Both are needed: two voters have no failure tolerance.")
        case (_, 0):
            let detail: String = "No failure tolerance left: \(faults ?? "too few of them keep up")."
            return FindingDocument(level: "warning", title: title, detail: detail, runbook: "QuorumNoSpare")
        default:
            let limited: String? = dependence.map { "The cluster survives the loss of \(spare) of them, but \($0)." }
            return FindingDocument(level: "ok", title: title, detail: limited ?? "\(harmless) of them may fail without harm.")
        }
    }

    private var voters: [MemberStateDocument] { view.members.filter { $0.role == "voter" } }

    private var spareLeft: String {
        guard spare > 0 else { return "No failure tolerance left" + (faults.map { ": \($0)." } ?? ".") }
        let count: Int = dependence == nil ? harmless : spare
        return "\(count) more \(count == 1 ? "voter" : "voters") may fail" + (dependence.map { ", but \($0)." } ?? ".")
    }

    /// What the leader blames for the tolerance, without the voters that the headline calls down already.
    private var faults: String? {
        let lagging: [String] = (status.tolerance?.lagging ?? []).filter { name in voters.contains { $0.member == name && $0.isUp != false }
        }
        return Words.faults(lagging: lagging, brokenLinks: status.tolerance?.brokenLinks ?? [])
    }

    private var dependence: String? { status.dependence }

    /// How many voters may fail before the cluster or a target suffers.
    private var harmless: Int { min(spare, status.targets?.namedProbers?.failureTolerance ?? .max, status.tolerance?.targets ?? .max) }

    /// How many voters may still fail, as voters and as probers. Only the leader knows which of them keep up.
    private var spare: Int {
        let able = voters.count { $0.isUp ?? true && !isBehind($0) }
        let counted = max(0, min(able - (voters.count / 2 + 1), ProberTolerance(status, view).spare()))
        return min(counted, status.tolerance?.quorum ?? status.failureTolerance ?? counted)
    }
}
