// Helpers for all parts of `RaftNode`: sending messages, and changing the hard state and the log so that each change gets written.

extension RaftNode {
    var term: Term { hardState.term }

    /// The voters of the current configuration. Empty before the first configuration.
    var voters: [NodeID] { memberships.current?.voters ?? [] }

    var isVoter: Bool { voters.contains(id) }

    /// Whether this node may campaign. A voter may, and so may a former voter whose removal or demotion is not committed yet.
    ///
    /// Such a former voter may have the only log that is new enough to win. It then wins without counting its own vote, commits the change,
    /// and hands leadership over. Source: thesis §4.2.2.
    var mayCampaign: Bool {
        if isVoter { return true }
        guard let newest = memberships.currentIndex, newest > commitIndex else { return false }
        return memberships.governing(at: newest.previous)?.membership.voters.contains(id) ?? false
    }

    /// Whether a write is overdue or too many writes are waiting. The node then accepts no entries, grants no pre-votes and does not
    /// campaign.
    var isStorageStalled: Bool { isWriteLate || isStorageFull }

    /// Whether too many writes are waiting. A leader then refuses proposals. A leader whose write is merely overdue still proposes, to
    /// learn whether the other voters' disks are faster.
    var isStorageFull: Bool { writesInFlight.count >= RaftNode.maximumWritesInFlight }

    /// How many writes may wait for the disk. At this limit, the node ignores appends, and refuses votes and proposals.
    public static let maximumWritesInFlight = 4_096

    /// The number the next write will have.
    var nextWriteNumber: WriteNumber { WriteNumber(lastWriteNumber.rawValue + 1) }

    /// Whether a restart would find the present term and vote.
    var isHardStateDurable: Bool { !pendingWrite.hardState && hardStateWrite < writesInFlight.first?.number ?? nextWriteNumber }

    /// Sends a message at once. Use it only for messages that depend on no pending write.
    mutating func send(_ body: Message.Body, term: Term? = nil, to peer: NodeID) {
        output.messages.append(OutboundMessage(to: peer, message: Message(term: term ?? hardState.term, body: body)))
    }

    /// Sends a message once all pending and in-flight writes are durable.
    mutating func sendAfterWrite(_ body: Message.Body, term: Term? = nil, to peer: NodeID) {
        pendingWrite.messages.append(OutboundMessage(to: peer, message: Message(term: term ?? hardState.term, body: body)))
    }

    mutating func reject(from sender: NodeID, _ reason: String) { output.facts.append(.malformedMessage(from: sender, reason: reason)) }

    mutating func setTerm(_ term: Term, votedFor: NodeID? = nil) {
        invariant(term >= hardState.term, "term falls from \(hardState.term) to \(term)")
        hardState = HardState(term: term, votedFor: votedFor)
        pendingWrite.hardState = true
        voteWrite = votedFor == nil ? nil : VoteWrite(number: nextWriteNumber, castAt: now)
    }

    /// Appends entries, schedules their write, and puts any configuration among them into effect.
    mutating func append(_ entries: [LogEntry]) {
        guard let first = entries.first else { return }
        log.append(entries)
        pendingWrite.firstEntry = min(pendingWrite.firstEntry ?? first.index, first.index)
        for entry in entries {
            guard case .membership(let membership) = entry.content else { continue }
            memberships.append(membership, at: entry.index)
            membershipChanged()
        }
    }

    /// Removes the entries at and after `index`. A write in flight may still contain removed entries, so its completion must no longer
    /// advance `durableIndex` to their indexes.
    mutating func truncate(from index: LogIndex) {
        invariant(index > commitIndex, "truncation from \(index) would remove committed entries through \(commitIndex)")
        let lost = log.slice(from: index).filter { $0.term == lastLedTerm && lastLedTerm > .zero }
        for entry in lost {
            if case .command = entry.content { count(.replaced) }
        }
        output.facts.append(.logTruncated(from: index))
        log.truncate(from: index)
        durableIndex = min(durableIndex, index.previous)
        for position in writesInFlight.indices {
            writesInFlight[position].through = min(writesInFlight[position].through, index.previous)
        }
        if let first = pendingWrite.firstEntry { pendingWrite.firstEntry = min(first, index) }
        if memberships.truncate(from: index) { membershipChanged() }
    }
}
