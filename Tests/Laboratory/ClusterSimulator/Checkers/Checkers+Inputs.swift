import ClusterHealth
import NodeReplica
import RaftCore

// What goes into a process and what comes out of it, as the checkers that count again need it.

extension Checkers {
    /// An input is about to be handed to a process.
    ///
    /// - Parameters:
    ///   - term: the one it leads; nil when it does not.
    ///   - voters: of its configuration, looked up only when needed.
    mutating func handedIn(
        _ input: ReplicaInput, to id: NodeID, leading term: Term?, voters: @autoclosure () -> [NodeID], at event: Int,
        local: MonotonicInstant
    ) {
        honesty.heard(input, by: id, at: local)
        stickyVote.handedIn(input, to: id, at: local)
        silence.handedIn(input, to: id, at: local)
        if let term { transfers.leads(id, in: term) }
        switch input {
        case .receiving(let sender): if let term { rounds.heard(sender, by: id, in: term, at: local) }
        case .received(let message, let health, let sender):
            switch message.body {
            case .heartbeatReply, .appendReply, .snapshotReply: rounds.heard(sender, by: id, in: message.term, at: local)
            default: break
            }
            guard let term, case .heartbeatReply = message.body else { return }
            if let report = health?.report, message.term == term { guards.delivered(report, to: id) }
            rounds.delivered(message, from: sender, to: id, voters: voters())
            evidence.delivered(message, health, from: sender, to: id, term: term, local: local)
            targets.evidence.delivered(message, health, from: sender, to: id, term: term, local: local)
        case .leadershipCheckRequested(let ticket): rounds.requested(ticket: ticket, at: event)
        case .targetsObserved(let report): targets.evidence.observed(report, by: id, leading: term, local: local)
        default: return
        }
    }

    /// A replica has answered an input.
    ///
    /// - Parameters:
    ///   - writing: how long its disk has been writing; nil when it is not.
    mutating func responded(
        _ input: ReplicaInput, _ effects: [ReplicaEffect], by id: NodeID, to after: Machine.Standing, _ node: SimulatedNode,
        local: MonotonicInstant, writing: Duration?
    ) throws(Violation) {
        if after.isLeader { transfers.leads(id, in: after.term) }
        guard id != planted else { return }
        try namedLeader.stepped(
            id, input, to: after, local: local, electionTimeout: silence.of(id, at: local),
            isOnCopy: ledger.configurations.lost.contains(id))
        if case .written = input { awaitingWrite.remove(id) }
        for case .write in effects { awaitingWrite.insert(id) }
        try refusals(of: input, effects, by: id, after, node, local, isWriting: writing != nil || awaitingWrite.contains(id))
    }

    private func refusals(
        of input: ReplicaInput, _ effects: [ReplicaEffect], by id: NodeID, _ standing: Machine.Standing, _ node: SimulatedNode,
        _ local: MonotonicInstant, isWriting: Bool
    ) throws(Violation) {
        switch input {
        case .changeMembership, .join, .transferLeadership: break
        default: return
        }
        guard let membership = node.membership else { return }
        let leader = ChangeGuards.Leader(
            id: id, standing: standing, membership: membership, local: local, isTransferring: node.inspection.isTransferring,
            isWriting: isWriting, lost: ledger.configurations.lost, lags: lags(of: id, standing, node, local: local))
        for case .respondToRequest(let ticket, let outcome) in effects {
            switch (input, outcome) {
            case (.changeMembership(let change, ticket), .membershipRefused(let reason)):
                try guards.refused(change, reason, by: leader, node, rounds)
            case (.join(let newcomer, ticket), .membershipRefused(let reason)):
                let change = membership.member(newcomer.id) == nil ? MembershipChange.add(newcomer) : .promote(newcomer.id)
                try guards.refused(change, reason, by: leader, node, rounds)
            case (.transferLeadership(let target, ticket), .transferRefused(let reason)):
                try guards.refused(target, reason, by: leader, rounds)
            default: break
            }
        }
    }

    /// As `ChangeGuards.Leader.lags`, with the leader's own disk.
    func lags(of id: NodeID, _ standing: Machine.Standing, _ node: SimulatedNode, local: MonotonicInstant) -> NodeMap<Duration> {
        var lags: NodeMap<Duration> = NodeMap()
        for member in node.membership?.members ?? [] {
            guard let stored = member.id == id ? standing.durable : node.inspectedMatch(of: member.id),
                scrapes.proposedLocally(stored, standing.term) != nil
            else { continue }
            lags[member.id] = scrapes.proposedLocally(stored.next, standing.term).map { local - $0 } ?? .zero
        }
        return lags
    }

    /// A leader has seen to what was due.
    func awake(_ id: NodeID, _ replica: SimulatedNode, local: MonotonicInstant, writing: Duration?) throws(Violation) {
        let voters = replica.membership?.voters ?? []
        let timeout = stalledDisk.electionTimeout
        try rounds.awake(id, voters: voters, local: local, electionTimeout: silence.of(id, at: local))
        try stalledDisk.awake(
            id, writing: writing, isTransferring: replica.inspection.isTransferring, local: local,
            reachable: voters.first { $0 != id && rounds.isHeard($0, by: id, since: local + timeout / -2) })
    }

    mutating func sent(
        _ message: Message, _ health: HealthAttachment?, by identity: Identity, to peer: NodeID, at event: Int, local: MonotonicInstant,
        writing: Duration?
    ) throws(Violation) {
        try singleVote.sent(message, by: identity.id, to: peer)
        try durableBeforeSent.sent(message, by: identity.id, to: peer, ledger.disks[identity.number])
        try stalledDisk.sent(message, by: identity.id, writing: writing)
        if case .append(let append) = message.body { logMatching.keep(append.entries) }
        acknowledgedStays.sent(message, by: identity.id)
        try bounds.sent(message, by: identity.id)
        rounds.sent(message, by: identity.id, at: event, local: local)
        if let report = health?.report { try honesty.said(report, by: identity.id, at: local) }
    }

    mutating func becameLeader(
        _ id: NodeID, term: Term, _ replica: SimulatedNode, at event: Int, local: MonotonicInstant
    ) throws(Violation) {
        try electionSafety.becameLeader(id, term: term)
        try singleVote.becameLeader(id, term: term, voters: replica.membership?.voters ?? [])
        try leaderCompleteness.becameLeader(id, term: term, replica, ledger)
        rounds.led(id, term, at: event, local: local)
        targets.evidence.led(id, term, local: local)
    }
}
