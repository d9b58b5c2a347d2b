// Elections: Raft, extended version, §5.2 and §5.4.1; pre-vote, thesis §9.6; votes withheld while a leader lives, thesis §4.2.3.

extension RaftNode {
    /// Staggers the first campaigns after a start. A node that knows no leader waits this long for each voter with a lower ID.
    static let firstCampaignSlot = Duration.milliseconds(20)

    // MARK: Campaigning

    /// Asks the voters whether this node could win an election, without changing any term. The node first forgets its leader, because a
    /// node that follows a leader votes for nobody, not even for itself.
    mutating func startPreVote() {
        guard mayCampaign else {
            follow(leader: nil)
            electionDeadline = .never
            return
        }
        follow(leader: nil)
        guard !isStorageStalled, voteWrite == nil, !isHeldBack else {
            // The node must try again later: its disk cannot store a vote now, its last vote is still being written, or its store may have
            // forgotten a vote.
            electionDeadline = now + randomTimeout()
            return
        }
        role = .preCandidate(CandidateState(votes: ownVote(), earlierVotes: role.votesInTerm))
        output.facts.append(.startedPreVote(term: term.next, leaderCrashed: leaderCrashed))
        electionDeadline = now + (quickRetry() ?? randomTimeout())
        for peer in voters where peer != id { requestPreVote(from: peer) }
        decidePreVote()
    }

    private func ownVote() -> NodeMap<Bool> {
        var votes = NodeMap<Bool>()
        votes[id] = true
        return votes
    }

    /// Sends a pre-vote request once this node's term is durable. The term must survive a restart, because a voter that is healing from a
    /// rollback takes the request as a promise: this node will never again follow a leader of an earlier term.
    private mutating func requestPreVote(from peer: NodeID) {
        let request: Message.Body = .preVoteRequest(voteRequest(transfer: false))
        if isHardStateDurable { send(request, term: term.next, to: peer) } else { sendAfterWrite(request, term: term.next, to: peer) }
    }

    func voteRequest(transfer: Bool) -> VoteRequest {
        VoteRequest(
            lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm, leaderCrashed: leaderCrashed, transfer: transfer, isHealing: isHealing)
    }

    /// Starts an election in a new term. The vote requests are sent once the term and this node's own vote are durable.
    mutating func startElection(transfer: Bool) {
        follow(leader: nil)
        setTerm(term.next, votedFor: id)
        if transfer { handoverTerm = term }
        counters.electionsStarted += 1
        output.facts.append(.startedElection(term: term))
        role = .candidate(CandidateState(transfer: transfer))
        electionDeadline = now + randomTimeout()
        for peer in voters where peer != id { sendAfterWrite(.voteRequest(voteRequest(transfer: transfer)), to: peer) }
    }

    /// Handles `timeoutNow`: the leader is handing over, so this node campaigns at once (thesis §3.10).
    mutating func campaignOnOrder(term: Term, from sender: NodeID) {
        guard acceptLeader(sender, term: term) else { return }
        if mayCampaign, !isStorageStalled, !isHeldBack, !isHealing { startElection(transfer: true) }
    }

    /// Handles a vote that has become durable. The other voters' disks may be equally slow, so the election is extended by the time that
    /// this vote took to write.
    mutating func noteDurable(_ vote: VoteWrite) {
        voteWrite = nil
        voteSettlesAt = now + min(now - vote.castAt, configuration.electionTimeout * RaftNode.longestLead)
        // Do not extend the deadline if a leader is known. The election is then over, and the deadline only serves to detect a silent
        // leader.
        if leader == nil { electionDeadline = max(electionDeadline, voteSettlesAt) }
        countOwnVote()
    }

    private mutating func countOwnVote() {
        guard case .candidate(var state) = role else { return }
        state.votes[id] = true
        role = .candidate(state)
        // The vote requests are sent only now, so the retry timer starts here. If the timer started earlier, a node with a slow disk would
        // abandon the election before the votes arrive.
        if let retry = quickRetry() { electionDeadline = min(electionDeadline, now + retry) }
        decideElection()
    }

    // MARK: Responding

    mutating func respondToPreVote(_ request: VoteRequest, term candidateTerm: Term, from sender: NodeID) {
        guard !isHeldBack else { return }
        let refusal: VoteRefusal?
        if candidateTerm <= term {
            refusal = .staleTerm
        } else if isLeaderAlive {
            refusal = .leaderAlive
            if request.leaderCrashed { verifyLeader(for: sender) }
        } else if !log.isNoNewerThan(lastIndex: request.lastLogIndex, lastTerm: request.lastLogTerm) {
            refusal = .logBehind
        } else if let reason = healingRefusal(of: request) {
            refusal = reason
        } else if isStorageStalled {
            refusal = .storageStalled
        } else if voteWrite != nil || now < voteSettlesAt {
            // Refuse, because the election in which this node has just voted may still succeed. On slow disks, each new election would
            // otherwise cancel the previous one.
            refusal = .alreadyVoted
        } else {
            refusal = nil
            yieldTurn()
        }
        // A refusal carries this node's term, so that a candidate with an older term catches up instead of asking forever.
        send(.preVoteReply(VoteReply(refusal: refusal)), term: refusal == nil ? candidateTerm : term, to: sender)
    }

    /// Checks at once a candidate's claim that the leader has crashed. A leader sends the candidate a heartbeat, and a follower tests its
    /// connection to the leader.
    private mutating func verifyLeader(for sender: NodeID) {
        if role.isLeader {
            sendHeartbeat(to: sender)
        } else if let leader {
            output.probes.append(leader)
        }
    }

    mutating func respondToVote(_ request: VoteRequest, term candidateTerm: Term, from sender: NodeID) {
        guard !isHeldBack else { return }
        if candidateTerm < term { return send(.voteReply(VoteReply(refusal: .staleTerm)), to: sender) }
        // Refuse while a leader is alive, unless the request has the `transfer` flag and comes from a voter. Without the second condition,
        // any node could depose the leader by setting the flag.
        if isLeaderAlive, !request.transfer || !voters.contains(sender) {
            return send(.voteReply(VoteReply(refusal: .leaderAlive)), to: sender)
        }
        if candidateTerm > term { becomeFollower(term: candidateTerm, leader: nil, reason: .higherTerm) }
        if let voted = hardState.votedFor, voted != sender {
            return send(.voteReply(VoteReply(refusal: .alreadyVoted)), to: sender)
        }
        if leader != nil { return send(.voteReply(VoteReply(refusal: .alreadyVoted)), to: sender) }
        guard log.isNoNewerThan(lastIndex: request.lastLogIndex, lastTerm: request.lastLogTerm) else {
            return send(.voteReply(VoteReply(refusal: .logBehind)), to: sender)
        }
        if let reason = healingRefusal(of: request) { return send(.voteReply(VoteReply(refusal: reason)), to: sender) }
        // Refuse if too many writes are waiting, but not if a write is merely slow. The slow write may be the one that stores this
        // election's term, and the reply waits for the disk anyway.
        if isStorageFull { return send(.voteReply(VoteReply(refusal: .storageStalled)), to: sender) }
        if hardState.votedFor == nil { setTerm(term, votedFor: sender) }
        role = .follower
        electionDeadline = deadlineForSilence()
        sendAfterWrite(.voteReply(VoteReply()), to: sender)
    }

    /// Whether this node leads, or has heard its leader within `silenceLimit` and does not believe that the leader has crashed.
    var isLeaderAlive: Bool {
        if role.isLeader { return true }
        guard leader != nil, !leaderCrashed, let contact = leaderContact else { return false }
        return now < contact + silenceLimit
    }

    // MARK: Counting

    mutating func takePreVote(_ reply: VoteReply, term replyTerm: Term, from sender: NodeID) {
        if let reason = reply.refusal { noteRefusal(reason, by: sender) }
        if !reply.granted, replyTerm > term {
            becomeFollower(term: replyTerm, leader: nil, reason: .higherTerm)
            electionDeadline = mayCampaign ? now + (quickRetry() ?? soonTimeout()) : .never
            return
        }
        guard case .preCandidate(var state) = role, voters.contains(sender) else { return }
        if reply.granted, replyTerm != term.next { return }
        state.votes[sender] = reply.granted
        if reply.refusal == .leaderAlive { state.refusedForLiveLeader = true }
        role = .preCandidate(state)
        decidePreVote()
    }

    private mutating func noteRefusal(_ reason: VoteRefusal, by voter: NodeID) {
        guard case .preCandidate = role, voters.contains(voter) else { return }
        if let position = VoteRefusal.allCases.firstIndex(of: reason) { counters.preVotesRefused[position] += 1 }
        output.facts.append(.preVoteRefused(by: voter, reason: reason))
    }

    private mutating func decidePreVote() {
        guard case .preCandidate(let state) = role else { return }
        switch Quorum.outcome(voters: voters, votes: state.votes) {
        case .won: if healingRefusal(of: voteRequest(transfer: false)) == nil { startElection(transfer: false) }
        case .lost: electionDeadline = now + (quickRetry() ?? (state.refusedForLiveLeader ? soonTimeout() : randomTimeout()))
        case .pending:
            // If a voter has refused because it still hears the leader, retry soon instead of waiting for the remaining responses. One of
            // them would have to come from that leader, which may in fact be gone.
            if state.refusedForLiveLeader { electionDeadline = min(electionDeadline, now + soonTimeout()) }
        }
    }

    mutating func takeVote(_ reply: VoteReply, term replyTerm: Term, from sender: NodeID) {
        if replyTerm > term { return becomeFollower(term: replyTerm, leader: nil, reason: .higherTerm) }
        guard replyTerm == term, voters.contains(sender), var votes = role.votesInTerm else { return }
        votes[sender] = reply.granted
        switch role {
        case .candidate(var state):
            state.votes = votes
            role = .candidate(state)
            decideElection()
        case .preCandidate(var state):
            state.earlierVotes = votes
            role = .preCandidate(state)
            if Quorum.outcome(voters: voters, votes: votes) == .won { becomeLeader() }
        case .follower, .leader: break
        }
    }

    private mutating func decideElection() {
        guard case .candidate(let state) = role else { return }
        switch Quorum.outcome(voters: voters, votes: state.votes) {
        case .won: becomeLeader()
        case .lost: electionDeadline = min(electionDeadline, now + (quickRetry() ?? randomTimeout()))
        case .pending: break
        }
    }

    // MARK: Changing role

    /// Makes this node a follower of `newLeader`, or of nobody, for example on learning of a higher term or of another leader.
    mutating func becomeFollower(term newTerm: Term, leader newLeader: NodeID?, reason: StepDownReason) {
        if newTerm > term { setTerm(newTerm) }
        if let state = role.leading { stepDown(from: state, reason: reason) }
        if role != .follower { output.facts.append(.becameFollower(term: term, leader: newLeader)) }
        role = .follower
        follow(leader: newLeader)
        electionDeadline = deadlineForSilence()
        if !isVoter { noteRemoval() }
    }

    private mutating func stepDown(from state: LeaderState, reason cause: StepDownReason) {
        let reason = cause == .higherTerm && state.transfer?.ordered == true ? .transferred : cause
        if let position = StepDownReason.allCases.firstIndex(of: reason) { counters.stepDowns[position] += 1 }
        output.facts.append(.steppedDown(term: term, reason: reason))
        output.leadershipChecks += state.leadershipChecks.map { LeadershipCheckResult(id: $0.id, result: .leadershipLost) }
    }

    /// Records which leader this node follows, and reports a change.
    mutating func follow(leader newLeader: NodeID?) {
        if newLeader == nil { leaderContact = nil } else { abandonedLeader = nil }
        guard newLeader != leader else { return }
        leader = newLeader
        if newLeader != nil {
            counters.leaderChanges += 1
            candidacies = NodeMap()
        }
        output.facts.append(.leaderChanged(term: term, leader: newLeader))
    }

    private mutating func becomeLeader() {
        countElectionWon()
        lastLedTerm = term
        leaderCrashed = false
        output.facts.append(.becameLeader(term: term))
        role = .leader(LeaderState(since: now, firstIndex: log.lastIndex.next, progress: NodeMap(), nextHeartbeat: now))
        follow(leader: id)
        trackMembers()
        let uncommitted = uncommittedBytes()
        role.leading?.uncommittedBytes = uncommitted
        let first = appendAsLeader(.noop)
        learnedCommitIndex = learnedCommitIndex ?? first
        sendHeartbeats()
        replicateToAll()
        commitIfPossible()
    }

    // MARK: Timeouts

    /// The election deadline that applies if this node hears nothing from now on. At that deadline, the node campaigns if it may. Otherwise
    /// it only forgets its leader.
    mutating func deadlineForSilence() -> MonotonicInstant {
        if mayCampaign { return now + (leader == nil ? randomTimeout() : turnTimeout()) }
        return leader == nil ? .never : now + silenceLimit * 2
    }

    /// A wait in [1, 2) election timeouts (§5.2).
    mutating func randomTimeout() -> Duration {
        random.duration(from: silenceLimit, to: silenceLimit * 2)
    }

    /// A wait of one to two heartbeat intervals. The node waits this long after a pre-vote was refused for a reason that may soon pass,
    /// such as `leaderAlive`.
    private mutating func soonTimeout() -> Duration {
        random.duration(from: configuration.heartbeatInterval, to: configuration.heartbeatInterval * 2)
    }

    /// The short wait before a failed campaign is retried: 50 to 150 ms, capped at the election timeout. Nil once `quickRetryUntil` has
    /// passed.
    private mutating func quickRetry() -> Duration? {
        guard now < quickRetryUntil else { return nil }
        return min(random.duration(from: .milliseconds(50), to: .milliseconds(150)), configuration.electionTimeout)
    }
}
