// Silence means less on a slow link. A lost packet holds back all that follows it for a few round trips, and so does a large message for as
// long as it travels. Safety rests on none of these times.

extension RaftNode {
    /// Enough for TCP to repeat a packet twice.
    private static let roundTripsOfSilence: Int = 8
    /// The longest `silenceLimit`, in election timeouts.
    private static let mostTimeoutsOfSilence: Int = 3

    /// Tells the core the round trip to the voters that it needs, without the time that packets wait in queues.
    public mutating func measured(roundTrip: Duration) {
        silenceLimit = min(max(configuration.electionTimeout, roundTrip * RaftNode.roundTripsOfSilence), longestSilenceLimit)
    }

    /// Tells the core that more of a large message from a peer has arrived. What the peer has sent since then waits behind it.
    public mutating func receiving(from peer: NodeID, now: MonotonicInstant) {
        advance(to: now)
        if role.isLeader {
            heard(peer, at: self.now + transferGrace)
        } else if peer == leader, !leaderCrashed {
            leaderContact = self.now + transferGrace
            electionDeadline = deadlineForSilence() + transferGrace
            send(.heartbeatReply(HeartbeatReply(round: 0)), to: peer)
        } else if let abandonedLeader, abandonedLeader == (peer, term) {
            // It stays until a majority has abandoned it, and needs this node for its quorum until then.
            send(.heartbeatReply(HeartbeatReply(round: 0)), to: peer)
        }
        checkInvariants()
    }

    /// Stops waiting for the leader's large message, because the other voters are connected much better: campaigns, and votes for them.
    public mutating func abandonLeader(now: MonotonicInstant) {
        advance(to: now)
        guard let leader, !role.isLeader, mayCampaign else { return }
        campaignInTurn(slot: configuration.heartbeatInterval)
        follow(leader: nil)
        abandonedLeader = (leader, term)
        checkInvariants()
    }

    /// Any reply shows a leader that the peer follows it. One without a round says that a large message holds back the heartbeats.
    mutating func noteContact(_ message: Message, from peer: NodeID) {
        guard message.term == term else { return }
        switch message.body {
        case .heartbeatReply(HeartbeatReply(round: 0)): heard(peer, at: now + transferGrace)
        case .heartbeatReply, .appendReply, .snapshotReply: heard(peer, at: now)
        case .preVoteRequest, .preVoteReply, .voteRequest, .voteReply, .append, .heartbeat, .timeoutNow, .snapshotChunk: break
        }
    }

    /// A peer whose store went back commits nothing in this term. If the majority needs that peer, only an election helps.
    private mutating func heard(_ peer: NodeID, at instant: MonotonicInstant) {
        if role.leading?.progress[peer]?.storeWentBack == false { role.leading?.progress[peer]?.heardAt = instant }
    }

    var longestSilenceLimit: Duration { configuration.electionTimeout * RaftNode.mostTimeoutsOfSilence }

    /// A transfer fills the queues on its way, which delays and drops packets. So contact during one counts as that much later.
    private var transferGrace: Duration { longestSilenceLimit - silenceLimit }
}
