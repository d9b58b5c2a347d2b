// Decides which voters a leader can rely on if others fail. A heartbeat reply is not enough for that, because a voter whose disk hangs
// still responds to heartbeats.

extension RaftNode {
    /// The longest lag with which a voter still counts as keeping up. The limit is at least three times this leader's own write time, for
    /// two reasons. A disk that is only as slow as the leader's is not faulty. And an entry can take two write times, because it may have
    /// to wait for the previous write.
    private var longestLag: Duration { max(configuration.electionTimeout * 10, lastWriteDuration * 3) }

    /// The grace period, in election timeouts, before a link that a voter reports as lost counts as broken. It applies only if the voter
    /// has earlier reported to this leader that the link works.
    private static let timeoutsOfLinkGrace: Int = 5

    /// The voters with their lag and broken links, as this leader sees them. Nil on any other node.
    public var quorumReach: QuorumReach? {
        role.leading.map { state in reach(among: voters, state) { keepsUp($0, state, within: longestLag) } }
    }

    /// How many more voters may fail without the loss of the quorum. Nil unless this node leads.
    public var failureTolerance: Int? { quorumReach?.tolerance }

    /// Records on the leader whether `peer` reports that it hears `member`.
    public mutating func reported(by peer: NodeID, hears isHeard: Bool, member: NodeID, now: MonotonicInstant) {
        guard member != id, member != peer, membership?.member(member) != nil else { return }
        let known: MonotonicInstant? = role.leading?.progress[peer]?.linksBrokenFrom[member]
        let graceEnd: MonotonicInstant = now + configuration.electionTimeout * RaftNode.timeoutsOfLinkGrace
        let brokenFrom: MonotonicInstant = isHeard ? .never : min(known ?? now, graceEnd)
        if brokenFrom != known { role.leading?.progress[peer]?.linksBrokenFrom[member] = brokenFrom }
    }

    /// Whether the cluster could still commit if exactly these nodes were its voters.
    func hasWorkingMajority(of voters: [NodeID], _ state: LeaderState) -> Bool {
        reach(among: voters, state) { isReliable($0, state) }.survives(losing: [])
    }

    /// Whether a node keeps up well enough to count towards the majority after a change of the voters. The allowed lag depends on the
    /// recent write times. So if a node's disk is usually fast and suddenly hangs, the node stops counting after two election timeouts. The
    /// check is strict because a change that loses the quorum cannot be undone.
    func isReliable(_ node: NodeID, _ state: LeaderState) -> Bool {
        let usual: Duration = max(lastWriteDuration, state.progress[node]?.lastWait ?? .zero)
        return keepsUp(node, state, within: min(longestLag, max(configuration.electionTimeout * 2, usual * 3)))
    }

    private func reach(among voters: [NodeID], _ state: LeaderState, counting counts: (NodeID) -> Bool) -> QuorumReach {
        var faults: VoterFaults = VoterFaults(lagging: voters.filter { !counts($0) })
        for (peer, progress) in state.progress {
            for (other, brokenFrom) in progress.linksBrokenFrom where now >= brokenFrom {
                let link: VoterLink = VoterLink(peer, other)
                let bothRespond: Bool = [peer, other].allSatisfy { voters.contains($0) && isInContact($0, state) }
                if bothRespond, !faults.brokenLinks.contains(link) { faults.brokenLinks.append(link) }
            }
        }
        return QuorumReach(voters: voters, faults: faults)
    }

    /// Whether a node stores entries within `lag`. The result is false for a peer that has not stored an entry of this term yet, because
    /// until then a new leader does not know the peer's lag.
    private func keepsUp(_ node: NodeID, _ state: LeaderState, within lag: Duration) -> Bool {
        func isRecent(_ waitingSince: MonotonicInstant?) -> Bool { waitingSince.map { now < $0 + lag } ?? true }
        guard node != id else { return isRecent(writesInFlight.first?.since) }
        guard let progress = state.progress[node], isOfUse(node, state) else { return false }
        return progress.match >= state.firstIndex && isRecent(progress.behindSince)
    }
}
