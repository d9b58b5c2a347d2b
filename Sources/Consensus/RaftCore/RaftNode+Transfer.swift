// Leadership transfer: thesis §3.10.

/// Why leadership cannot be handed over.
public enum TransferRefusal: Error, Equatable, Sendable {
    case notLeader
    case alreadyTransferring
    /// The target is this node, is not a voter, is not in contact with the leader, or has a rolled-back store. If the caller named no
    /// target, this case means that no other voter can take over.
    case noSuchVoter
}

extension RaftNode {
    /// Whether leadership is being handed over.
    public var isTransferring: Bool { role.leading?.transfer != nil }

    mutating func beginTransfer(to wanted: NodeID?) throws(TransferRefusal) {
        guard let state = role.leading else { throw .notLeader }
        guard state.transfer == nil else { throw .alreadyTransferring }
        guard let target = wanted ?? mostCaughtUpVoter(of: state), target != id, voters.contains(target), isOfUse(target, state) else {
            throw .noSuchVoter
        }
        role.leading?.transfer = LeaderState.Transfer(target: target, deadline: now + configuration.electionTimeout)
        replicate(to: target)
        continueTransfer(with: target)
    }

    /// Tells the transfer's target to campaign once it has the whole log. The leader refuses proposals meanwhile, so that the target can
    /// catch up.
    mutating func continueTransfer(with peer: NodeID) {
        guard let state = role.leading, let transfer = state.transfer, transfer.target == peer, !transfer.ordered else { return }
        guard state.progress[peer]?.match == log.lastIndex else { return }
        role.leading?.transfer?.ordered = true
        send(.timeoutNow, to: peer)
    }

    /// The voter with the longest matching log, among those for which `isOfUse` holds. A voter in maintenance is the last choice, because
    /// it may exit at any moment. The core does not know the cluster time, so it treats a voter as in maintenance for as long as the
    /// configuration says so, even after the maintenance has expired.
    private func mostCaughtUpVoter(of state: LeaderState) -> NodeID? {
        let candidates = voters.filter { $0 != id && isOfUse($0, state) }
        let undisturbed = candidates.filter { membership?.member($0)?.maintenance == nil }
        return (undisturbed.isEmpty ? candidates : undisturbed)
            .max { (state.progress[$0]?.match ?? .zero) < (state.progress[$1]?.match ?? .zero) }
    }

    /// Whether a peer is in contact and its store is not known to be rolled back. The peer may still be far behind.
    func isOfUse(_ peer: NodeID, _ state: LeaderState) -> Bool {
        isInContact(peer, state) && state.progress[peer]?.storeWentBack == false
    }

    /// Whether a peer responded to a heartbeat sent within the election timeout.
    func isInContact(_ peer: NodeID, _ state: LeaderState) -> Bool {
        guard let contact = state.progress[peer]?.acknowledgedSentAt else { return false }
        return now < contact + configuration.electionTimeout
    }
}
