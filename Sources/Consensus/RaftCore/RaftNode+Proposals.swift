// The reasons for refusing a proposal, and their counters. Refusing proposals limits the size of the queues of uncommitted entries and of
// pending writes.

extension RaftNode {
    mutating func count(_ refusal: ProposalRefusal) {
        if let position = ProposalRefusal.allCases.firstIndex(of: refusal) { counters.proposalsFailed[position] += 1 }
    }

    /// Counts a refused membership change as a failed proposal if this node's state caused the refusal. Invalid changes are not counted.
    mutating func countMembership(_ refusal: MembershipRefusal) {
        switch refusal {
        case .notLeader: count(ProposalRefusal.notLeader)
        case .transferring: count(ProposalRefusal.transferring)
        case .changePending, .noOwnTermCommit: count(.membershipChangePending)
        case .overloaded: count(.tooManyUncommitted)
        case .noSuchMember, .alreadyMember, .nameTaken, .addressTaken, .notLearner, .notVoter, .behind, .lastVoter, .tooManyVoters,
            .tooManyMembers, .quorumAtRisk, .notInMaintenance, .needlessReplacement:
            break
        }
    }

    func refusal(for command: [UInt8]) -> ProposalRefusal? {
        guard let state = role.leading else { return .notLeader }
        if state.transfer != nil { return .transferring }
        if command.count > configuration.limits.entryBytes { return .tooLarge }
        if isStorageFull || state.uncommittedBytes + command.count > configuration.limits.uncommittedBytes { return .tooManyUncommitted }
        return nil
    }
}
