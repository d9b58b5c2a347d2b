extension RaftNode {
    /// The node's current state, for metrics and status reports.
    public var status: RaftStatus {
        RaftStatus(
            id: id, term: term, role: roleName, leader: leader, commitIndex: commitIndex, lastLogIndex: log.lastIndex,
            firstLogIndex: log.firstIndex, snapshotIndex: storedSnapshot?.index ?? .zero, snapshotBytes: storedSnapshot?.bytes ?? 0,
            membership: memberships.current,
            failureTolerance: failureTolerance,
            counters: counters, proposalsPending: proposalsPending, progress: peerProgress, healing: healingStatus)
    }

    private var roleName: RaftStatus.RoleName {
        switch role {
        case .follower: return memberships.current?.member(id)?.role == .learner ? .learner : .follower
        case .preCandidate: return .preCandidate
        case .candidate: return .candidate
        case .leader: return .leader
        }
    }

    private var proposalsPending: Int {
        guard let state = role.leading else { return 0 }
        return Int(log.lastIndex.rawValue - max(commitIndex, min(state.firstIndex, log.lastIndex)).rawValue)
    }

    private var peerProgress: NodeMap<RaftStatus.PeerProgress> {
        var peers = NodeMap<RaftStatus.PeerProgress>()
        guard let state = role.leading else { return peers }
        for (peer, progress) in state.progress where progress.departure == nil {
            peers[peer] = RaftStatus.PeerProgress(
                matchIndex: progress.match, nextIndex: progress.next, lagEntries: log.lastIndex.rawValue - progress.match.rawValue,
                lag: progress.behindSince.map { now - $0 } ?? .zero, lastContact: progress.acknowledgedSentAt)
        }
        return peers
    }
}

extension RaftNode {
    public var isLeader: Bool { role.isLeader }

    /// Whether this node is a candidate in a real election, as opposed to a pre-vote.
    public var isCampaigning: Bool {
        if case .candidate = role { true } else { false }
    }

    public var currentTerm: Term { term }

    /// The leader that this node follows, or its own ID while it leads.
    public var currentLeader: NodeID? { leader }

    public var lastLogIndex: LogIndex { log.lastIndex }

    /// An entry in memory, committed or not.
    public func entry(at index: LogIndex) -> LogEntry? { log.entry(at: index) }

    /// The configuration in effect, or nil before the cluster's first entry has arrived.
    public var membership: Membership? { memberships.current }

    /// The members that an uncommitted change removes. They become members again if the change is overwritten.
    public var membersInDoubt: [Membership.Member] {
        guard let newest = memberships.currentIndex, newest > commitIndex else { return [] }
        let former = memberships.governing(at: newest.previous)?.membership.members ?? []
        return former.filter { memberships.current?.member($0.id) == nil }
    }

    /// Whether this node has caught up after its start, given that it has applied the log through `index`.
    ///
    /// The node must have applied `learnedCommitIndex`, which is set once after the start. A follower takes the leader's commit index, as
    /// soon as that leader has committed an entry of its own term. A node that is elected before then takes the index of its first entry as
    /// leader. The result is false while `learnedCommitIndex` is nil.
    public func hasCaughtUp(appliedThrough index: LogIndex) -> Bool { learnedCommitIndex.map { index >= $0 } ?? false }
}

extension RaftNode {
    /// Elections this node started and won since its process started.
    public var electionCounts: (started: UInt64, won: UInt64) { (counters.electionsStarted, counters.electionsWon) }
}
