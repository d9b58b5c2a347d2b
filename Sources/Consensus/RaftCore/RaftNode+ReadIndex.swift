// Heartbeats, the leader's contact with its quorum, and leadership checks: Raft, extended version, §8; thesis §6.2 and §6.4.

/// Why a leadership check cannot be started.
public enum LeadershipCheckRefusal: Error, Equatable, Sendable {
    case notLeader
    /// `RaftNode.maximumLeadershipChecks` requests are already waiting.
    case tooManyWaiting
}

extension RaftNode {
    /// How many leadership checks may be waiting at once.
    public static let maximumLeadershipChecks = 1_024

    mutating func enqueueLeadershipCheck() throws(LeadershipCheckRefusal) -> LeadershipCheckID {
        guard var state = role.leading else { throw .notLeader }
        guard state.leadershipChecks.count < RaftNode.maximumLeadershipChecks else { throw .tooManyWaiting }
        lastLeadershipCheckID = LeadershipCheckID(lastLeadershipCheckID.rawValue + 1)
        // Only a heartbeat round sent after the request confirms leadership. The read index is at least this term's first entry, because a
        // new leader's commit index may be outdated until that entry commits.
        let readIndex = max(commitIndex, state.firstIndex)
        state.leadershipChecks.append(
            LeaderState.PendingLeadershipCheck(id: lastLeadershipCheckID, round: state.round + 1, readIndex: readIndex))
        state.roundWanted = true
        role = .leader(state)
        return lastLeadershipCheckID
    }

    /// Sends a new round of heartbeats to all peers.
    mutating func sendHeartbeats() {
        guard var state = role.leading else { return }
        state.round += 1
        state.roundWanted = false
        state.nextHeartbeat = now + configuration.heartbeatInterval
        if state.roundsSent.count >= LeaderState.maximumRoundsRemembered {
            state.roundsSent.removeFirst(LeaderState.maximumRoundsRemembered / 2)
        }
        state.roundsSent.append(LeaderState.RoundSent(round: state.round, at: now))
        role = .leader(state)
        for peer in state.progress.nodes { sendHeartbeat(to: peer) }
        resolveLeadershipChecks()
    }

    /// Sends a heartbeat of the current round to one peer.
    mutating func sendHeartbeat(to peer: NodeID) {
        guard let state = role.leading, let progress = state.progress[peer] else { return }
        send(.heartbeat(Heartbeat(commit: min(commitIndex, progress.trustedMatch), round: state.round)), to: peer)
    }

    mutating func follow(_ heartbeat: Heartbeat, term leaderTerm: Term, from sender: NodeID) {
        // Respond to a leader of an older term, so that it learns that it has been deposed.
        guard leaderTerm >= term else { return respondToDeposed(sender) }
        guard acceptLeader(sender, term: leaderTerm) else { return }
        commit(through: min(heartbeat.commit, log.lastIndex))
        send(.heartbeatReply(HeartbeatReply(round: heartbeat.round)), to: sender)
    }

    /// Tells a deposed leader of the newer term. The reply acknowledges no heartbeat round, because that node might be elected again before
    /// the reply arrives. It would then take the old round's number as an acknowledgement of one of its new rounds.
    private mutating func respondToDeposed(_ sender: NodeID) { send(.heartbeatReply(HeartbeatReply(round: 0)), to: sender) }

    mutating func takeHeartbeatReply(_ reply: HeartbeatReply, term replyTerm: Term, from sender: NodeID) {
        if replyTerm > term { return becomeFollower(term: replyTerm, leader: nil, reason: .higherTerm) }
        guard replyTerm == term, let state = role.leading, var progress = state.progress[sender] else { return }
        guard reply.round <= state.round else { return reject(from: sender, "acknowledged round \(reply.round), newest is \(state.round)") }
        if let sent = state.roundsSent.last(where: { $0.round <= reply.round }), sent.round == reply.round {
            progress.acknowledgedSentAt = max(progress.acknowledgedSentAt ?? sent.at, sent.at)
            progress.doubt(sentBefore: sent.at + configuration.heartbeatInterval * -RaftNode.lostAfterHeartbeats)
        }
        progress.acknowledgedRound = max(progress.acknowledgedRound, reply.round)
        role.leading?.progress[sender] = progress
        resolveLeadershipChecks()
        replicate(to: sender)
    }

    /// How many heartbeat intervals pass before a message without a response counts as possibly lost. The peer must have acknowledged a
    /// heartbeat that was sent this long after the message. Messages arrive in order, so the earlier one cannot still be in transit.
    private static let lostAfterHeartbeats = 5

    /// Completes the leadership checks whose round a majority of the voters has acknowledged. Learners do not count.
    private mutating func resolveLeadershipChecks() {
        guard var state = role.leading, !state.leadershipChecks.isEmpty else { return }
        let rounds = voters.map { $0 == id ? state.round : state.progress[$0]?.acknowledgedRound ?? 0 }
        guard let reached = Quorum.reached(rounds) else { return }
        let confirmed = state.leadershipChecks.filter { $0.round <= reached }
        guard !confirmed.isEmpty else { return }
        state.leadershipChecks.removeAll { $0.round <= reached }
        role = .leader(state)
        output.leadershipChecks += confirmed.map {
            LeadershipCheckResult(id: $0.id, result: .confirmed(readIndex: $0.readIndex, term: term))
        }
    }

    // MARK: The leader's deadlines

    /// When the leader must step down if it hears nothing more: one `silenceLimit` after it last heard from a majority.
    func quorumDeadline(of state: LeaderState) -> MonotonicInstant {
        let contacts = voters.map { $0 == id ? MonotonicInstant.never : state.progress[$0]?.heardAt ?? state.since }
        return (Quorum.reached(contacts) ?? state.since) + silenceLimit
    }

    mutating func leaderDeadline() {
        guard let state = role.leading else { return }
        if now >= quorumDeadline(of: state) { return becomeFollower(term: term, leader: nil, reason: .lostQuorum) }
        if let transfer = state.transfer, now >= transfer.deadline { role.leading?.transfer = nil }
        giveWayForStalledStorage()
        guard role.isLeader else { return }
        if now >= state.nextHeartbeat {
            giveUpDeparted()
            continueHandover()
            sendHeartbeats()
        }
    }
}
