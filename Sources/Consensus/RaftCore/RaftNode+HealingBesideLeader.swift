// Healing beside a working leader costs an election, because the leader counts on acknowledgements that the store has forgotten.
//
// Such a healing is as safe as one without a leader. But the node may be a clone at its original's address, and the two copies would then
// heal in turn for ever. So only a store that has lost its last seconds heals here, and any other one gives up.

extension RaftNode {
    /// How far below its floor a store may be. The log grows by about one entry per health interval.
    private static let mostLostEntries: UInt64 = 30
    /// The node begins a term that nobody leads, and the election takes the next one.
    private static let termsOfHealing: UInt64 = 2

    /// The voters whose replies this node waits for. Nil unless it listens, and hears a leader.
    var votersAwaitedBesideLeader: [NodeID]? {
        guard case .listening(let hearing) = healing, let run = leaderRun(in: hearing) else { return nil }
        return mayHeal(below: hearing.floor, besideLeaderOf: run.term) ? silentVoters(in: hearing) : []
    }

    /// Handles a message while this node takes part in nothing (step 2 in `RaftNode+Healing.swift`). Pre-vote replies tell the voters'
    /// terms, and heartbeats show that a leader works.
    mutating func listen(to message: Message, from sender: NodeID, after earlier: Healing.Hearing) {
        var hearing: Healing.Hearing = earlier
        if case .preVoteReply(let reply) = message.body, voters.contains(sender) {
            // A refusal carries the voter's own term, and a grant carries a later one.
            //
            // The reply is not tied to a request, so it may answer one from before the rollback. That is safe only because a voter's
            // messages arrive in order and at most once. The voter then sent this reply after every request that led to a forgotten vote or
            // acknowledgement, so the reply's term is at least the term of those requests.
            hearing.freeTerms[sender] = max(hearing.freeTerms[sender] ?? .zero, reply.granted ? message.term : message.term.next)
            healing = .listening(hearing)
        }
        guard case .heartbeat = message.body else { return }
        var run: Healing.LeaderRun = Healing.LeaderRun(term: message.term, since: now, latest: now)
        if let known = leaderRun(in: hearing), known.term == message.term { run = known }
        run.latest = now
        hearing.leaderRun = run
        healing = .listening(hearing)
        // A leader that has lost its majority steps down within `longestSilenceLimit`. One that lasts longer works without this node.
        // The wait also lets an original reconnect, which ends its clone.
        guard now >= run.since + longestSilenceLimit + configuration.electionTimeout else { return }
        guard mayHeal(below: hearing.floor, besideLeaderOf: run.term) else { return giveUp(.leaderWorks) }
        if silentVoters(in: hearing).isEmpty { depose(leaderOf: run.term, hearing) }
    }

    /// The current series of heartbeats. Nil after a pause, because a leader that was frozen may not know yet that its majority is gone.
    private func leaderRun(in hearing: Healing.Hearing) -> Healing.LeaderRun? {
        hearing.leaderRun.flatMap { now < $0.latest + silenceLimit ? $0 : nil }
    }

    private func silentVoters(in hearing: Healing.Hearing) -> [NodeID] { voters.filter { $0 != id && !hearing.freeTerms.contains($0) } }

    /// Two copies of a store can take turns only while each stays near the floor that the other one raises. So all their healings lie
    /// within twice that distance, and the terms show them to both copies, also after a restart. A copy gives up if it has missed the terms
    /// of one healing, and the cluster has just gone through those of two.
    private func mayHeal(below floor: StoreFloor, besideLeaderOf leaderTerm: Term) -> Bool {
        let last: UInt64 = log.lastIndex.rawValue
        guard floor.index.rawValue <= last + RaftNode.mostLostEntries else { return false }
        let reach: UInt64 = 2 * RaftNode.mostLostEntries
        let earlierTerm: Term = log.term(at: LogIndex(last > reach ? last - reach : 1)) ?? .zero
        let hasMissedOne: Bool = max(term, floor.term).rawValue >= log.lastTerm.rawValue + RaftNode.termsOfHealing
        let hasSeenTwo: Bool = leaderTerm.rawValue >= earlierTerm.rawValue + 2 * RaftNode.termsOfHealing
        return !(hasMissedOne && hasSeenTwo)
    }

    /// Step 3. Every voter is told of the new term, so that none of them campaigns for it.
    private mutating func depose(leaderOf leaderTerm: Term, _ hearing: Healing.Hearing) {
        beginCatchingUp(inHighestOf: hearing.freeTerms.values + [leaderTerm.next])
        output.facts.append(.healsBesideLeader)
        for voter in voters where voter != id { sendAfterWrite(.heartbeatReply(HeartbeatReply(round: 0)), to: voter) }
    }
}
