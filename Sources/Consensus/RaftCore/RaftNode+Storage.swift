// Handling of a slow disk. A node with an overdue write still responds to heartbeats and may grant a vote, but it accepts no entries and
// grants no pre-votes. If too many writes are waiting, the node also refuses votes. A leader whose own write is overdue keeps proposing at
// first, and hands over only if a majority is clearly faster, because an election does not help when all disks are slow.

extension RaftNode {
    /// The most extra time that a slow disk gets, in election timeouts. It limits how long a slow leader waits before it hands over, and
    /// how long an election is extended for slow votes.
    static let longestLead = 4

    /// Whether the disk counts as slow. It becomes slow when a write takes an election timeout, and recovers when a write takes less than
    /// half an election timeout.
    public var hasSlowDisk: Bool { isDiskSlow }

    /// Updates `isWriteLate` from the age of the oldest write in flight.
    mutating func noteStorageDelay() {
        isWriteLate = writesInFlight.first.map { now >= $0.since + configuration.electionTimeout } ?? false
        if isWriteLate { noteDisk(isSlow: true) }
    }

    /// Measures how long the writes through `number` took, now that they are durable. A fast write clears `isDiskSlow`.
    mutating func noteSpeed(through number: WriteNumber) {
        guard let first = writesInFlight.first, writesInFlight.contains(where: { $0.number <= number && $0.hasData }) else { return }
        lastWriteDuration = now - first.since
        if now < first.since + configuration.electionTimeout / 2 { noteDisk(isSlow: false) }
    }

    private mutating func noteDisk(isSlow: Bool) {
        guard isSlow != isDiskSlow else { return }
        isDiskSlow = isSlow
        output.facts.append(.storageStalled(isSlow))
    }

    /// On a leader, records whether the other voters have committed entries that the leader has not stored yet. If they have, their disks
    /// are faster than the leader's.
    mutating func noteWhetherOutrun() {
        guard let state = role.leading else { return }
        guard commitIndex > durableIndex, commitIndex >= state.firstIndex else {
            role.leading?.outrunAt = .never
            return
        }
        guard state.outrunAt == .never else { return }
        // On shared storage all disks are slow, and any node may finish last. So the leader counts as slower only after a grace period,
        // which is twice as long as the other voters took to commit.
        let theirs = now - (state.appendTimes.last { $0.index <= commitIndex }?.at ?? state.since)
        role.leading?.outrunAt = now + min(theirs * 2, configuration.electionTimeout * RaftNode.longestLead)
    }

    /// The next deadline that a write in flight causes: when it becomes overdue, when the leader hands over, or when the leader steps down.
    var storageDeadline: MonotonicInstant {
        guard let oldest = writesInFlight.first else { return .never }
        guard isWriteLate else { return oldest.since + configuration.electionTimeout }
        return now < handoverTime ? handoverTime : handoverTime + configuration.electionTimeout
    }

    /// Hands leadership over if this leader's write is overdue and the other voters are faster. If no voter takes over within an election
    /// timeout, the leader steps down.
    mutating func giveWayForStalledStorage() {
        guard let state = role.leading, now >= handoverTime else { return }
        if now >= handoverTime + configuration.electionTimeout { return becomeFollower(term: term, leader: nil, reason: .storageStalled) }
        guard state.transfer == nil else { return }
        do {
            try beginTransfer(to: nil)
        } catch {
            // No other voter can take over. The leader steps down when the deadline above passes.
        }
    }

    private var handoverTime: MonotonicInstant {
        guard let oldest = writesInFlight.first, let state = role.leading else { return .never }
        return max(oldest.since + configuration.electionTimeout, state.outrunAt)
    }
}
