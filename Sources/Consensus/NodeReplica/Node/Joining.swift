import RaftCore
import WireFormat

/// The state of a node that asks to join a running cluster. It keeps asking until it is a voter, is removed, or gets a final refusal.
///
/// Each request goes to the next of the connected nodes, which forwards it to the leader.
struct Joining: Sendable {
    let own: Membership.Member
    /// The nodes that this node has reached and may ask, with their names.
    private var contacts = NodeMap<String>()
    private var lastAsked: NodeID?
    /// The requests that may still get a response, oldest first, each with the node that was asked.
    private var pending: [(sequence: UInt64, peer: NodeID)] = []
    /// The number of requests sent since the last response or `complaint`.
    private var requestsWithoutResponse = 0
    /// Whether a committed configuration has included this node. An uncommitted one does not count, because it may be overwritten.
    private(set) var hasBelonged = false
    /// The lines that have been logged, so that each is logged only once.
    private var said: [String] = []
    private(set) var isOver = false
    /// The reason in the last response, if that response was a refusal.
    private(set) var latestRefusal: String?

    /// The time between two requests to join.
    static let interval = Duration.milliseconds(500)
    /// After this many requests without a response, the node logs the likely cause.
    static let maximumWithoutResponse = 6
    /// The limit on `pending`. It is high enough that a request has timed out before newer requests push it out of the list.
    private static let maximumPending = 32
    private static let maximumContacts = 64
    private static let maximumSaid = 64

    /// What the node must do after a response.
    enum News: Equatable, Sendable {
        case nothing
        /// The node must log this line.
        case line(String)
        /// This node was removed, so its process must exit.
        case removed
    }

    init(own: Membership.Member) { self.own = own }

    /// Adds a peer to `contacts`, after this node has dialled the peer and received its hello.
    mutating func greeted(by hello: Hello) {
        guard contacts.count < Joining.maximumContacts else { return }
        contacts[hello.incarnation] = hello.memberName
    }

    mutating func lost(_ peer: NodeID) { contacts[peer] = nil }

    /// The next request and its receiver; nil while no node can be asked, while this node is being removed, and once `isOver` is set.
    ///
    /// - Parameters:
    ///   - sequence: a number that no other request of this process has, including forwarded ones.
    ///   - governing: the newest configuration in this node's log; nil before it has one.
    ///   - applied: the newest configuration that this node knows to be committed.
    mutating func next(
        sequence: UInt64, governing: Membership?, applied: Membership?
    ) -> (to: NodeID, request: JoinRequest)? {
        learn(applied: applied)
        guard !isOver else { return nil }
        // Do not ask to join while an uncommitted change is removing this learner, because the request might add the node again.
        if hasBelonged, governing?.member(own.id) == nil { return nil }
        let known = contacts.nodes
        guard let peer = known.first(where: { $0 > lastAsked ?? NodeID(0) }) ?? known.first else { return nil }
        lastAsked = peer
        pending = (pending + [(sequence, peer)]).suffix(Joining.maximumPending)
        requestsWithoutResponse += 1
        let request = JoinRequest(
            sequence: sequence, incarnation: own.id, name: own.name, address: own.address, webURL: own.webURL)
        return (peer, request)
    }

    /// Learns the newest configuration that this node knows to be committed.
    ///
    /// - Returns: whether this node has just become a member through that configuration.
    @discardableResult
    mutating func learn(applied: Membership?) -> Bool {
        let role = applied?.member(own.id)?.role
        // Stop asking once this node is a voter. Also stop if it has been removed, because another request would add it again. A node that
        // has never been in a committed configuration was not removed: it may still be replaying older entries, so it keeps asking.
        if role == .voter || (role == nil && hasBelonged) { isOver = true }
        guard role != nil, !hasBelonged else { return false }
        hasBelonged = true
        return true
    }

    /// Returns a log line, once, when `maximumWithoutResponse` requests in a row have had no response.
    mutating func complaint() -> String? {
        guard requestsWithoutResponse >= Joining.maximumWithoutResponse, let lastAsked else { return nil }
        requestsWithoutResponse = 0
        return once(
            "\(contacts[lastAsked] ?? "\(lastAsked)") does not respond to the request to join: can the members dial this node at "
                + "\(own.address)? See --cluster.advertise-address")
    }

    /// Handles a response to a request to join. It is ignored unless it comes from the node that was asked.
    mutating func received(_ reply: JoinReply, from sender: NodeID) -> News {
        guard !isOver, let asked = pending.firstIndex(where: { $0 == (reply.sequence, sender) }) else { return .nothing }
        pending.remove(at: asked)
        requestsWithoutResponse = 0
        latestRefusal = nil
        switch reply.outcome {
        case .joined(let membership):
            let names = membership.members.map(\.name).sorted().joined(separator: ", ")
            return once("added to cluster \(membership.clusterID) of \(names)").map { .line($0) } ?? .nothing
        case .refused(let reason, let retry):
            if !retry { isOver = true }
            latestRefusal = reason
            return once("\(hasBelonged ? "not a voter yet" : "not added yet"): \(reason)").map { .line($0) } ?? .nothing
        case .removed:
            isOver = true
            return .removed
        }
    }

    private mutating func once(_ line: String) -> String? {
        guard said.count < Joining.maximumSaid, !said.contains(line) else { return nil }
        said.append(line)
        return line
    }
}
