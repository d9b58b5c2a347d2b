/// Why an election was held, as its winner saw it. The numbers are those of the wire format.
public enum ElectionCause: UInt32, Equatable, Sendable, CaseIterable {
    /// The winner had known no leader since its process started.
    case start = 1
    /// The leader's process had exited: its connections closed, and then a redial was refused or a new process responded.
    case leaderExited = 2
    /// The leader was silent for an election timeout, or had lost its majority.
    case timeout = 3
    /// The leader told the winner to take over.
    case handover = 4
    /// The winner abandoned the former leader while a large message from that leader was still arriving, because the winner's links to the
    /// other voters were much faster.
    case slowLink = 5
}

extension RaftNode {
    /// Why this node was elected; nil unless it leads.
    public var electionCause: ElectionCause? { role.isLeader ? lastElectionCause : nil }

    /// The number of elections won for each cause, in the order of `ElectionCause.allCases`.
    public var electionCauses: [UInt64] { counters.electionCauses }

    /// Counts a won election and records its cause. Call it before `leaderCrashed` and `abandonedLeader` are reset, because the cause is
    /// derived from them.
    mutating func countElectionWon() {
        let cause: ElectionCause = campaignCause
        lastElectionCause = cause
        counters.electionsWon += 1
        if let position = ElectionCause.allCases.firstIndex(of: cause) { counters.electionCauses[position] += 1 }
    }

    private var campaignCause: ElectionCause {
        if handoverTerm == term { return .handover }
        if leaderCrashed { return .leaderExited }
        if abandonedLeader != nil { return .slowLink }
        return counters.leaderChanges == 0 ? .start : .timeout
    }
}
