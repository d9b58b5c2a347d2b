import RaftCore

/// A node's own timers, as opposed to the deadline of its replica.
struct Timers: Equatable, Sendable {
    /// The pending timers, earliest first.
    private var timers: [Timer] = []

    private struct Timer: Equatable {
        let deadline: MonotonicInstant
        let event: Event
    }

    /// What is due when a timer fires. A `UInt64` value is the ticket or sequence number of the request concerned.
    enum Event: Equatable, Sendable {
        /// Send the next request to join.
        case askToJoin
        /// This node has waited long enough to learn whether the bootstrap included it.
        case bootstrapTimedOut
        case joinForwarded(UInt64)
        case leadershipCheck(UInt64)
        case request(UInt64)
        /// Hand a request to the replica again.
        case retry(UInt64)
        case commandForwarded(UInt64)
        case lookup(UInt64)
        /// The earliest deadline among the `LeadershipTransfer`s has passed.
        case transfers
        /// Look for members that have moved.
        case checkAddresses
        /// Tell the other members who has moved.
        case passOnMoves
        /// A member has been suspect for a while.
        case suspicion(NodeID)
        /// Offer this node's own target list to the leader again.
        case tellOwnList
        /// After a restart, this node has heard from a majority, and now stops waiting for the remaining voters (see `Restart`).
        case votersWaitedFor
        /// Resend the polls that no leader could accept.
        case reportPolls
    }

    var next: MonotonicInstant { timers.first?.deadline ?? .never }

    /// Sets an event's deadline, replacing any that it had.
    mutating func set(_ event: Event, at deadline: MonotonicInstant) {
        cancel(event)
        let position = timers.firstIndex { $0.deadline > deadline } ?? timers.endIndex
        timers.insert(Timer(deadline: deadline, event: event), at: position)
    }

    func isSet(_ event: Event) -> Bool { timers.contains { $0.event == event } }

    /// - Returns: whether the event had a timer.
    @discardableResult
    mutating func cancel(_ event: Event) -> Bool {
        guard let position = timers.firstIndex(where: { $0.event == event }) else { return false }
        timers.remove(at: position)
        return true
    }

    /// Takes the next event that is due; nil when none is.
    mutating func takeDue(at now: MonotonicInstant) -> Event? {
        guard let first = timers.first, first.deadline <= now else { return nil }
        timers.removeFirst()
        return first.event
    }
}
