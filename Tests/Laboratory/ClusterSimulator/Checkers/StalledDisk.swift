import RaftCore

/// A node whose write has been under way for an election timeout promises nothing that needs another one.
///
/// A leader gives way only when the others commit without it. It hands over once its write is late and they have been ahead for twice as
/// long as they needed, four election timeouts at most. An election timeout later it leads no more.
struct StalledDisk {
    let electionTimeout: Duration
    let heartbeatInterval: Duration
    /// For each leader that is behind its own commit index: from when the others count as clearly faster.
    private var outrun: [NodeID: MonotonicInstant] = [:]

    init(_ configuration: RaftConfiguration) {
        electionTimeout = configuration.electionTimeout
        heartbeatInterval = configuration.heartbeatInterval
    }

    /// - Parameter proposedAt: when the node proposed its newest committed entry; nil when that is of an earlier term.
    mutating func stepped(_ id: NodeID, _ standing: Machine.Standing, proposedAt: MonotonicInstant?, local: MonotonicInstant) {
        guard standing.isLeader, standing.commit > standing.durable else { return outrun[id] = nil }
        guard outrun[id] == nil, let proposed = proposedAt else { return }
        // The leader knows the time of a proposal to a heartbeat interval.
        outrun[id] = local + min((local - proposed + heartbeatInterval) * 2, electionTimeout * 4)
    }

    /// How long the write under way takes already; nil without one.
    func sent(_ message: Message, by id: NodeID, writing: Duration?) throws(Violation) {
        guard case .preVoteReply(let reply) = message.body, reply.granted, let writing, writing >= electionTimeout else { return }
        throw Violation("stalled-disk", "\(id) would vote, its disk has been writing for \(writing)")
    }

    /// A node has said whether its disk keeps up.
    func said(_ isStalled: Bool, by id: NodeID, writing: Duration?) throws(Violation) {
        guard isStalled, writing ?? .zero < electionTimeout else { return }
        throw Violation("stalled-disk", "\(id) says that its disk does not keep up; it has been writing for \(writing ?? .zero)")
    }

    /// A leader has seen to what was due.
    ///
    /// - Parameter reachable: another voter that it hears.
    func awake(
        _ id: NodeID, writing: Duration?, isTransferring: Bool, local: MonotonicInstant, reachable: @autoclosure () -> NodeID?
    ) throws(Violation) {
        guard let writing, let since = outrun[id] else { return }
        let overdue = min(writing - electionTimeout, local - since)
        guard overdue < electionTimeout else { throw Violation("stalled-disk", "\(id) leads, its disk has been writing for \(writing)") }
        guard overdue >= .zero, !isTransferring, let successor = reachable() else { return }
        throw Violation("stalled-disk", "\(id) does not hand over to \(successor) or another, its disk has been writing for \(writing)")
    }
}
