// If a voter's store was rolled back (see `StoreFloor`), the voter has forgotten votes and acknowledgements on which others may rely. It
// heals in these steps:
//
// 1. It steps down, and marks its store as rolled back (`HardState.forgottenVote`). After a restart, a marked store resumes at step 2.
// 2. It neither votes nor follows a leader until it knows the term of every other voter. A majority is not enough, because the forgotten
//    vote may have gone to the one voter that it has not heard. If there is no leader, it learns the terms from the other voters' pre-vote
//    requests. If a leader is working, it learns them from the replies to its own pre-vote requests, and
//    `RaftNode+HealingBesideLeader.swift` decides whether it may go on.
// 3. It begins a term above those of all other voters, and follows leaders again. So no leader can rely on a vote or acknowledgement that
//    this node has forgotten.
// 4. It votes or campaigns only after every other voter has reached the new term. It supports only a candidate whose log is at least as new
//    as every other voter's.
// 5. It clears the mark once it has stored an entry of the new term or a later one. Every committed entry that it had lost precedes that
//    entry, and so is back in its log.

extension RaftNode {
    /// Whether this node's store was rolled back, and has not healed yet.
    public var isHealing: Bool { healing != nil }

    /// The voters that wait to heal, and whom they wait for. Nil if this node follows a leader, or knows of no voter that waits to heal.
    var healingStatus: HealingStatus? {
        guard leader == nil else { return nil }
        // Ignore pre-vote requests older than three election timeouts. A voter that still has no leader repeats its request within two.
        var heard: NodeMap<Candidacy> = candidacies
        heard.keep { voter, candidacy in voters.contains(voter) && now < candidacy.heardAt + silenceLimit * 3 }
        heard[id] = Candidacy(term: term.next, request: voteRequest(transfer: false), heardAt: now)
        let waiting: [NodeID] = heard.filter(\.value.request.isHealing).map(\.id)
        guard !waiting.isEmpty else { return nil }
        let newest: NodeID = heard.max { $0.value.request.hasOlderLog(than: $1.value.request) }?.id ?? id
        let silent: [NodeID]? = votersAwaitedBesideLeader
        let awaited: [NodeID] = silent ?? voters.filter { !heard.contains($0) }
        return HealingStatus(healing: waiting, awaited: awaited, newest: newest, hasLeader: silent != nil)
    }

    // MARK: Step 1

    /// Handles a peer's hello, which may reveal that this node's store was rolled back. Call this before passing any message of that
    /// connection to `receive`.
    ///
    /// - Parameters:
    ///   - floor: the minimum that this node's store must contain, as far as the peer knows.
    ///   - theirVoters: the voters of the peer's current configuration.
    public mutating func greeted(by peer: NodeID, floor: StoreFloor?, voters theirVoters: [NodeID], now: MonotonicInstant) {
        advance(to: now)
        defer { checkInvariants() }
        if let floor, isBelow(floor) { noteLoss(below: floor, toldBy: peer) }
        if case .listening(var hearing) = healing {
            hearing.floor = hearing.floor.raised(by: floor)
            healing = .listening(hearing)
            if voters.contains(peer), !theirVoters.isEmpty, theirVoters != voters { giveUp(.otherVoters) }
        }
    }

    /// Whether this node's log or term is behind `floor`, which means that the node has lost something that it had acknowledged.
    public func isBelow(_ floor: StoreFloor) -> Bool { log.lastIndex < floor.index || term < floor.term }

    private mutating func noteLoss(below floor: StoreFloor, toldBy peer: NodeID) {
        switch healing {
        case .listening, .givingUp: return
        // While the node catches up, its log is expected to be below the floor's index. So only a term below the floor's term shows a
        // second rollback.
        case .catchingUp: if term >= floor.term { return }
        case nil:
            // If the log already ends in a term after the floor's, a later leader was elected without the lost entries. Healing cannot
            // bring them back, so only report the loss.
            let isSuperseded: Bool = log.lastTerm > floor.term && voters.count > 1 && membership?.member(peer) != nil
            if isSuperseded { return output.facts.append(.entriesLost(through: floor.index)) }
        }
        output.facts.append(.belowFloor(floor, stored: StoreFloor(index: log.lastIndex, term: term)))
        let isCredible: Bool = floor.term.rawValue <= term.rawValue &+ RaftNode.maximumTermAdvance
        becomeFollower(term: isCredible ? floor.term : term, leader: nil, reason: .lostQuorum)
        pendingWrite.hardState = true
        beginHealing()
    }

    mutating func beginHealing() {
        healing = .listening(Healing.Hearing())
        candidacies = NodeMap()
        abandonedLeader = nil
        guard isVoter, voters.count > 1 else { return giveUp(.otherVoters) }
        campaignInTurn(slot: .zero)
    }

    /// The hard state to store. While this node heals, the mark `forgottenVote` replaces its vote. After a restart, the mark keeps the node
    /// from voting in that term.
    var storedHardState: HardState { isHealing ? HardState(term: term, votedFor: HardState.forgottenVote) : hardState }

    // MARK: Steps 2 and 3

    /// Records what healing needs from a message, such as a voter's term. Returns whether the node should then process the message as
    /// usual.
    mutating func admits(_ message: Message, from sender: NodeID) -> Bool {
        if case .preVoteRequest(let request) = message.body {
            if voters.contains(sender) { candidacies[sender] = Candidacy(term: message.term, request: request, heardAt: now) }
            if case .listening = healing, let all = allCandidacies { beginCatchingUp(inHighestOf: all.map(\.term)) }
            return true
        }
        switch healing {
        case .listening(let hearing):
            listen(to: message, from: sender, after: hearing)
            return false
        case .givingUp: return false
        // Ignore messages of earlier terms until the new term is durable, because a reply would carry the new term and depose the leader.
        // If the disk cannot store that term, the node would otherwise cause an election at each start.
        case .catchingUp(let first): return message.term >= first || isHardStateDurable
        case nil: return true
        }
    }

    /// The latest pre-vote request of each other voter. Nil until all of them have sent one.
    private var allCandidacies: [Candidacy]? {
        let others: [NodeID] = voters.filter { $0 != id }
        let heard: [Candidacy] = others.compactMap { candidacies[$0] }
        return heard.count == others.count ? heard : nil
    }

    /// - Parameter freeTerms: for each other voter, a term that the voter has not reached yet.
    mutating func beginCatchingUp(inHighestOf freeTerms: [Term]) {
        becomeFollower(term: freeTerms.reduce(term.next, max), leader: nil, reason: .higherTerm)
        healing = .catchingUp(from: term)
        quickRetryUntil = now + configuration.electionTimeout * 4
        campaignInTurn(slot: .zero)
    }

    mutating func giveUp(_ obstacle: HealingObstacle) {
        healing = .givingUp(obstacle)
        continueHealing()
    }

    // MARK: Steps 4 and 5

    /// Why this node must not vote for a candidate while it heals. The candidate can be this node itself. Nil if healing does not prevent
    /// the vote.
    func healingRefusal(of candidate: VoteRequest) -> VoteRefusal? {
        guard let healing else { return nil }
        guard case .catchingUp(let first) = healing, let all = allCandidacies, all.allSatisfy({ $0.term > first }) else {
            return .alreadyVoted
        }
        return all.contains { candidate.hasOlderLog(than: $0.request) } ? .logBehind : nil
    }

    /// Finishes healing, or reports that the node has given up, once the necessary write is durable.
    mutating func continueHealing() {
        switch healing {
        case .catchingUp(let first):
            guard let stored = log.term(at: durableIndex), stored >= first else { return }
            healing = nil
            pendingWrite.hardState = true
            output.facts.append(.healed)
        case .givingUp(let obstacle): if isHardStateDurable { output.facts.append(.cannotHeal(obstacle)) }
        case .listening, nil: break
        }
    }
}
