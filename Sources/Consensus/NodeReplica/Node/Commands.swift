import RaftCore
import WireFormat

/// The requests whose outcome is not known yet.
struct Commands: Equatable, Sendable {
    /// Requests that this node's replica decides.
    private(set) var requests: [Request] = []
    /// Commands on their way to the leader, or their answers on the way back.
    private(set) var forwarded: [Forwarded] = []
    /// Addresses that an operator asks about.
    private(set) var lookups: [Lookup] = []
    private var lastNumber: UInt64 = 0

    /// Requests of each kind that may wait at once.
    static let maximumRequests = 32
    /// The time that a leader has for a request that another node forwarded.
    static let forwardedBudget = Duration.seconds(10)
    /// The same for an operator's list of more than `longListBytes`, which takes long on a slow machine or link.
    static let longListBudget: Duration = .seconds(150)
    static let longListBytes: Int = 64 << 10
    /// How long to wait for an answer that may still be on its way once the leader has changed or its connection broke.
    static let doubtfulBudget = Duration.milliseconds(500)
    /// The transport encodes a long list on another thread, and pings overtake it meanwhile.
    static let longestEncoding: Duration = .seconds(5)
    /// A waiting node must answer within this time.
    static let lookupBudget = Duration.seconds(3)

    /// The one that waits for an outcome.
    enum Asker: Equatable, Sendable {
        /// An operator at this node.
        case `operator`(ticket: UInt64)
        /// The `LeadershipTransfer` of an operator at this node.
        case transfer(ticket: UInt64)
        /// A member that has forwarded a command.
        case member(NodeID, OperatorRequest)
        /// The leader itself.
        case leader
        /// This node, for its own list of servers to watch.
        case ownList
        /// This node, for a poll of the source at this position in `Node.ownSources`.
        case ownSource(Int)
        /// A node that wants to join, and the node that has brought its request.
        case newcomer(JoinRequest, sender: NodeID)
    }

    struct Request: Equatable, Sendable {
        let ticket: UInt64
        let asker: Asker
        /// The command; nil for a request to join.
        let command: OperatorRequest.Command?
        /// The names as they were before the change.
        let words: OperatorWords
        /// Until then, a command waits for an obstacle that soon goes away by itself.
        var retriesUntil: MonotonicInstant?
    }

    struct Forwarded: Equatable, Sendable {
        let sequence: UInt64
        let leader: NodeID
        let command: OperatorRequest.Command
        let asker: Asker
        let sentAt: MonotonicInstant
        /// When the asker stops waiting.
        var deadline: MonotonicInstant = .never
        /// The leader may be gone, so the wait is short.
        var isDoubtful = false
        /// It had not arrived when its time was last up.
        var wasInTransit: Bool = false
    }

    struct Lookup: Equatable, Sendable {
        let ticket: UInt64
        let lookup: NodeLookup
    }

    /// A number that no other request of this process has.
    mutating func nextNumber() -> UInt64 {
        lastNumber += 1
        return lastNumber
    }

    mutating func add(_ request: Request) { requests.append(request) }

    mutating func takeRequest(_ ticket: UInt64) -> Request? {
        guard let position = requests.firstIndex(where: { $0.ticket == ticket }) else { return nil }
        return requests.remove(at: position)
    }

    mutating func forward(_ command: Forwarded) { forwarded.append(command) }

    mutating func takeForwarded(_ sequence: UInt64) -> Forwarded? {
        guard let position = forwarded.firstIndex(where: { $0.sequence == sequence }) else { return nil }
        return forwarded.remove(at: position)
    }

    /// Whether a command whose time is up gets more. A long list takes long on a narrow link, and this node would send it again. So its
    /// own commands wait until the leader has had its whole time. An operator has chosen how long to wait.
    mutating func extend(_ sequence: UInt64, hasArrived: (Forwarded) -> Bool) -> Bool {
        guard let position = forwarded.firstIndex(where: { $0.sequence == sequence }), !forwarded[position].isDoubtful else { return false }
        switch forwarded[position].asker {
        case .operator, .transfer: return false
        case .member, .leader, .ownList, .ownSource, .newcomer: break
        }
        let wasInTransit: Bool = forwarded[position].wasInTransit
        forwarded[position].wasInTransit = !hasArrived(forwarded[position])
        return wasInTransit || forwarded[position].wasInTransit
    }

    /// Marks the commands that were sent to a node which leads no more, or whose connection has ended.
    ///
    /// - Returns: the numbers of those that were not marked before.
    mutating func doubt(leader: NodeID?, lost: NodeID?) -> [UInt64] {
        var doubtful: [UInt64] = []
        for position in forwarded.indices where !forwarded[position].isDoubtful {
            guard forwarded[position].leader == lost || forwarded[position].leader != leader else { continue }
            forwarded[position].isDoubtful = true
            doubtful.append(forwarded[position].sequence)
        }
        return doubtful
    }

    mutating func add(_ lookup: Lookup) { lookups.append(lookup) }

    mutating func takeLookup(_ ticket: UInt64) -> Lookup? {
        guard let position = lookups.firstIndex(where: { $0.ticket == ticket }) else { return nil }
        return lookups.remove(at: position)
    }
}
