import ClusterHealth
import RaftCore

// Applies committed entries and snapshots to the view, in order. An expensive one runs as a job, and the later ones wait for it.

extension Replica {
    mutating func applyCommitted() {
        while !isApplying, let next = unapplied.first {
            let limit: Int = configuration.inlineTargets
            isApplying = next.size > Replica.inlineBytes || (isLong(nil) && next.changesTargets(beyond: limit))
            if isApplying { return effects.append(.run(Job(.apply(next, to: view)))) }
            note(next.apply(to: &view))
        }
    }

    /// Adopts the view that an `apply` job has produced.
    mutating func applied(_ result: Committed.Result, _ newView: ClusterHealthView) {
        invariant(isApplying, "a job has applied what nobody waits for")
        (view, isApplying) = (newView, false)
        note(result)
    }

    private mutating func note(_ result: Committed.Result) {
        guard let committed = unapplied.popFirst() else { return }
        // Release the buffer, because even an empty slice would keep the applied entries in memory.
        if unapplied.isEmpty { unapplied = [] }
        isStale = true
        if case .unreadable(let reason) = result { effects.append(.diverged(reason)) }
        switch committed {
        case .entry(let entry): note(result, of: entry)
        case .snapshot(let snapshot): if case .restored(let keptHistory) = result { restored(snapshot, keptHistory: keptHistory) }
        }
    }

    private mutating func note(_ result: Committed.Result, of entry: LogEntry) {
        invariant(entry.index == appliedIndex.next, "entry \(entry.index) applied behind \(appliedIndex)")
        if entry.term != appliedTerm { age.termBegan() }
        switch result {
        case .noop, .restored, .unreadable: break
        case .membership(let membership):
            targetsOrMembersChanged()
            removed.applied(membership)
            mayDropPeers = true
        case .round(let round, let outcome): note(round, outcome, of: entry)
        }
        appliedIndex = entry.index
        appliedTerm = entry.term
        if let fetched = history.applied(entry, at: now), view.offer(fetched) { wantsSnapshot = true }
        digestView(at: entry.index)
        unpublished.append(entry)
        for (ticket, outcome) in requests.takeDecided(by: LogPosition(index: entry.index, term: entry.term)) {
            effects.append(.answerRequest(ticket: ticket, outcome))
        }
    }

    private mutating func targetsOrMembersChanged() {
        planners?.targetsOrMembersChanged()
        wishes.discardDraft()
    }

    private mutating func note(_ round: HealthRound, _ outcome: ClusterHealthView.ApplyOutcome, of entry: LogEntry) {
        if let divergence = outcome.divergence { effects.append(.diverged("entry \(entry.index): \(divergence)")) }
        appliedHolds = round.outages?.holds
        // After a start, the node replays old entries. Do not report their events a second time.
        let isNews = raft.hasCaughtUp(appliedThrough: appliedIndex)
        if isNews, let gap = round.unwatched { effects.append(.unwatched(gap)) }
        if isNews { effects += outcome.transitions.map { .transition($0) } + outcome.events.map { .targetSetEvent($0) } }
        if round.targetSet != nil { planners?.judgeAgain(at: moment.monotonic) }
        if round.targetSet?.change != nil { targetsOrMembersChanged() }
        // Set the cluster clock from the round. Skip the round that this node proposed last, because the clock already counts from that
        // proposal. That round is recognised by its log position, because another node's round may have the same cluster time.
        if ownRound != LogPosition(index: entry.index, term: entry.term) { clock.applied(view.clusterTime ?? round.clusterTime, at: now) }
        if let commit = age.applied(round, in: entry, term: raft.currentTerm, isNews: isNews, at: now) {
            counters.commitDuration.record(commit)
        }
    }
}
