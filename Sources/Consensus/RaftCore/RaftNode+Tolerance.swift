// Which voters a leader can count on when others fail. Heartbeats need no disk, so a response alone says too little.

extension RaftNode {
    /// The longest lag of a voter that keeps up. An entry may wait for one write before its own, and disks as slow as this one are no fault.
    private var longestLag: Duration { max(configuration.electionTimeout * 10, lastWriteDuration * 3) }

    /// For so many election timeouts, a link that has worked under this leader still counts after a voter has reported its loss.
    private static let timeoutsOfLinkGrace: Int = 5

    /// Nil unless this node leads.
    public var quorumReach: QuorumReach? {
        role.leading.map { state in reach(among: voters, state) { keepsUp($0, state, within: longestLag) } }
    }

    /// As `QuorumReach.tolerance`. Nil unless this node leads.
    public var failureTolerance: Int? { quorumReach?.tolerance }

    /// Tells a leader whether a peer says that it hears another member.
    public mutating func reported(by peer: NodeID, hears isHeard: Bool, member: NodeID, now: MonotonicInstant) {
        guard member != id, member != peer, membership?.member(member) != nil else { return }
        let known: MonotonicInstant? = role.leading?.progress[peer]?.linksBrokenFrom[member]
        let graceEnd: MonotonicInstant = now + configuration.electionTimeout * RaftNode.timeoutsOfLinkGrace
        let brokenFrom: MonotonicInstant = isHeard ? .never : min(known ?? now, graceEnd)
        if brokenFrom != known { role.leading?.progress[peer]?.linksBrokenFrom[member] = brokenFrom }
    }

    /// Whether these voters could go on as the only ones.
    func hasWorkingMajority(of voters: [NodeID], _ state: LeaderState) -> Bool {
        reach(among: voters, state) { isReliable($0, state) }.survives(losing: [])
    }

    /// Whether a change of the voters may rely on a node. It cannot be undone, so a disk that has just begun to hang does not count.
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

    /// A new leader counts a peer only once it has stored an entry of this term, because its lag is unknown until then.
    private func keepsUp(_ node: NodeID, _ state: LeaderState, within lag: Duration) -> Bool {
        func isRecent(_ waitingSince: MonotonicInstant?) -> Bool { waitingSince.map { now < $0 + lag } ?? true }
        guard node != id else { return isRecent(writesInFlight.first?.since) }
        guard let progress = state.progress[node], isOfUse(node, state) else { return false }
        return progress.match >= state.firstIndex && isRecent(progress.behindSince)
    }
}
