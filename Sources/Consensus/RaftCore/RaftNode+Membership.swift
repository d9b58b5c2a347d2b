// Membership changes: thesis ch. 4. A configuration takes effect when it is appended, before it is committed. One change adds or removes at
// most one voter.

extension RaftNode {
    // MARK: Proposing a change

    /// Validates a change, and returns the configuration that would result from it.
    func changed(by change: MembershipChange) throws(MembershipRefusal) -> Membership {
        guard let state = role.leading, let membership = memberships.current else { throw .notLeader }
        guard state.transfer == nil else { throw .transferring }
        guard (memberships.currentIndex ?? .zero) <= commitIndex else { throw .changePending }
        guard commitIndex >= state.firstIndex else { throw .noOwnTermCommit }
        guard !isStorageFull, state.uncommittedBytes < configuration.limits.uncommittedBytes else { throw .overloaded }
        let changed = try apply(change, to: membership, state)
        guard changed.members.count <= Membership.maximumMembers else { throw .tooManyMembers }
        guard !changed.voters.isEmpty else { throw .lastVoter }
        guard changed.voters.count <= Membership.maximumVoters || changed.voters.count <= membership.voters.count else {
            throw .tooManyVoters
        }
        guard changed.voters == membership.voters || hasWorkingMajority(of: changed.voters, state) else { throw .quorumAtRisk }
        return changed
    }

    private func apply(
        _ change: MembershipChange, to membership: Membership, _ state: LeaderState
    ) throws(MembershipRefusal) -> Membership {
        switch change {
        case .add(let newcomer): return try membership.adding(newcomer)
        case .promote(let node):
            guard let member = membership.member(node) else { throw .noSuchMember }
            guard member.role == .learner else { throw .notLearner }
            guard hasCaughtUp(node) else { throw .behind }
            return membership.replacing(node, with: member.with(role: .voter))
        case .demote(let node):
            guard let member = membership.member(node) else { throw .noSuchMember }
            guard member.role == .voter else { throw .notVoter }
            return membership.replacing(node, with: member.with(role: .learner))
        case .remove(let node):
            guard membership.member(node) != nil else { throw .noSuchMember }
            return membership.replacing(node, with: nil)
        case .replace(let node, let successor) where membership.member(successor.id) != nil:
            if let refusal = membership.refusal(ofReplacing: node, by: successor.id, keepsUp: { isReliable($0, state) }) { throw refusal }
            return membership.replacing(node, with: nil)
        case .replace(let node, let newcomer):
            guard membership.member(node) != nil else { throw .noSuchMember }
            return try membership.replacing(node, with: nil).adding(newcomer)
        case .relocate(let node, let address, let webURL):
            guard let member = membership.member(node) else { throw .noSuchMember }
            guard !membership.members.contains(where: { $0.address == address && $0.id != node }) else { throw .addressTaken }
            return membership.replacing(node, with: member.with(address: address, webURL: webURL))
        case .maintain(let node, let maintenance):
            guard let member = membership.member(node) else { throw .noSuchMember }
            guard maintenance != nil || member.maintenance != nil else { throw .notInMaintenance }
            return membership.replacing(node, with: member.with(maintenance: maintenance))
        }
    }

    private func isCaughtUp(_ progress: Progress) -> Bool {
        progress.transfer == nil && log.lastIndex.rawValue - progress.match.rawValue <= UInt64(configuration.limits.promotionLagEntries)
    }

    /// Whether a learner keeps up, and its log is recent enough for a promotion.
    public func hasCaughtUp(_ node: NodeID) -> Bool {
        guard let state = role.leading, let progress = state.progress[node] else { return false }
        return isReliable(node, state) && isCaughtUp(progress)
    }

    // MARK: When a change takes effect

    /// Reacts to a new configuration. A leader updates the peers that it tracks. Any other node makes sure that its election timer runs if
    /// it may campaign, and becomes a follower if it may not.
    mutating func membershipChanged() {
        guard let membership = memberships.current else { return }
        output.facts.append(.membershipChanged(membership))
        if role.isLeader {
            trackMembers()
        } else if !mayCampaign {
            if role != .follower {
                output.facts.append(.becameFollower(term: term, leader: leader))
                role = .follower
            }
            electionDeadline = deadlineForSilence()
        } else if electionDeadline == .never {
            electionDeadline = now + randomTimeout()
        }
        noteRemoval()
    }

    /// On a leader, keeps a `Progress` for every other member, and for each removed node that has not been told of its removal yet.
    mutating func trackMembers() {
        guard let membership = memberships.current, let index = memberships.currentIndex, var state = role.leading else { return }
        state.progress.updateEach { peer, progress in
            progress.linksBrokenFrom.keep { other, _ in membership.member(other) != nil }
            if membership.member(peer) != nil {
                progress.departure = nil
            } else if progress.departure == nil {
                progress.departure = Progress.Departure(index: index)
            }
        }
        for member in membership.members where member.id != id && state.progress[member.id] == nil {
            var progress = Progress(next: log.lastIndex.next)
            progress.behindSince = now
            state.progress[member.id] = progress
        }
        if let transfer = state.transfer, !voters.contains(transfer.target) { state.transfer = nil }
        role = .leader(state)
    }

    /// The removed nodes that this leader still has to tell of their removal, sorted by ID.
    public var departing: [NodeID] {
        guard let state = role.leading else { return [] }
        return state.progress.filter { $0.value.departure != nil }.map(\.id)
    }

    // MARK: When a change is committed

    /// Called when the commit index reaches the current configuration's entry.
    mutating func membershipCommitted() {
        if memberships.governing(at: commitIndex)?.membership.member(id) != nil { wasMember = true }
        noteRemoval()
        guard var state = role.leading else { return }
        let deadline = now + configuration.electionTimeout
        state.progress.updateEach { _, progress in
            if progress.departure != nil, progress.departure?.deadline == nil { progress.departure?.deadline = deadline }
        }
        role = .leader(state)
        for peer in departing { seeOff(peer) }
        continueHandover()
    }

    /// Once a removed node has stored the entry that removes it, tells the node that the entry is committed, and stops tracking it.
    mutating func seeOff(_ peer: NodeID) {
        guard let progress = role.leading?.progress[peer], let departure = progress.departure, departure.deadline != nil else { return }
        guard progress.match >= departure.index else { return }
        sendHeartbeat(to: peer)
        depart(peer)
    }

    /// Stops tracking the removed nodes that have not acknowledged their removal in time.
    mutating func giveUpDeparted() {
        for peer in departing {
            guard let deadline = role.leading?.progress[peer]?.departure?.deadline, now >= deadline else { continue }
            depart(peer)
        }
    }

    private mutating func depart(_ peer: NodeID) {
        role.leading?.progress[peer] = nil
        output.facts.append(.departed(peer))
    }

    /// If a committed change has removed or demoted this leader, hands leadership to a voter that has the whole log. Until the handover,
    /// the node keeps leading, but does not count itself in the quorum (thesis §4.2.2).
    mutating func continueHandover() {
        guard let state = role.leading, !isVoter, commitIndex >= memberships.currentIndex ?? .zero, state.transfer == nil else { return }
        let voters = self.voters
        let target = voters.filter { isOfUse($0, state) }.max {
            (state.progress[$0]?.match ?? .zero) < (state.progress[$1]?.match ?? .zero)
        }
        guard let target, state.progress[target]?.match == log.lastIndex else { return }
        send(.timeoutNow, to: target)
        becomeFollower(term: term, leader: nil, reason: .removed)
    }

    // MARK: The removed node

    /// Schedules the report that a committed change has removed this node. The report waits until no leader contacts the node any more.
    /// While a leader still sends entries, the removal might be an old one, and a later entry might add this node again.
    mutating func noteRemoval() {
        guard isRemoved else {
            removalDeadline = .never
            return
        }
        removalDeadline = min(removalDeadline, (leaderContact ?? now) + configuration.electionTimeout * 2)
    }

    mutating func announceRemoval() {
        guard isRemoved else { return removalDeadline = .never }
        let timeout = configuration.electionTimeout * 2
        if let leaderContact, now < leaderContact + timeout { return removalDeadline = leaderContact + timeout }
        removalDeadline = .never
        follow(leader: nil)
        output.facts.append(.removed)
    }

    private var isRemoved: Bool {
        guard let membership = memberships.current, membership.member(id) == nil, wasMember || memberships.hasKnown(id) else {
            return false
        }
        return commitIndex >= memberships.currentIndex ?? .zero && !role.isLeader
    }
}

extension Membership {
    fileprivate func adding(_ newcomer: Member) throws(MembershipRefusal) -> Membership {
        guard member(newcomer.id) == nil else { throw .alreadyMember }
        guard !members.contains(where: { $0.name == newcomer.name }) else { throw .nameTaken }
        guard !members.contains(where: { $0.address == newcomer.address }) else { throw .addressTaken }
        return Membership(clusterID: clusterID, members: members + [newcomer.with(role: .learner)], extra: extra)
    }

    fileprivate func replacing(_ id: NodeID, with replacement: Member?) -> Membership {
        Membership(clusterID: clusterID, members: members.compactMap { $0.id == id ? replacement : $0 }, extra: extra)
    }
}

extension Membership.Member {
    fileprivate func with(maintenance: Membership.Maintenance?) -> Membership.Member {
        Membership.Member(id: id, name: name, role: role, address: address, webURL: webURL, maintenance: maintenance, extra: extra)
    }

    fileprivate func with(address: String, webURL: String) -> Membership.Member {
        Membership.Member(id: id, name: name, role: role, address: address, webURL: webURL, maintenance: maintenance, extra: extra)
    }

    fileprivate func with(role: Membership.Role) -> Membership.Member {
        Membership.Member(id: id, name: name, role: role, address: address, webURL: webURL, maintenance: maintenance, extra: extra)
    }
}
