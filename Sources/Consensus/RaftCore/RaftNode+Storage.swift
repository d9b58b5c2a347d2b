// A disk that does not keep up. A sick disk is not a sick machine: heartbeats are answered as before, but nothing is promised that would
// need a write. A leader gives way only to a majority that is clearly faster, because an election on slow disks helps nobody.

extension RaftNode {
    /// The others may take this many election timeouts less than the leader, if they are slow too.
    static let longestLead = 4

    /// Whether a write has taken an election timeout, and none has taken less than half of one since.
    public var hasSlowDisk: Bool { isDiskSlow }

    /// Takes note of whether the oldest write under way is late.
    mutating func noteStorageDelay() {
        isWriteLate = writesInFlight.first.map { now >= $0.since + configuration.electionTimeout } ?? false
        if isWriteLate { noteDisk(isSlow: true) }
    }

    /// The oldest writes, through this one, are durable.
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

    /// As leader: notes whether the others commit without this node, which shows that they are better off.
    mutating func noteWhetherOutrun() {
        guard let state = role.leading else { return }
        guard commitIndex > durableIndex, commitIndex >= state.firstIndex else {
            role.leading?.outrunAt = .never
            return
        }
        guard state.outrunAt == .never else { return }
        // On shared storage all are slow, and any of them may finish last.
        let theirs = now - (state.appendTimes.last { $0.index <= commitIndex }?.at ?? state.since)
        role.leading?.outrunAt = now + min(theirs * 2, configuration.electionTimeout * RaftNode.longestLead)
    }

    /// When something is due because of a late write.
    var storageDeadline: MonotonicInstant {
        guard let oldest = writesInFlight.first else { return .never }
        guard isWriteLate else { return oldest.since + configuration.electionTimeout }
        return now < handoverTime ? handoverTime : handoverTime + configuration.electionTimeout
    }

    /// An outrun leader whose write is late hands over. When nobody takes over within an election timeout, it stands down.
    mutating func giveWayForStalledStorage() {
        guard let state = role.leading, now >= handoverTime else { return }
        if now >= handoverTime + configuration.electionTimeout { return becomeFollower(term: term, leader: nil, reason: .storageStalled) }
        guard state.transfer == nil else { return }
        do {
            try beginTransfer(to: nil)
        } catch {
            // Nobody is in contact: the deadline ends this leadership.
        }
    }

    private var handoverTime: MonotonicInstant {
        guard let oldest = writesInFlight.first, let state = role.leading else { return .never }
        return max(oldest.since + configuration.electionTimeout, state.outrunAt)
    }
}
