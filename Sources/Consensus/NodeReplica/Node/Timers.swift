import RaftCore

/// The deadlines of one node beside those of its replica.
struct Timers: Equatable, Sendable {
    /// Ascending by deadline.
    private var timers: [Timer] = []

    private struct Timer: Equatable {
        let deadline: MonotonicInstant
        let event: Event
    }

    /// An event that is due at a deadline. The numbers are those of the requests that they end.
    enum Event: Equatable, Sendable {
        /// Ask again to be taken in.
        case askToJoin
        /// By now, a cluster that runs at the addresses to join by has responded.
        case laterMembersWaitedFor
        /// By now, a founder has told this node that it belongs.
        case foundersWaitedFor
        case joinForwarded(UInt64)
        case proof(UInt64)
        case request(UInt64)
        /// Hand a request to the replica again.
        case retry(UInt64)
        case commandForwarded(UInt64)
        case lookup(UInt64)
        /// The first deadline of a `LeadershipTransfer`.
        case transfers
        /// Look for members that have moved.
        case checkAddresses
        /// Tell the other members who has moved.
        case passOnMoves
        /// A member has been suspect for a while.
        case suspicion(NodeID)
        /// Tell the leader again about this node's own list of servers.
        case tellOwnList
        /// The voters beyond a majority have had their time to tell this node its floor.
        case votersWaitedFor
        /// Send the polls again that no leader could take.
        case reportPolls
    }

    var next: MonotonicInstant { timers.first?.deadline ?? .never }

    /// Sets the deadline of an event, in the place of an earlier one.
    mutating func set(_ event: Event, at deadline: MonotonicInstant) {
        cancel(event)
        let position = timers.firstIndex { $0.deadline > deadline } ?? timers.endIndex
        timers.insert(Timer(deadline: deadline, event: event), at: position)
    }

    func isSet(_ event: Event) -> Bool { timers.contains { $0.event == event } }

    /// - Returns: whether it was set.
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
