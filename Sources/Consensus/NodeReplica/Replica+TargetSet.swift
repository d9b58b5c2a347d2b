import ClusterHealth
import RaftCore
import WireFormat

// The target set. Each voter probes the targets and reports to the leader, which puts verdicts and changes of the list into its rounds.

/// The part of the next round that concerns targets, as the leader has planned it.
struct PlannedTargetSet {
    let part: TargetSetRound
    /// The encoded form of `part`. This property and `queued` are set only if `part` carries out a queued `TargetSetCommand`.
    var encoded: HealthRoundCoding.EncodedTargetSet?
    var queued: TargetSetQueue.Item?
}

extension Replica {
    /// Takes a new report from this node's own prober.
    mutating func observed(_ report: TargetReport) {
        reports.observed(report)
        planners?.note(HealthAttachment(targets: report), of: id, at: moment.monotonic)
    }

    mutating func changeTargetSet(_ command: TargetSetCommand, ticket: UInt64) {
        guard raft.isLeader else { return effects.append(.respondToRequest(ticket: ticket, .targetSetRefused(.notLeader))) }
        guard targetSetQueue.add(TargetSetQueue.Item(ticket: ticket, command: command)) else {
            return effects.append(.respondToRequest(ticket: ticket, .targetSetRefused(.tooMany)))
        }
    }

    /// Plans the part of the next round that concerns targets. Returns nil if no change is ready, or if a command has just caused a
    /// membership change, which the round must wait for.
    mutating func planTargetSet(at time: ClusterTime) -> PlannedTargetSet? {
        let verdictsFirst = targetSetQueue.hadTurn
        targetSetQueue.hadTurn = false
        if verdictsFirst, let verdicts = planners?.planVerdicts(view, time: time, at: moment) { return PlannedTargetSet(part: verdicts) }
        while var queued = targetSetQueue.first, let draft = draft(of: queued.command, at: time) {
            switch draft {
            case .change(let part, let encoded, let ending):
                targetSetQueue.hadTurn = true
                queued.ending = ending
                return PlannedTargetSet(part: part, encoded: encoded, queued: queued)
            case .unchanged(let ending):
                if let member = ending?.member {
                    changeMembership(.maintain(member, nil), ticket: queued.ticket, ended: ending?.summary)
                } else {
                    effects.append(.respondToRequest(ticket: queued.ticket, .unchanged))
                }
            case .refused(let refusal): effects.append(.respondToRequest(ticket: queued.ticket, .targetSetRefused(refusal)))
            }
            targetSetQueue.removeFirst()
            guard mayPlan else { return nil }
        }
        if !verdictsFirst, let verdicts = planners?.planVerdicts(view, time: time, at: moment) { return PlannedTargetSet(part: verdicts) }
        return planners?.planUpkeep(view, at: agreedMoment).map { PlannedTargetSet(part: $0) }
    }

    /// Plans the part of the next round that begins or ends a planned maintenance of targets. A member's maintenance is proposed at once
    /// instead, as a membership change.
    mutating func planMaintenance(at time: ClusterTime) -> TargetSetRound? {
        let wall: WallTime = agreedMoment.wall
        switch planners?.planMaintenance(view, time: time, wall: wall, mayBegin: wallClock.agreed?.isGuess == false) {
        case .targetSet(let change): return view.targetSet.round(with: change, level: change.schedule == nil ? 0 : FeatureLevel.plans)
        case .membership(let change):
            do {
                _ = try raft.proposeMembership(change, now: now)
            } catch {
                // Raft has refused the change, for example during a handover. The change is still due, so the planner returns it again
                // later.
            }
            return nil
        case nil: return nil
        }
    }

    /// Works out the change that the first waiting command makes. Returns nil while a job is computing the change. The leader keeps
    /// proposing rounds with verdicts meanwhile.
    private mutating func draft(of command: TargetSetCommand, at time: ClusterTime) -> TargetSetDraft? {
        if let refusal = view.levelRefusal(of: command) { return .refused(refusal) }
        if let finished = targetSetQueue.takeDraft() { return finished }
        guard !targetSetQueue.isDrafting else { return nil }
        if case .poll(let report) = command, planners?.admits(report, view: view, at: moment) != true { return .unchanged(nil) }
        if case .windows(_, let node) = command, node ?? id != view.windowsOwner(leader: id) { return .unchanged(nil) }
        let request: TargetSetDraft.Request = TargetSetDraft.Request(
            command: command, view: view, members: raft.membership, time: time, wall: agreedMoment.wall)
        guard isLong(command.list) else { return TargetSetDraft(request) }
        targetSetQueue.beginDrafting()
        effects.append(.run(Job(.draft(request))))
        return nil
    }

    /// Called when the Raft core has refused to propose a round with a `TargetSetRound`. If the entry was too large, the command that the
    /// round carried (`queued`) fails. After any other refusal, the command stays in the queue and is retried.
    mutating func targetSetNotProposed(_ refusal: ProposalRefusal, _ queued: TargetSetQueue.Item?) {
        planners?.judgeAgain(at: moment.monotonic)
        guard refusal == .tooLarge, let queued else { return }
        targetSetQueue.removeFirst()
        effects.append(.respondToRequest(ticket: queued.ticket, .targetSetRefused(.tooLarge)))
    }
}
