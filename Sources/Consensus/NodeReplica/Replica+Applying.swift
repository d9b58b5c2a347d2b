import ClusterHealth
import RaftCore

// Applies committed entries and snapshots to the view, in order. An expensive one runs as a job, and the later ones wait for it.

extension Replica {
    mutating func applyCommitted() {
        while let next = applying.next {
            let limit: Int = configuration.inlineTargets
            if next.size > Replica.inlineBytes || (isLong(nil) && next.changesTargets(beyond: limit)) {
                applying.beginJob()
                return effects.append(.run(Job(.apply(next, to: view))))
            }
            note(next.apply(to: &view))
        }
    }

    /// Adopts the view that an `apply` job has produced.
    mutating func applied(_ result: Committed.Result, _ newView: ClusterHealthView) {
        applying.endJob()
        view = newView
        note(result)
    }

    private mutating func note(_ result: Committed.Result) {
        let formerTerm: Term = appliedTerm
        guard let committed = applying.finish(result) else { return }
        if appliedTerm != formerTerm { age.termBegan() }
        isStale = true
        if case .unreadable(let reason) = result { effects.append(.diverged(reason)) }
        switch committed {
        case .entry(let entry): note(result, of: entry)
        case .snapshot: if case .restored(let keptHistory) = result { restored(keptHistory: keptHistory) }
        }
    }

    private mutating func note(_ result: Committed.Result, of entry: LogEntry) {
        switch result {
        case .noop, .restored, .unreadable: break
        case .membership(let membership):
            targetsOrMembersChanged()
            removed.applied(membership)
            mayDropPeers = true
        case .round(let round, let outcome): note(round, outcome, of: entry)
        }
        if let fetched = history.applied(entry, at: now), view.offer(fetched) { wantsSnapshot = true }
        digestView(at: entry.index)
        for (ticket, outcome) in requests.takeDecided(by: LogPosition(index: entry.index, term: entry.term)) {
            effects.append(.respondToRequest(ticket: ticket, outcome))
        }
    }

    private mutating func targetsOrMembersChanged() {
        planners?.targetsOrMembersChanged()
        targetSetQueue.discardDraft()
    }

    private mutating func note(_ round: HealthRound, _ outcome: ClusterHealthView.ApplyOutcome, of entry: LogEntry) {
        if let divergence = outcome.divergence { effects.append(.diverged("entry \(entry.index): \(divergence)")) }
        appliedHolds = round.outages?.holds
        // After a start, the node replays old entries. Do not report their events a second time.
        let isNews = raft.hasCaughtUp(appliedThrough: entry.index.previous)
        if isNews, let gap = round.unwatched { effects.append(.unwatched(gap)) }
        if isNews { effects += outcome.transitions.map { .transition($0) } + outcome.events.map { .targetSetEvent($0) } }
        if round.targetSet != nil { planners?.judgeAgain(at: moment.monotonic) }
        if let change = round.targetSet?.change {
            targetsOrMembersChanged()
            if change.changesTargets { targetsToReplay += view.targetSet.rows.count }
        }
        if round.maintenanceDates != nil { planners?.targetsOrMembersChanged() }
        // Set the cluster clock from the round. Skip the round that this node proposed last, because the clock already counts from that
        // proposal. That round is recognised by its log position, because another node's round may have the same cluster time.
        if ownRound != LogPosition(index: entry.index, term: entry.term) { clock.applied(view.clusterTime ?? round.clusterTime, at: now) }
        if let commit = age.applied(round, in: entry, term: raft.currentTerm, isNews: isNews, at: now) {
            counters.commitDuration.record(commit)
        }
    }
}
