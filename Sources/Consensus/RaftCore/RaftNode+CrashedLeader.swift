// A follower detects a crashed leader from closed and refused connections, without waiting for the election timeout. Safety does not depend
// on this detection, because a false alarm only costs a pre-vote that the other voters refuse.

extension RaftNode {
    /// Schedules a campaign if `peer` is the leader. The voters take turns by rank, because random waits of a few milliseconds would split
    /// the vote in most elections.
    mutating func noteCrash(of peer: NodeID, slot: Duration) {
        guard peer == leader, !role.isLeader, !leaderCrashed else { return }
        leaderCrashed = true
        quickRetryUntil = now + configuration.electionTimeout * 2
        campaignInTurn(slot: slot)
    }

    /// Sets the election deadline to this node's turn, unless the deadline is earlier already. The turn comes after one `slot` for each
    /// voter of lower rank.
    mutating func campaignInTurn(slot: Duration) {
        guard mayCampaign else { return }
        electionDeadline = min(electionDeadline, now + slot * campaignRank)
    }

    /// Discards the belief that the leader has crashed. Called whenever a leader is heard.
    mutating func cancelCrashEvidence() {
        leaderCrashed = false
        quickRetryUntil = now
    }
}
