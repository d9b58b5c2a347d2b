// Healing a rolled-back store while the other voters have a working leader. The node must force an election, because that leader relies on
// acknowledgements that the node has forgotten.
//
// This is as safe as healing without a leader. But the node may be a clone that runs at the same address as the original node. Each copy's
// healing would then make the other copy look rolled back, and they would force elections for ever. So the node heals only if its store has
// lost no more than the last few seconds of entries. Otherwise it gives up.

extension RaftNode {
    /// The most log entries that a store may have lost and still heal while a leader is working. The log grows by about one entry per
    /// health interval.
    private static let mostLostEntries: UInt64 = 30
    /// How many terms one healing uses up. The healing node begins one term, which has no leader, and the election that follows begins
    /// another.
    private static let termsOfHealing: UInt64 = 2

    /// The voters whose pre-vote replies this node still needs in order to heal. Nil unless `healing` is `.listening` and a leader's
    /// heartbeats are arriving.
    var votersAwaitedBesideLeader: [NodeID]? {
        guard case .listening(let hearing) = healing, let run = leaderRun(in: hearing) else { return nil }
        return mayHeal(below: hearing.floor, besideLeaderOf: run.term) ? silentVoters(in: hearing) : []
    }

    /// Handles a message while `healing` is `.listening` (step 2 in `RaftNode+Healing.swift`). Pre-vote replies tell the voters' terms, and
    /// heartbeats show that a leader works.
    mutating func listen(to message: Message, from sender: NodeID, after earlier: Healing.Hearing) {
        var hearing: Healing.Hearing = earlier
        if case .preVoteReply(let reply) = message.body, voters.contains(sender) {
            // Record a term that the voter has not reached. A granted pre-vote carries such a term. A refusal carries the voter's current
            // term, so take the next one.
            //
            // A reply does not say which request it belongs to, so it may respond to one from before the rollback. That is safe only
            // because a voter's messages arrive in order and at most once. Any vote or acknowledgement that this node has forgotten
            // responded to an earlier message from the voter. So the term of this reply is at least the term of that message.
            hearing.freeTerms[sender] = max(hearing.freeTerms[sender] ?? .zero, reply.granted ? message.term : message.term.next)
            healing = .listening(hearing)
        }
        guard case .heartbeat = message.body else { return }
        var run: Healing.LeaderRun = Healing.LeaderRun(term: message.term, since: now, latest: now)
        if let known = leaderRun(in: hearing), known.term == message.term { run = known }
        run.latest = now
        hearing.leaderRun = run
        healing = .listening(hearing)
        // Wait until the heartbeats have lasted longer than `longestSilenceLimit`. A leader without a majority would have stepped down by
        // then, so this leader works without this node. If this node is a clone, the wait also gives the original node time to reconnect,
        // which makes the clone exit.
        guard now >= run.since + longestSilenceLimit + configuration.electionTimeout else { return }
        guard mayHeal(below: hearing.floor, besideLeaderOf: run.term) else { return giveUp(.leaderWorks) }
        if silentVoters(in: hearing).isEmpty { depose(leaderOf: run.term, hearing) }
    }

    /// The leader's current series of heartbeats, or nil if none has arrived within `silenceLimit`. A pause ends the series, because the
    /// leader may have been frozen, and may not know yet that it has lost its majority.
    private func leaderRun(in hearing: Healing.Hearing) -> Healing.LeaderRun? {
        hearing.leaderRun.flatMap { now < $0.latest + silenceLimit ? $0 : nil }
    }

    private func silentVoters(in hearing: Healing.Hearing) -> [NodeID] { voters.filter { $0 != id && !hearing.freeTerms.contains($0) } }

    /// Whether this node may heal although a leader is working. It may not if it has lost more than `mostLostEntries` entries, or if a
    /// second copy of its store seems to be healing in turn with it.
    ///
    /// Two copies can alternate only while each is at most `mostLostEntries` behind the other. So their healings all lie within twice that
    /// many entries, and show as a rise of the term, which both copies can see even after a restart. The node assumes a second copy if both
    /// of these hold: its log lacks the terms of at least one healing, and the term has risen by at least two healings' worth within that
    /// range of entries.
    private func mayHeal(below floor: StoreFloor, besideLeaderOf leaderTerm: Term) -> Bool {
        let last: UInt64 = log.lastIndex.rawValue
        guard floor.index.rawValue <= last + RaftNode.mostLostEntries else { return false }
        let reach: UInt64 = 2 * RaftNode.mostLostEntries
        let earlierTerm: Term = log.term(at: LogIndex(last > reach ? last - reach : 1)) ?? .zero
        let hasMissedOne: Bool = max(term, floor.term).rawValue >= log.lastTerm.rawValue + RaftNode.termsOfHealing
        let hasSeenTwo: Bool = leaderTerm.rawValue >= earlierTerm.rawValue + 2 * RaftNode.termsOfHealing
        return !(hasMissedOne && hasSeenTwo)
    }

    /// Begins a term above the leader's, which forces an election (step 3 in `RaftNode+Healing.swift`). The node announces that term to
    /// every voter, so that the voters campaign in a later term, in which this node may vote.
    private mutating func depose(leaderOf leaderTerm: Term, _ hearing: Healing.Hearing) {
        beginCatchingUp(inHighestOf: hearing.freeTerms.values + [leaderTerm.next])
        output.facts.append(.healsBesideLeader)
        for voter in voters where voter != id { sendAfterWrite(.heartbeatReply(HeartbeatReply(round: 0)), to: voter) }
    }
}
