// Which voters a leader can count on when others fail. Heartbeats need no disk, so a response alone says too little.

extension RaftNode {
    /// The longest lag of a voter that keeps up. An entry may wait for one write before its own, and disks as slow as this one are no fault.
    private var longestLag: Duration { max(configuration.electionTimeout * 10, lastWriteDuration * 3) }

    /// Voters beyond a majority that keep up; 0 when too few are left to commit. Nil unless this node leads.
    public var failureTolerance: Int? {
        role.leading.map { max(0, countKeepingUp(voters, $0) - Quorum.majority(of: voters.count)) }
    }

    func countKeepingUp(_ nodes: [NodeID], _ state: LeaderState) -> Int { nodes.count { keepsUp($0, state) } }

    /// A new leader counts a peer only once it has stored an entry of this term, because its lag is unknown until then.
    func keepsUp(_ node: NodeID, _ state: LeaderState) -> Bool {
        guard node != id else { return isRecent(writesInFlight.first?.since) }
        guard let progress = state.progress[node], isOfUse(node, state) else { return false }
        return progress.match >= state.firstIndex && isRecent(progress.behindSince)
    }

    private func isRecent(_ waitingSince: MonotonicInstant?) -> Bool {
        waitingSince.map { now < $0 + longestLag } ?? true
    }
}
