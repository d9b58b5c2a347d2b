/// Builds the headline of the status. It never reports a cluster as healthy while this node cannot know that.
public struct Headline {
    private let status: StatusDocument
    private let view: ViewDocument
    private let standing: ClusterStanding
    private let isStarting: Bool
    private let reportedBehind: [String]
    private let suggestsPromotions: Bool

    /// - Parameters:
    ///   - status: the status of the node that is asked.
    ///   - view: the same node's view, with or without a leadership check.
    ///   - isStarting: whether the node has started so recently that it need not know a leader yet.
    ///   - reportedBehind: the members whose logs the leader has measured to be too far behind (`LogLag.measured`).
    ///   - suggestsPromotions: false if one of the cluster's findings already gives that advice.
    public init(
        _ status: StatusDocument, _ view: ViewDocument, isStarting: Bool, reportedBehind: [String] = [], suggestsPromotions: Bool = true
    ) {
        self.suggestsPromotions = suggestsPromotions
        self.status = status
        self.view = view
        self.isStarting = isStarting
        self.reportedBehind = reportedBehind
        standing = ClusterStanding(status, view)
    }

    /// The problems that the headline already reports from the members' states and connections. The caller leaves out the findings with
    /// these topics, so that no problem is shown twice.
    public var topics: [HeadlineTopic] {
        guard !status.members.isEmpty, view.isStale != true else { return [] }
        let isConfirmed: Bool = status.leader != nil && (!isLeader || status.isServing)
        let warnsOfTolerance: Bool = isConfirmed && troubles.isEmpty && allUp(view.members.count).level != "ok"
        let ofMembers: [HeadlineTopic] = troubles.compactMap { $0.trouble.topic(of: $0.member.member) }
        return ofMembers + missingConnections.topics + (warnsOfTolerance ? [.noTolerance] : [])
    }

    /// - Parameter findings: the cluster's findings. Leave out each one whose topic is in `topics`, because the headline already reports
    ///   that problem.
    public func document(adding findings: [FindingDocument]) -> HeadlineDocument {
        states.with(receiversOf: status.alerting).adding(findings).withWholeDetail(targets: targets)
    }

    /// The findings about the members' states among `headline.others`. The finding that is the headline's title is not included.
    public func memberRows(of headline: HeadlineDocument) -> [FindingDocument] {
        let titles: [String] = members.map(\.title)
        return (headline.others ?? []).filter { titles.contains($0.title) }
    }

    private var own: String { status.node.member }
    private var isLeader: Bool { status.leader?.id == status.node.id }

    private var missingConnections: MissingConnections { MissingConnections(status, view) }
    private var connections: [FindingDocument] { [missingConnections.finding].compactMap { $0 } }

    /// The headline as the states of this node, the members and the targets determine it. `document(adding:)` then adds failing receivers
    /// and the cluster's findings.
    private var states: HeadlineDocument {
        if status.members.isEmpty { return waiting }
        if let healing = status.healing { return waitingToHeal(healing) }
        if view.isStale ?? false, isStarting, status.leader == nil || isLeader { return starting }
        if view.isStale ?? false { return status.leader == nil ? noLeader : (isLeader ? leaderCutOff : behind).adding(connections) }
        if status.leader == nil { return unconfirmed("The members are electing a new leader.") }
        if isLeader, !status.isServing { return unconfirmed("\(own) leads, and waits for a majority to confirm it.") }
        // Down targets come first, because users notice a down target but not a down member. Among warnings the members come first, because
        // a member's problem may explain the warnings about targets.
        let isFirst: (FindingDocument) -> Bool = { $0.level == "critical" || $0.level == "ok" }
        let targets: [FindingDocument] = targets
        let members: [FindingDocument] = members
        let all: [FindingDocument] = targets.filter(isFirst) + connections + members + promotions + targets.filter { !isFirst($0) }
        return HeadlineDocument(all[0], concerns: concerns).adding(Array(all.dropFirst()))
    }

    private var targets: [FindingDocument] { status.targets.map { TargetsHeadline(targets: $0).findings } ?? [] }

    /// The headline while no leader is confirmed. The view is still recent, so its problems are shown, but nothing is reported as healthy.
    private func unconfirmed(_ title: String) -> HeadlineDocument {
        HeadlineDocument(level: "warning", title: title, concerns: concerns)
            .adding(targets.filter { $0.level != "ok" } + connections + memberTroubles)
    }

    // MARK: Without a view

    private var waiting: HeadlineDocument {
        HeadlineDocument(level: "unknown", title: "\(own) waits for \(waitedFor ?? "its cluster").", detail: waitingAdvice)
    }

    /// The headline of a node that has just started. Every normal start passes through this state, so it is not a warning.
    private var starting: HeadlineDocument {
        HeadlineDocument(
            level: "unknown", title: "\(own) has started and waits for \(waitedFor ?? "the election of a leader").", detail: waitingAdvice)
    }

    private var connectionAdvice: String? { status.waitingFor?.compactMap(\.advice).first }

    /// What to do while the node waits. If a reason for the wait has several sentences, the title has only the first, and the rest is
    /// appended here.
    private var waitingAdvice: String? {
        let rest: String? = status.waitingFor?.compactMap { Words.firstSentence(of: $0.reason).rest }.first
        let parts: [String] = [connectionAdvice, rest].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: " ")
    }

    /// The nodes that this node waits for, or nil if there are none. They are grouped by reason, so that a long reason is not repeated for
    /// each node.
    private var waitedFor: String? {
        guard let nodes = status.waitingFor, !nodes.isEmpty else { return nil }
        var reasons: [String] = []
        for node in nodes where !reasons.contains(node.reason) { reasons.append(node.reason) }
        return Words.list(
            reasons.map { reason in
                "\(Words.list(nodes.filter { $0.reason == reason }.map(\.member))) (\(Words.firstSentence(of: reason).phrase))"
            })
    }

    private func waitingToHeal(_ healing: HealingDocument) -> HeadlineDocument {
        let restored: [ConcernDocument] = standing.members.filter { $0.remedy == .heal }.map {
            ConcernDocument(member: $0.name, id: $0.id, level: "warning", text: "Its store went back, so it cannot vote yet.")
        }
        let hasLeader: Bool = healing.hasLeader == true
        return HeadlineDocument(
            level: "critical", title: "\(own) \(hasLeader ? "cannot take part" : "has no leader"): \(healing.cause).",
            detail: connectionAdvice ?? healing.advice, concerns: unreached + restored,
            runbook: hasLeader ? "QuorumNodeDown" : "QuorumNoLeader"
        ).adding(connections)
    }

    private var noLeader: HeadlineDocument {
        let emptied: [MemberStanding] = standing.voters.filter { $0.remedy == .rejoin }
        if !emptied.isEmpty, standing.voters.count - emptied.count < standing.majority {
            let names: [String] = emptied.map(\.name)
            return HeadlineDocument(
                level: "critical",
                title: "There is no leader: \(Words.list(names)) \(names.count == 1 ? "runs without its" : "run without their") old "
                    + "\(names.count == 1 ? "store" : "stores").",
                detail: "\(Words.storeCheck(of: names)) Put the old disks back if they were replaced. Only if the stores are gone, stop "
                    + "all nodes and run 'quorum-exporter recover' on one that has the data.",
                concerns: unreached, runbook: "QuorumNoLeader")
        }
        if advice == nil || missingConnections.isUndialled, let cause = missingConnections.finding {
            return HeadlineDocument(
                level: "critical", title: "\(own) has no leader: \(cause.title)",
                detail: connectionAdvice ?? cause.detail.map { $0 + " A member that hangs looks the same." }, concerns: unreached,
                runbook: "QuorumNoLeader")
        }
        guard let advice else {
            return HeadlineDocument(
                level: "critical", title: "There is no leader, although \(own) reaches enough members.",
                detail: "An election takes a few seconds. If none succeeds, their logs say why.", concerns: unreached,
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

    /// Advice on how to get a majority back. Nil if this node already reaches a majority.
    private var advice: String? {
        let missing: [MemberStanding] = standing.unreached.filter(\.isVoter)
        let needed: Int = standing.shortfall
        guard needed > 0 else { return nil }
        if let connectionAdvice { return connectionAdvice }
        let lastResort: String = "If too few can run again, see 'quorum-exporter recover --help'."
        let check: String = "check the network of \(own), and its firewall for \(status.node.address)."
        if missing.count == 1 { return "Start it, or restart it if it hangs. If it works, \(check) \(lastResort)" }
        let which = missing.count > needed ? needed == 1 && missing.count == 2 ? "either" : "any \(needed)" : needed == 2 ? "both" : "all"
        return "Start \(which) of them, or restart those that hang. If they work, \(check) \(lastResort)"
    }

    private var unreached: [ConcernDocument] {
        standing.unreached.map { ConcernDocument(member: $0.name, id: $0.id, level: "critical", text: absence(of: $0)) }
    }

    private func absence(of member: MemberStanding) -> String {
        if member.remedy == .rejoin { return "It runs without its old store. \(Words.storeCheck(of: [member.name]))" }
        let reason: String? =
            member.contact == .silent
            ? "it is connected, but does not respond: it hangs, or cannot reach \(own) at \(status.node.address)"
            : status.waitingFor?.first { $0.member == member.name }?.reason
        let state: String? = view.members.first { $0.id == member.id && $0.state != "unknown" }?.state
        return [reason.map(Words.sentence), state.map { "Its last known state is \($0)." }].compactMap(\.self).joined(separator: " ")
    }

    // MARK: With a view

    private var troubles: [(trouble: Trouble, member: MemberStateDocument)] {
        let found = view.members.compactMap { member in
            Trouble(of: member, isBehind: standing.isBehind(member) || reportedBehind.contains(member.member))
                .map { (trouble: $0, member: member) }
        }
        return Trouble.allCases.flatMap { trouble in found.filter { $0.trouble == trouble } }
    }

    private var concerns: [ConcernDocument] {
        troubles.map { trouble, member in
            let text: String =
                switch (trouble, standing[member.member]?.remedy) {
                case (.down, .connect(let others)): "It runs, but cannot reach \(Words.list(others))."
                case (.down, .heal), (.suspect, .heal): standing.healingText
                case (.down, .rejoin):
                    "It runs without its old store. \(Words.storeCheck(of: [member.member])) Only if the store is gone, run "
                        + "'quorum-exporter members remove \(member.member)'. It then joins again, if it has --cluster.join."
                case (.behind, _) where !reportedBehind.contains(member.member): "It is still fetching older log entries, as after a start."
                case (.down, .wait) where standing[member.member]?.counts == true:
                    Trouble.explanation(ofDown: member) + " It already counts for the quorum."
                default:
                    trouble.explanation(of: member, others: view.members.count - 1, hasNamedProbers: status.targets?.namedProbers != nil)
                }
            return ConcernDocument(member: member.member, id: member.id, level: trouble.level, text: text)
        }
    }

    /// A finding that suggests promoting learners. It is only a notice, because an operator may want a member to stay a learner. The title
    /// must not begin with a member's name, because scripts would mistake it for that member's row in the output of `members list`.
    private var promotions: [FindingDocument] {
        let names: [String] = standing.members.filter { $0.remedy == .promote }.map(\.name)
        guard suggestsPromotions, !names.isEmpty else { return [] }
        let commands: String = Words.list(names.map { "'quorum-exporter members promote \($0)'" })
        return [
            FindingDocument(
                level: "notice",
                title:
                    "\(names.count == 1 ? "One member is a learner" : "Some members are learners") without a vote: \(Words.list(names)).",
                detail: "It takes three voters to survive a failure, and the cluster has \(standing.voters.count). Run \(commands).")
        ]
    }

    /// The findings about members, worst first. The result is never empty. The first finding usually also says how many more voters may
    /// fail.
    private var members: [FindingDocument] {
        var found: [FindingDocument] = memberTroubles
        guard !found.isEmpty else { return [allUp(view.members.count)] }
        if found[0].level != "unknown" { found[0].detail = toleranceLeft }
        return found
    }

    /// One finding for each kind of `Trouble` that a member has, worst first.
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
        let failureTolerance = failureTolerance
        switch (standing.voters.count, failureTolerance) {
        case (...1, _): return FindingDocument(level: "ok", title: title)
        case (2, _):
            let needed: String = count == 2 ? "Both" : Words.list(standing.voters.map(\.name))
            return FindingDocument(level: "ok", title: title, detail: "\(needed) are needed: two voters have no failure tolerance.")
        case (_, 0):
            let detail: String = "No failure tolerance left: \(faults ?? "too few of them keep up")."
            return FindingDocument(level: "warning", title: title, detail: detail, runbook: "QuorumNoSpare")
        default:
            let limited: String? = dependence.map { "The cluster survives the loss of \(failureTolerance) of them, but \($0)." }
            return FindingDocument(level: "ok", title: title, detail: limited ?? "\(harmless) of them may fail without harm.")
        }
    }

    private var toleranceLeft: String {
        guard failureTolerance > 0 else { return "No failure tolerance left" + (faults.map { ": \($0)." } ?? ".") }
        let count: Int = dependence == nil ? harmless : failureTolerance
        return "\(count) more \(count == 1 ? "voter" : "voters") may fail" + (dependence.map { ", but \($0)." } ?? ".")
    }

    /// Describes the lagging voters and broken links that lower the failure tolerance. Voters that the headline already reports as down are
    /// left out. Nil if nothing is left, or if the leader does not report lagging voters.
    private var faults: String? {
        guard status.tolerance?.lagging != nil else { return nil }
        let lagging: [String] = standing.voters.filter { !$0.counts && $0.verdict?.isUp != false }.map(\.name)
        return Words.faults(lagging: lagging, unreached: standing.unheard, brokenLinks: standing.brokenLinks)
    }

    private var dependence: String? { status.dependence }

    /// How many voters may fail while the cluster keeps its quorum and no target becomes unknown. Unlike `failureTolerance`, this also
    /// considers targets that only some of the probers can judge.
    private var harmless: Int {
        min(failureTolerance, status.targets?.namedProbers?.failureTolerance ?? .max, status.tolerance?.targets ?? .max)
    }

    /// How many voters may still fail while the cluster keeps both its quorum and enough probers for a verdict.
    private var failureTolerance: Int { max(0, min(standing.tolerance, ProberTolerance(status, view).failureTolerance())) }
}
