// A follower detects a crashed leader from closed and refused connections, without waiting for the election timeout. Safety does not depend
// on this detection, because a false alarm only costs a pre-vote that the other voters refuse.

extension RaftNode {
    /// Handles the exit of a peer's process: if `peer` is the leader, schedules a campaign. The voters campaign in the order of their IDs,
    /// because random waits of a few milliseconds would split the vote in most elections.
    mutating func noteCrash(of peer: NodeID, slot: Duration) {
        guard peer == leader, !role.isLeader, !leaderCrashed else { return }
        leaderCrashed = true
        quickRetryUntil = now + configuration.electionTimeout * 2
        campaignInTurn(slot: slot)
    }

    /// Schedules this node's campaign, unless an earlier one is already scheduled. The node waits one `slot` for each voter that campaigns
    /// before it (`campaignRank`).
    mutating func campaignInTurn(slot: Duration) {
        guard mayCampaign else { return }
        electionDeadline = min(electionDeadline, now + slot * campaignRank)
    }

    /// Discards the belief that the leader has crashed. Called whenever this node accepts a leader's message.
    mutating func cancelCrashEvidence() {
        leaderCrashed = false
        quickRetryUntil = now
    }
}
