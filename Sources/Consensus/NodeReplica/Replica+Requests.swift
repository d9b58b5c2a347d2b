public import ClusterHealth
public import RaftCore

/// The outcome of an operator's request, or of a node's request to join.
public enum RequestOutcome: Equatable, Sendable {
    /// The change is committed, at this index.
    case committed(LogIndex)
    /// A command to end maintenance (`TargetSetCommand.end`) is committed at this index. The summary says which maintenance it has ended.
    case ended(LogIndex, MaintenanceEnding.Summary)
    /// This node has told another voter to take over, and has stepped down. `LeadershipTransfer` determines whether that voter won.
    case transferred
    /// The joining node is already a member, either as a voter or as a learner that is still catching up.
    case joined
    case membershipRefused(MembershipRefusal)
    case transferRefused(TransferRefusal)
    /// The command changes nothing, because the target set is already in the requested state, or because the leader ignores this poll or
    /// these maintenance windows.
    case unchanged
    case targetSetRefused(TargetSetRefusal)
    /// The chosen voter did not take over within an election timeout.
    case transferFailed
    /// This node stopped leading before the outcome was known: the change may or may not come about.
    case leadershipLost
}

/// Requests whose outcome is not known yet.
struct RequestTable: Equatable, Sendable {
    /// The proposed changes, sorted by log index.
    private var changes: [(ticket: UInt64, position: LogPosition, outcome: RequestOutcome)] = []
    private var transfers: [UInt64] = []

    var hasTransfers: Bool { !transfers.isEmpty }

    mutating func proposed(_ ticket: UInt64, at position: LogPosition, ended: MaintenanceEnding.Summary? = nil) {
        changes.append((ticket, position, ended.map { .ended(position.index, $0) } ?? .committed(position.index)))
    }

    mutating func transferring(_ ticket: UInt64) { transfers.append(ticket) }

    mutating func abandon(_ ticket: UInt64) {
        changes.removeAll { $0.ticket == ticket }
        transfers.removeAll { $0 == ticket }
    }

    /// Removes and returns the requests that were proposed at or before `position`, where an entry has just been applied. A request is
    /// committed if it was proposed at exactly that index and term. Otherwise another leader's entry has replaced the request's entry.
    mutating func takeDecided(by position: LogPosition) -> [(ticket: UInt64, outcome: RequestOutcome)] {
        let due = changes.filter { $0.position.index <= position.index }
        changes.removeAll { $0.position.index <= position.index }
        return due.map { ($0.ticket, $0.position == position ? $0.outcome : .leadershipLost) }
    }

    mutating func takeChanges() -> [UInt64] {
        defer { changes = [] }
        return changes.map(\.ticket)
    }

    mutating func takeTransfers() -> [UInt64] {
        defer { transfers = [] }
        return transfers
    }

    static func == (lhs: RequestTable, rhs: RequestTable) -> Bool {
        lhs.changes.elementsEqual(rhs.changes, by: ==) && lhs.transfers == rhs.transfers
    }
}

extension Replica {
    mutating func changeMembership(_ change: MembershipChange, ticket: UInt64, ended: MaintenanceEnding.Summary? = nil) {
        do {
            let index = try raft.proposeMembership(change, now: now)
            requests.proposed(ticket, at: LogPosition(index: index, term: raft.currentTerm), ended: ended)
        } catch {
            effects.append(.respondToRequest(ticket: ticket, .membershipRefused(error)))
        }
    }

    /// Adds a joining node as a learner, or promotes it once it has caught up. The node repeats its request until it is a voter, so the
    /// leader keeps no state for it.
    mutating func join(_ newcomer: Membership.Member, ticket: UInt64) {
        guard raft.isLeader, let membership = raft.membership else {
            return effects.append(.respondToRequest(ticket: ticket, .membershipRefused(.notLeader)))
        }
        guard let member = membership.member(newcomer.id) else { return changeMembership(.add(newcomer), ticket: ticket) }
        switch member.role {
        case .learner where raft.hasCaughtUp(member.id): changeMembership(.promote(member.id), ticket: ticket)
        case .learner, .voter: effects.append(.respondToRequest(ticket: ticket, .joined))
        }
    }

    mutating func transferLeadership(to target: NodeID?, ticket: UInt64) {
        do {
            try raft.transferLeadership(to: target, now: now)
            requests.transferring(ticket)
        } catch {
            effects.append(.respondToRequest(ticket: ticket, .transferRefused(error)))
        }
    }

    /// Fails the transfer requests if the transfer has ended and this node still leads.
    mutating func respondToFailedTransfers() {
        guard requests.hasTransfers, raft.isLeader, !raft.isTransferring else { return }
        for ticket in requests.takeTransfers() { effects.append(.respondToRequest(ticket: ticket, .transferFailed)) }
    }

    /// Responds to the open requests when this node steps down. If it steps down because a committed change has removed it from the
    /// cluster, requests that are already in the log stay open. They get their response when their entries are applied.
    mutating func respondToRequestsOnStepDown(_ reason: StepDownReason) {
        for ticket in requests.takeTransfers() {
            effects.append(.respondToRequest(ticket: ticket, reason == .transferred ? .transferred : .leadershipLost))
        }
        for ticket in targetSetQueue.takeAll() { effects.append(.respondToRequest(ticket: ticket, .targetSetRefused(.notLeader))) }
        guard reason != .removed else { return }
        for ticket in requests.takeChanges() { effects.append(.respondToRequest(ticket: ticket, .leadershipLost)) }
    }
}
