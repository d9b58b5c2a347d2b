public import RaftCore

extension ClusterHealthView {
    /// What applying a round did.
    public struct ApplyOutcome: Equatable, Sendable {
        /// The state changes that the round made, sorted by member.
        public var transitions: [Transition]
        /// Describes how the decisions that this process derives differ from those in the round. Nil if they agree. Decisions about
        /// members are compared only if the round has this process's rule version. Verdicts about targets are always checked.
        ///
        /// The view adopts the round's decisions in any case. A process that diverges has a bug or corrupt memory, and must stop.
        public var divergence: String?
        /// What the round did to targets.
        public var events: [TargetSetEvent] = []

        public init(transitions: [Transition] = [], divergence: String? = nil) {
            self.transitions = transitions
            self.divergence = divergence
        }
    }

    /// Applies a new membership. Remaining members keep their rows, removed members lose them, and new members start as unknown.
    public mutating func apply(_ membership: Membership) {
        var kept = NodeMap<MemberRow>()
        for member in membership.members {
            var row = rows[member.id] ?? newRow(member)
            row.update(from: member)
            kept[member.id] = row
        }
        self.membership = membership
        rows = kept
        links = linksBetweenMembers(links)
        floors.keep { member, _ in membership.member(member) != nil }
        targetSet.keepNodes(of: membership)
    }

    /// Applies a round: its samples, its reports of who reaches whom, and its decisions.
    ///
    /// This is deterministic, because it reads no clock and no flag. If the round has this process's rule version, the decisions are also
    /// derived again from the evidence and compared. The view's cluster time never goes back. Decisions and samples of nodes without a row
    /// are ignored.
    public mutating func apply(_ round: HealthRound) -> ApplyOutcome {
        let divergence = divergence(from: round)
        let time = max(round.clusterTime, clusterTime ?? round.clusterTime)
        let voters = membership?.voters ?? []
        let conclusive = Evidence.isConclusive(round.reports, voters: voters)
        var changes: [Transition] = []
        let previous = clusterTime
        let hasNewHistory = advanceUptime(to: round)
        let succession = round.targetSet?.change.map { Succession(targetSet, $0, at: time) } ?? Succession()
        // A round does not say that a target's maintenance has expired, so compare the times here.
        let expired: [TargetID] = targetSet.maintained.compactMap {
            $0.maintenance?.holds(at: previous ?? time) != $0.maintenance?.holds(at: time) ? $0.target : nil
        }
        rows.updateEach { member, row in
            if previous == nil { row.enter(at: time, wallTime: round.wallTime) }
            if let sample = round.samples[member] { row.sample = sample }
            row.take(Evidence(of: member, voters: voters, reports: round.reports), conclusive: conclusive, at: time)
            let from = row.state
            row.take(round.decisions[member], at: time, windowMilliseconds: round.settings.flapWindowMilliseconds)
            guard row.state != from else { return }
            row.enter(at: time, wallTime: round.wallTime)
            row.countTransition()
            changes.append(
                Transition(
                    member: member, name: row.name, from: from, to: row.state, reason: row.downReason, clusterTime: time,
                    wallTime: round.wallTime))
        }
        clusterTime = time
        wallTime = round.wallTime
        links = linksBetweenMembers(round.reports)
        if let gap = round.unwatched { remember(gap) }
        if let dates = round.maintenanceDates { maintenanceDates = dates }
        handovers = max(handovers, round.handovers)
        unplannedElections = max(unplannedElections, round.unplannedElections)
        for (member, floor) in round.floors where rows.contains(member) { floors[member] = floor.raised(by: floors[member]) }
        transitions.append(contentsOf: changes)
        transitions.removeFirst(max(0, transitions.count - ClusterHealthView.maximumTransitions))
        var outcome = ApplyOutcome(transitions: changes, divergence: divergence)
        if let part = round.targetSet {
            let news = targetSet.apply(part, members: membership, history: uptime?.targets, at: time, wallTime: round.wallTime)
            // The round may mention the target file of a node that has been removed since the round was planned.
            if let membership { targetSet.keepNodes(of: membership) }
            outcome.events = news.events
            outcome.divergence = outcome.divergence ?? news.divergence
        }
        recordUptime(after: round, succession, isNew: hasNewHistory, expired: expired)
        return outcome
    }

    private mutating func remember(_ gap: Unwatched) {
        unwatched.append(gap)
        unwatched.removeFirst(max(0, unwatched.count - ClusterHealthView.maximumUnwatched))
        let (sum, overflow) = unwatchedMilliseconds.addingReportingOverflow(gap.milliseconds)
        unwatchedMilliseconds = overflow ? .max : sum
    }

    private func newRow(_ member: Membership.Member) -> MemberRow {
        var row = MemberRow(member)
        if let clusterTime, let wallTime { row.enter(at: clusterTime, wallTime: wallTime) }
        return row
    }

    private func linksBetweenMembers(_ reports: NodeMap<ObserverReport>) -> NodeMap<ObserverReport> {
        var links = reports
        links.keep { observer, _ in rows.contains(observer) }
        links.updateEach { observer, report in
            report.observations.keep { member, _ in member != observer && rows.contains(member) }
        }
        return links
    }

    private func divergence(from round: HealthRound) -> String? {
        guard round.ruleVersion == VerdictRule.version else { return nil }
        let derived = VerdictRule.decide(
            view: self, clusterTime: round.clusterTime, settings: round.settings, reports: round.reports, samples: round.samples)
        guard derived != round.decisions else { return nil }
        var either = derived
        for (member, decision) in round.decisions { either[member] = decision }
        let differences = either.nodes.filter { derived[$0] != round.decisions[$0] }.map { member in
            "\(rows[member]?.name ?? "no member") (\(member)): the round says \(words(round.decisions[member])), "
                + "this process derives \(words(derived[member]))"
        }
        return "the verdict at cluster time \(round.clusterTime.milliseconds) diverges: " + differences.joined(separator: "; ")
    }
    private func words(_ decision: HealthRound.Decision?) -> String {
        guard let decision else { return "no change" }
        let reason = decision.downReason.map { " (\($0.label))" } ?? ""
        return decision.state.label + reason + (decision.flapping ? " flapping" : "")
    }
}

extension ClusterHealthView {
    /// Whether applying `round` would start or cancel the `up-after` wait of a member that is down.
    func wouldStartOrEndAWait(_ round: HealthRound) -> Bool {
        let voters = membership?.voters ?? []
        guard Evidence.isConclusive(round.reports, voters: voters) else { return false }
        return rows.contains { member, row in
            guard row.isUp == false else { return false }
            let stopping = (round.samples[member] ?? row.sample)?.stopping ?? false
            let reachable = Evidence(of: member, voters: voters, reports: round.reports).isReachable(stopping: stopping)
            return reachable != (row.reachableSince != nil)
        }
    }
}
