// Which voters a leader can count on when others fail. Heartbeats need no disk, so a response alone says too little.

extension RaftNode {
    /// The longest lag of a voter that keeps up. An entry may wait for one write before its own, and disks as slow as this one are no fault.
    private var longestLag: Duration { max(configuration.electionTimeout * 10, lastWriteDuration * 3) }

    /// Voters beyond a majority that keep up; 0 when too few are left to commit. Nil unless this node leads.
    public var failureTolerance: Int? {
        role.leading.map { state in
            max(0, voters.count { keepsUp($0, state, within: longestLag) } - Quorum.majority(of: voters.count))
        }
    }

    /// Whether a change of the voters may rely on a node. It cannot be undone, so a disk that has just begun to hang does not count.
    func isReliable(_ node: NodeID, _ state: LeaderState) -> Bool {
        let usual: Duration = max(lastWriteDuration, state.progress[node]?.lastWait ?? .zero)
        return keepsUp(node, state, within: min(longestLag, max(configuration.electionTimeout * 2, usual * 3)))
    }

    /// A new leader counts a peer only once it has stored an entry of this term, because its lag is unknown until then.
    private func keepsUp(_ node: NodeID, _ state: LeaderState, within lag: Duration) -> Bool {
        func isRecent(_ waitingSince: MonotonicInstant?) -> Bool { waitingSince.map { now < $0 + lag } ?? true }
        guard node != id else { return isRecent(writesInFlight.first?.since) }
        guard let progress = state.progress[node], isOfUse(node, state) else { return false }
        return progress.match >= state.firstIndex && isRecent(progress.behindSince)
    }
}
