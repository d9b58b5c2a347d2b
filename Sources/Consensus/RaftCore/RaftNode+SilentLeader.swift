// A leader that loses power closes no connection, so only the election timeout reveals it. Its followers heard the same last heartbeat.
// They can therefore take turns instead of drawing random waits (§5.2), and the first one campaigns right after the timeout. Waiting longer
// would save no leader, because one that hears no majority for an election timeout steps down. A failed campaign is repeated after a
// random wait.

extension RaftNode {
    /// How many voters campaign before this node when the leader is lost.
    var campaignRank: Int { voters.count { $0 != leader && $0 < id } }

    /// The wait from the leader's last message to this node's turn, between one and two election timeouts.
    mutating func turnTimeout() -> Duration {
        let slot = silenceLimit / (voters.count + 1)
        // Voters that got the last heartbeat a little later would still refuse. The margin is random, because nodes with different
        // configurations may have the same rank.
        return silenceLimit + slot * campaignRank + random.duration(from: slot / 8, to: slot / 4)
    }

    /// Gives up the turn after granting a pre-vote, because a candidate with a slow disk needs more than one slot.
    ///
    /// No number of pre-votes delays this node beyond two election timeouts after the leader's last message.
    mutating func yieldTurn() {
        guard role == .follower, !leaderCrashed, let contact = leaderContact else { return }
        let timeout = silenceLimit
        guard electionDeadline < contact + timeout * 7 / 4 else { return }
        electionDeadline = contact + random.duration(from: timeout * 7 / 4, to: timeout * 2)
    }
}
