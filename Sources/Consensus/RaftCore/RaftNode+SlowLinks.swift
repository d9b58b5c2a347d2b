// Longer timeouts for slow links. On such a link, a lost packet delays all later messages for a few round trips. A large message delays
// them for as long as it is in transit. Safety depends on none of these timeouts.

extension RaftNode {
    /// The minimum `silenceLimit`, in round trips. It is enough for TCP to retransmit a packet twice.
    private static let roundTripsOfSilence: Int = 8
    /// The longest `silenceLimit`, in election timeouts.
    private static let mostTimeoutsOfSilence: Int = 3

    /// Adapts `silenceLimit`, the effective election timeout, to the network. `roundTrip` is the time within which this node reaches its
    /// leader and enough voters for a majority. It must exclude queueing delay.
    public mutating func measured(roundTrip: Duration) {
        silenceLimit = min(max(configuration.electionTimeout, roundTrip * RaftNode.roundTripsOfSilence), longestSilenceLimit)
    }

    /// Tells the core that more bytes of a large message from a peer have arrived. This counts as contact, because the peer's heartbeats or
    /// replies are queued behind that message.
    public mutating func receiving(from peer: NodeID, now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        if role.isLeader {
            heard(peer, at: self.now + transferGrace)
        } else if peer == leader, !leaderCrashed {
            leaderContact = self.now + transferGrace
            electionDeadline = deadlineForSilence() + transferGrace
            send(.heartbeatReply(HeartbeatReply(round: 0)), to: peer)
        } else if let abandonedLeader, abandonedLeader == (peer, term) {
            // Keep replying to a leader that this node has abandoned (`abandonLeader`). That leader should stay in office until a majority
            // has abandoned it, and may need these replies to keep its quorum.
            send(.heartbeatReply(HeartbeatReply(round: 0)), to: peer)
        }
    }

    /// Stops following the leader. Call it if a large message from the leader is arriving slowly, and the links to the other voters are
    /// much faster. The node then campaigns, and is free to vote for another voter.
    public mutating func abandonLeader(now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        guard let leader, !role.isLeader, mayCampaign else { return }
        campaignInTurn(slot: configuration.heartbeatInterval)
        follow(leader: nil)
        abandonedLeader = (leader, term)
    }

    /// On a leader, counts a peer's reply to a heartbeat, an append or a chunk as contact. A heartbeat reply with round 0 is taken to mean
    /// that the peer is still receiving a large message. The leader then allows the peer extra time (`transferGrace`).
    mutating func noteContact(_ message: Message, from peer: NodeID) {
        guard message.term == term else { return }
        switch message.body {
        case .heartbeatReply(HeartbeatReply(round: 0)): heard(peer, at: now + transferGrace)
        case .heartbeatReply, .appendReply, .snapshotReply: heard(peer, at: now)
        case .preVoteRequest, .preVoteReply, .voteRequest, .voteReply, .append, .heartbeat, .timeoutNow, .snapshotChunk: break
        }
    }

    /// Records contact with a peer, unless its store was rolled back. Such a peer cannot help to commit in this term. So a leader whose
    /// majority needs that peer must time out, and make way for an election.
    private mutating func heard(_ peer: NodeID, at instant: MonotonicInstant) {
        if role.leading?.progress[peer]?.storeWentBack == false { role.leading?.progress[peer]?.heardAt = instant }
    }

    var longestSilenceLimit: Duration { configuration.electionTimeout * RaftNode.mostTimeoutsOfSilence }

    /// How much longer a peer may stay silent while a large message is in transit. Such a message fills the network's queues, so other
    /// packets are delayed or dropped.
    private var transferGrace: Duration { longestSilenceLimit - silenceLimit }
}
