import RaftCore
import WireFormat

/// The requests whose outcome is not known yet.
struct Commands: Equatable, Sendable {
    /// The requests that were passed to this node's own replica, and wait for its decision.
    private(set) var requests: [Request] = []
    /// The commands that were forwarded to the leader, and whose response is outstanding.
    private(set) var forwarded: [Forwarded] = []
    /// The lookups in progress, each for a node that an operator has named by its address.
    private(set) var lookups: [Lookup] = []
    private var lastNumber: UInt64 = 0

    /// The maximum number of waiting requests of each kind.
    static let maximumRequests = 32
    /// The time that a leader has for a request that another node forwarded.
    static let forwardedBudget = Duration.seconds(10)
    /// Replaces `forwardedBudget` if an operator applies a target list of more than `longListBytes`. Such a list takes long to commit on a
    /// slow machine or link.
    static let longListBudget: Duration = .seconds(150)
    static let longListBytes: Int = 64 << 10
    /// How much longer to wait for a response after the leader has changed or its connection has broken.
    static let doubtfulBudget = Duration.milliseconds(500)
    /// The longest time that the transport is assumed to need to encode a long target list on another thread. A response to a later ping
    /// normally proves that the list has arrived, but pings overtake the list while it is being encoded. So only a ping that was sent at
    /// least this long after the list counts as proof.
    static let longestEncoding: Duration = .seconds(5)

    /// Who is waiting for a request's outcome.
    enum Asker: Equatable, Sendable {
        /// An operator at this node.
        case `operator`(ticket: UInt64)
        /// The `LeadershipTransfer` of an operator at this node.
        case transfer(ticket: UInt64)
        /// A member that has forwarded a command.
        case member(NodeID, OperatorRequest)
        /// The leader itself, when it updates a member's address or URL.
        case leader
        /// This node, when it reports the target list in its own files.
        case ownList
        /// This node, when it reports a poll of a target source. The value is the source's index in `Node.ownSources`.
        case ownSource(Int)
        /// A node that wants to join. `sender` is the node that delivered the request, which may be the newcomer itself.
        case newcomer(JoinRequest, sender: NodeID)
    }

    struct Request: Equatable, Sendable {
        let ticket: UInt64
        let asker: Asker
        /// The command; nil for a request to join.
        let command: OperatorRequest.Command?
        /// Turns the outcome into a message for the operator, using the members' names from before the change.
        let words: OperatorWords
        /// Until this time, a command that was refused for a temporary reason is retried.
        var retriesUntil: MonotonicInstant?
    }

    struct Forwarded: Equatable, Sendable {
        let sequence: UInt64
        let leader: NodeID
        let command: OperatorRequest.Command
        let asker: Asker
        let sentAt: MonotonicInstant
        /// When the original timeout expires. It stays the same if the timeout is changed later.
        var deadline: MonotonicInstant = .never
        /// Whether the leader has changed or disconnected since the command was sent. The wait for the response then ends after
        /// `doubtfulBudget`.
        var isDoubtful = false
        /// Whether the command was still in transit to the leader when its timeout last expired.
        var wasInTransit: Bool = false
    }

    struct Lookup: Equatable, Sendable {
        let ticket: UInt64
        let lookup: NodeLookup
        /// What the operator is told if the lookup times out.
        var problem: String = "no response from there"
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

    /// Whether to extend the timeout of a forwarded command.
    ///
    /// A long target list takes long to send on a slow link, and after a timeout this node would send the list again. So if the node has
    /// issued the command by itself, the timeout is extended until the command has reached the leader. It is then extended once more, so
    /// that the leader has a full timeout to decide. The timeout of an operator's command is never extended here, and neither is that of a
    /// command with `isDoubtful` set.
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

    /// Sets `isDoubtful` on each forwarded command whose receiver no longer leads, or has disconnected (`lost`).
    ///
    /// - Returns: the sequence numbers of the newly marked commands.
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

    /// Records why a dial has failed. The lookups of that address continue, because the new node may still be starting, or the dial may
    /// have begun before the node started.
    mutating func dialFailed(at address: String, problem: String) {
        for position in lookups.indices where lookups[position].lookup.address == address { lookups[position].problem = problem }
    }

    mutating func takeLookup(_ ticket: UInt64) -> Lookup? {
        guard let position = lookups.firstIndex(where: { $0.ticket == ticket }) else { return nil }
        return lookups.remove(at: position)
    }
}
