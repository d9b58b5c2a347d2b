// Log replication: Raft, extended version, §5.3. A rejection carries a hint with a term, which lets the leader skip many conflicting
// entries at once.

extension RaftNode {
    // MARK: The leader's side

    /// Appends an entry of this term.
    mutating func appendAsLeader(_ content: LogEntry.Content) -> LogIndex {
        let entry = LogEntry(index: log.lastIndex.next, term: term, content: content)
        append([entry])
        role.leading?.noteAppend(of: entry, at: now, resolution: configuration.heartbeatInterval)
        return entry.index
    }

    mutating func replicateToAll() {
        guard let state = role.leading else { return }
        for peer in state.progress.nodes { replicate(to: peer) }
    }

    /// Sends everything that was proposed since the last `Ready`, as one batch.
    mutating func replicateProposals() {
        guard role.leading?.replicationWanted == true else { return }
        role.leading?.replicationWanted = false
        replicateToAll()
    }

    /// Sends a peer the entries that it lacks, up to the in-flight limits. A peer in probe mode gets one append at a time, and a peer that
    /// needs compacted entries gets chunks of a snapshot instead.
    mutating func replicate(to peer: NodeID) {
        if role.leading?.progress[peer]?.transfer != nil { return sendChunks(to: peer) }
        let limits = configuration.limits
        while var progress = role.leading?.progress[peer], progress.maySend(limits: limits) {
            let isProbe = progress.mode == .probe(sentAt: nil)
            guard isProbe || progress.isInDoubt || progress.next <= log.lastIndex else { return }
            let previous = progress.next.previous
            guard let previousTerm = log.term(at: previous) else { return beginSnapshot(to: peer) }
            // The append is empty if the peer has denied an acknowledged entry or a response is overdue. It then only asks whether the peer
            // has the previous entry.
            let count = progress.denials > 0 || progress.isInDoubt ? 0 : limits.appendEntries
            let entries = count == 0 ? [] : log.slice(from: progress.next, maximumCount: count, maximumBytes: limits.appendBytes)
            let request = AppendRequest(previousIndex: previous, previousTerm: previousTerm, entries: entries, commit: commitIndex)
            send(.append(request), to: peer)
            progress.sent(through: entries.last?.index ?? previous, bytes: entries.reduce(0) { $0 + $1.size }, now: now)
            role.leading?.progress[peer] = progress
            if isProbe { return }
        }
    }

    mutating func takeAppendReply(_ reply: AppendReply, term replyTerm: Term, from sender: NodeID) {
        if replyTerm > term { return becomeFollower(term: replyTerm, leader: nil, reason: .higherTerm) }
        guard replyTerm == term, var progress = role.leading?.progress[sender] else { return }
        switch reply {
        case .accepted(let match):
            guard match <= log.lastIndex else {
                return reject(from: sender, "acknowledged \(match), beyond the log's end \(log.lastIndex)")
            }
            let transfer = progress.transfer
            if match > progress.match, let since = progress.behindSince { progress.lastWait = now - since }
            _ = progress.acknowledged(through: match)
            if transfer != nil, progress.transfer == nil { counters.snapshotsSent += 1 }
            progress.behindSince = role.leading?.behindSince(of: progress, last: log.lastIndex)
        case .rejected(let rejected, let hint, let hintTerm):
            // If the hint lies before the log's start, the peer needs compacted entries. Resume right after the hint anyway, which makes
            // `replicate` send a snapshot.
            let isCovered = hint < log.baseIndex
            let resume = isCovered ? hint.next : log.lastAgreement(atOrBelow: hint, termAtMost: hintTerm).index.next
            let wentBack = progress.storeWentBack
            switch progress.rejected(at: rejected, resume: resume) {
            case .late: return
            case .disagreement: break
            case .denial:
                role.leading?.progress[sender] = progress
                guard progress.storeWentBack, !wentBack else { return }
                return output.facts.append(.storeWentBack(sender, acknowledged: progress.match, last: hint))
            }
        }
        role.leading?.progress[sender] = progress
        commitIfPossible()
        replicate(to: sender)
        continueTransfer(with: sender)
        seeOff(sender)
    }

    /// Handles a new connection to a peer. Earlier messages may have been lost, so a leader resends what the peer has not acknowledged. A
    /// pre-candidate starts its pre-vote again if the peer is a voter that has not granted it yet.
    mutating func resume(with peer: NodeID) {
        switch role {
        case .leader:
            guard role.leading?.progress[peer] != nil else { return }
            role.leading?.progress[peer]?.reconnected()
            sendHeartbeat(to: peer)
            replicate(to: peer)
        case .preCandidate(let state):
            if voters.contains(peer), state.votes[peer] != true { startPreVote() }
        case .follower, .candidate: break
        }
    }

    // MARK: The follower's side

    mutating func follow(_ request: AppendRequest, term leaderTerm: Term, from sender: NodeID) {
        guard leaderTerm >= term else {
            return send(.appendReply(.rejected(rejected: request.previousIndex, hint: .zero, hintTerm: .zero)), to: sender)
        }
        if let reason = defect(of: request, term: leaderTerm) { return reject(from: sender, reason) }
        guard acceptLeader(sender, term: leaderTerm) else { return }
        guard !reportsFork(among: request.positions), !isStorageStalled else { return }
        let last = LogIndex(request.previousIndex.rawValue + UInt64(request.entries.count))
        guard last > commitIndex else {
            // All entries of the request are already committed here, so they match the leader's.
            learnCommitted(request.commit, term: leaderTerm)
            return sendAfterWrite(.appendReply(.accepted(match: commitIndex)), to: sender)
        }
        guard request.previousIndex < commitIndex || log.term(at: request.previousIndex) == request.previousTerm else {
            let agreement = log.lastAgreement(atOrBelow: request.previousIndex, termAtMost: request.previousTerm)
            let reply = AppendReply.rejected(rejected: request.previousIndex, hint: agreement.index, hintTerm: agreement.term)
            return send(.appendReply(reply), to: sender)
        }
        store(request.entries.filter { $0.index > commitIndex })
        commit(through: min(request.commit, last))
        learnCommitted(request.commit, term: leaderTerm)
        sendAfterWrite(.appendReply(.accepted(match: last)), to: sender)
    }

    /// Sets `learnedCommitIndex` once the leader has committed an entry of its own term. Only then does the leader's commit index cover
    /// everything that earlier leaders committed.
    private mutating func learnCommitted(_ index: LogIndex, term leaderTerm: Term) {
        guard learnedCommitIndex == nil, log.term(at: index) == leaderTerm else { return }
        learnedCommitIndex = index
    }

    /// Describes what is malformed in an append, or returns nil if the append is well-formed.
    private func defect(of request: AppendRequest, term leaderTerm: Term) -> String? {
        var index = request.previousIndex
        var term = request.previousTerm
        for entry in request.entries {
            if entry.index != index.next { return "entry \(entry.index) follows entry \(index)" }
            if entry.term < term || entry.term > leaderTerm {
                return "entry \(entry.index) has term \(entry.term) after \(term), under leader of \(leaderTerm)"
            }
            index = entry.index
            term = entry.term
        }
        return nil
    }

    /// Appends the entries that the log lacks. The log is truncated only from the first entry that conflicts.
    private mutating func store(_ entries: [LogEntry]) {
        guard let start = entries.firstIndex(where: { log.term(at: $0.index) != $0.term }) else { return }
        if entries[start].index <= log.lastIndex { truncate(from: entries[start].index) }
        append(Array(entries[start...]))
    }

    /// Accepts the sender as the leader of this term or a later one. Returns false if the sender's term is older. Also returns false if
    /// another node already leads that term, and then reports the message as malformed.
    mutating func acceptLeader(_ sender: NodeID, term leaderTerm: Term) -> Bool {
        if leaderTerm < term { return false }
        if leaderTerm == term, let leader, leader != sender {
            reject(from: sender, "claims to lead term \(term), which \(leader) leads")
            return false
        }
        if leaderTerm > term || leader != sender || role != .follower {
            becomeFollower(term: leaderTerm, leader: sender, reason: .higherTerm)
        }
        cancelCrashEvidence()
        leaderContact = now
        electionDeadline = deadlineForSilence()
        return true
    }
}

extension LeaderState {
    /// Accounts for a new entry: adds it to the uncommitted bytes, and records that the peers that were up to date are now behind.
    mutating func noteAppend(of entry: LogEntry, at now: MonotonicInstant, resolution: Duration) {
        uncommittedBytes += entry.size
        progress.updateEach { _, peer in
            if peer.behindSince == nil { peer.behindSince = now }
        }
        if let last = appendTimes.last, now < last.at + resolution { return }
        if appendTimes.count >= LeaderState.maximumAppendTimes { appendTimes.removeFirst(LeaderState.maximumAppendTimes / 2) }
        appendTimes.append(AppendTime(index: entry.index, at: now))
    }

    /// When the oldest entry that a peer lacks was appended, or nil if the peer is up to date. The result may be up to one heartbeat
    /// interval too early. For an entry older than all `appendTimes`, the result is the peer's previous `behindSince`, or else the start of
    /// this leadership.
    func behindSince(of peer: Progress, last: LogIndex) -> MonotonicInstant? {
        guard peer.match < last else { return nil }
        return appendTimes.last { $0.index <= peer.match.next }?.at ?? peer.behindSince ?? since
    }
}
