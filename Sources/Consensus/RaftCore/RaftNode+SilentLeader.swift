// The order of campaigns after a leader has gone silent. A leader that loses power closes no connection, so only the election timeout
// reveals its failure. Its followers have all heard the same last heartbeat, so they can take turns instead of waiting for random times
// (§5.2). The first follower campaigns right after the timeout. There is no point in waiting longer for the leader to return: even if it is
// alive and only cut off, it steps down after the same timeout. A failed campaign is repeated after a random wait.

extension RaftNode {
    /// How many voters campaign before this node when the leader is lost.
    var campaignRank: Int { voters.count { $0 != leader && $0 < id } }

    /// How long this node waits after the leader's last message before it campaigns: one to two election timeouts, by `campaignRank`.
    mutating func turnTimeout() -> Duration {
        let slot = silenceLimit / (voters.count + 1)
        // Add a margin, because voters that got the last heartbeat a little later would still refuse the pre-vote. The margin is random,
        // because nodes with different configurations may have the same rank, and should not campaign at the same moment.
        return silenceLimit + slot * campaignRank + random.duration(from: slot / 8, to: slot / 4)
    }

    /// Postpones this node's campaign after it has granted a pre-vote, because a candidate with a slow disk may not finish its election
    /// before this node's turn comes.
    ///
    /// However many pre-votes it grants, the node campaigns within two election timeouts of the leader's last message.
    mutating func yieldTurn() {
        guard role == .follower, !leaderCrashed, let contact = leaderContact else { return }
        let timeout = silenceLimit
        guard electionDeadline < contact + timeout * 7 / 4 else { return }
        electionDeadline = contact + random.duration(from: timeout * 7 / 4, to: timeout * 2)
    }
}
