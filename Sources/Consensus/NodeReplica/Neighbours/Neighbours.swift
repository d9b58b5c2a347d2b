import RaftCore
import WireFormat

/// The nodes around this one: the connections with them, the endpoints to dial, and the nodes to refuse.
///
/// Each of these questions is answered here and nowhere else:
/// - Which endpoints does this node dial? `endpoints`, by the rules of `PeerPolicy`.
/// - Which connections does it refuse? `refusal(of:)`, by the rules of `HelloCheck`.
/// - Which nodes count as removed? `removed`, by the applied changes.
struct Neighbours: Equatable, Sendable {
    /// The hello for the next connections.
    private(set) var hello: Hello
    private(set) var policy: PeerPolicy
    /// The accepted connections, in the order in which they came.
    private var connections: [Neighbour] = []
    /// The endpoints to dial before a membership is known.
    let firstPeers: [PeerEndpoint]
    /// Whether a membership is known.
    private var hasMembership = false
    private(set) var removed: [NodeID] = []
    /// The configuration that was last applied, and so is certainly committed.
    private var applied: Membership?
    /// Removed members that must still hear of their removal.
    private var outgoing: [Membership.Member] = []
    private var twins = TwinWatch()
    /// When a node with another store last greeted under the name of each member.
    private var otherStores = NodeMap<MonotonicInstant>()
    /// The least `FeatureLevel` of other nodes.
    private var requiredLevel: UInt32 = 0
    private let maximumGuests: Int

    /// A node at the other end of an accepted connection.
    struct Neighbour: Equatable, Sendable {
        let connection: ConnectionID
        var greeting: Greeting
        /// Whether frames of full size are taken from it.
        var isTrusted: Bool
        /// How often the member's stored address has failed while this connection `isProvisional`.
        var failuresAtStoredAddress: Int = 0

        var id: NodeID { greeting.hello.incarnation }
        var name: String { greeting.hello.memberName }
        /// It takes two failures, because the first dial may have begun before the member ran.
        var hasStoredAddressFailed: Bool { failuresAtStoredAddress >= 2 }
    }

    /// - Parameters:
    ///   - hello: this node's first hello.
    ///   - maximumGuests: connections from nodes that are no members. Members always have room.
    init(hello: Hello, firstPeers: [PeerEndpoint], maximumGuests: Int) {
        self.hello = hello
        self.firstPeers = firstPeers
        self.maximumGuests = maximumGuests
        policy = PeerPolicy(id: hello.incarnation)
    }

    // MARK: Questions

    /// The name that a node has given on a connection that it dialled; nil without one.
    func greetedName(of node: NodeID) -> String? { inbound.last { $0.id == node }?.name }

    /// The hello of the node that this one has dialled at an address; nil while there is no connection.
    func hello(at address: String) -> Hello? {
        connections.first { $0.greeting.dialled?.address == address }?.greeting.hello
    }

    /// The hello of a node that this one has dialled and reached, and that has dialled this one; nil without both connections.
    ///
    /// Both must be of the same process. A connection to an earlier one may not have noticed its end.
    func answer(of node: NodeID) -> Hello? {
        let hello = connections.first { $0.id == node && $0.greeting.direction == .outbound }?.greeting.hello
        return inbound.contains { $0.id == node && $0.greeting.hello.boot == hello?.boot } ? hello : nil
    }

    /// The nodes that answer on connections which this one has dialled.
    var answering: [Hello] { connections.filter { $0.greeting.direction == .outbound }.map(\.greeting.hello) }

    /// The nodes that have dialled this one, and so can send to it.
    var senders: [Hello] { inbound.map(\.greeting.hello) }

    /// The members among `senders` that give another address than the stored one.
    var moves: [Move] {
        senders.filter { hello in
            !hello.listenAddress.isEmpty && policy.governing?.member(hello.incarnation).map { $0.address != hello.listenAddress } == true
        }.map { Move(member: $0.incarnation, address: $0.listenAddress) }
    }

    /// The connections with nodes that are not among these.
    func connections(besides members: [Membership.Member]) -> [ConnectionID] {
        connections.filter { neighbour in !members.contains { $0.id == neighbour.id } }.map(\.connection)
    }

    /// The node at the other end of a connection; nil for a connection that has ended.
    subscript(connection: ConnectionID) -> Neighbour? { connections.first { $0.connection == connection } }

    /// Whether a connection with a node stands in a direction.
    func isConnected(_ node: NodeID, _ direction: LinkDirection) -> Bool {
        connections.contains { $0.id == node && $0.greeting.direction == direction }
    }

    private var inbound: [Neighbour] { connections.filter { $0.greeting.direction == .inbound } }

    /// The endpoints to hold connections with.
    ///
    /// - Parameter looks: addresses that an operator asks about.
    func endpoints(looks: [PeerEndpoint]) -> [PeerEndpoint] {
        let candidates = policy.peers
        let peers = candidates.filter { peer in
            // A member that has moved is dialled at its old and at its new address until one of them answers.
            let reached = connections.first { neighbour in
                neighbour.id == peer.id && !isProvisional(neighbour)
                    && candidates.contains { $0.id == peer.id && $0.address == neighbour.greeting.dialled?.address }
            }
            return reached == nil || reached?.greeting.dialled?.address == peer.address
        }
        return (hasMembership ? [] : firstPeers) + peers.map { PeerEndpoint(id: $0.id, name: $0.name, address: $0.address) }
            + looks.sorted { $0.address < $1.address }
    }

    /// Whether a member responds at an address, and its stored address has had its chance.
    func hasSettled(on address: String, for member: NodeID) -> Bool {
        connections.contains { $0.id == member && $0.greeting.dialled?.address == address && !isProvisional($0) }
    }

    /// Whether a member responds at the host name that it guesses, and not at its stored IP address.
    func missesStoredAddress(of member: NodeID) -> Bool {
        connections.contains { $0.id == member && $0.hasStoredAddressFailed && isProvisional($0) }
    }

    /// Whether a connection leads to a guess, while the member's stored address is still dialled because it may work too.
    ///
    /// A guess that can replace the stored address waits until that has failed. A guessed name never replaces it, so a stored IP address is
    /// dialled until it responds again. A stored name is not, because each dial would ask the name server.
    private func isProvisional(_ neighbour: Neighbour) -> Bool {
        let hello: Hello = neighbour.greeting.hello
        guard hello.isAddressGuessed, let dialled = neighbour.greeting.dialled,
            let stored = policy.governing?.member(neighbour.id)?.address, stored != dialled.address,
            policy.peers.contains(where: { $0.id == neighbour.id && $0.address == stored })
        else { return false }
        guard hello.guessesAnotherName(than: stored) else { return !neighbour.hasStoredAddressFailed }
        return AddressRule.isNumeric(AddressRule.host(of: stored))
    }

    /// The reason to refuse a new connection; nil when it is welcome.
    func refusal(of greeting: Greeting) -> Refusal? {
        if let refusal = check(expecting: greeting.dialled).refusal(of: greeting.hello) { return aboutMember(refusal, greeting.hello) }
        if let problem = greeting.certificateProblem {
            return aboutMember(Refusal(cause: .certificate, text: problem), greeting.hello)
        }
        let isReturning = inbound.contains { $0.id == greeting.hello.incarnation }
        let guests = inbound.count { !isMember($0.greeting.hello) }
        guard greeting.direction == .inbound, !isMember(greeting.hello), !isReturning, guests >= maximumGuests else { return nil }
        return Refusal(cause: .tooManyConnections, text: "\(guests) connections of nodes that are no members are the most this node takes")
    }

    private func isMember(_ hello: Hello) -> Bool { members.contains { $0.name == hello.memberName && $0.id == hello.incarnation } }

    private func aboutMember(_ refusal: Refusal, _ hello: Hello) -> Refusal {
        var refusal = refusal
        if members.contains(where: { $0.name == hello.memberName }) { refusal.member = hello.memberName }
        return refusal
    }

    /// The incarnation that each name must show.
    private var members: [(name: String, id: NodeID)] {
        guard hasMembership else { return [] }
        let names = policy.names
        // A removed member may still have to hear of its removal, while its name was given to another node.
        let leaving = names.isEmpty ? [] : outgoing.filter { old in !names.contains { $0.name == old.name } }
        return names + leaving.map { (name: $0.name, id: $0.id) }
    }

    private func check(expecting endpoint: PeerEndpoint?) -> HelloCheck {
        HelloCheck(
            own: hello, members: members, addresses: hasMembership ? policy.addresses : [],
            isComplete: isComplete, removed: removed, requiredLevel: requiredLevel, expected: endpoint)
    }

    /// The log now holds content that nodes below a level do not understand.
    ///
    /// - Returns: whether connections must be judged again.
    mutating func demand(_ level: UInt32) -> Bool {
        defer { requiredLevel = max(requiredLevel, level) }
        return level > requiredLevel
    }

    /// Whether a node that is missing in the configuration is certainly no member.
    ///
    /// A leader has every change that was ever committed. But its newest one may still come to nothing.
    private var isComplete: Bool { hasMembership && policy.leads && policy.governing == applied }

    /// The members in whose place a node with another store answers: their disks were emptied or replaced.
    ///
    /// A node that is refused greets again about once a second. One that has not done so for long may have ended.
    func membersWithoutTheirStore(at now: MonotonicInstant) -> [NodeID] {
        (policy.governing?.members ?? []).filter { member in
            guard let greetedAt = otherStores[member.id], !connections.contains(where: { $0.id == member.id }) else { return false }
            return now - greetedAt < .seconds(10) || connections.contains { $0.name == member.name }
        }.map(\.id)
    }

    /// Takes note of whose store a node shows, welcome or not.
    mutating func noteStore(in greeting: Greeting, at now: MonotonicInstant) {
        let hello = greeting.hello
        guard greeting.certificateProblem == nil, hello.clusterName == self.hello.clusterName,
            let member = policy.governing?.members.first(where: { $0.name == hello.memberName })
        else { return }
        otherStores[member.id] = member.id == hello.incarnation ? nil : now
    }

    // MARK: Connections

    /// The news of a connection that was accepted.
    struct Acceptance: Equatable {
        /// Older connections of the same node. They end, because a node has one connection in each direction.
        var replaced: [Neighbour] = []
        /// Set when two processes speak for the node.
        var twins: String?
        /// Whether frames of full size are taken at once.
        var isTrusted: Bool
        /// Whether this node should dial other endpoints now.
        var hasNewPeers = false
    }

    /// Accepts a connection.
    mutating func accept(_ connection: ConnectionID, _ greeting: Greeting, at now: MonotonicInstant) -> Acceptance {
        let hello = greeting.hello
        var news = Acceptance(isTrusted: isTrusted(hello.incarnation))
        news.replaced = connections.filter {
            $0.id == hello.incarnation && $0.greeting.direction == greeting.direction
                && $0.greeting.dialled?.address == greeting.dialled?.address
        }
        connections.removeAll { old in news.replaced.contains { $0.connection == old.connection } }
        connections.append(Neighbour(connection: connection, greeting: greeting, isTrusted: news.isTrusted))
        guard greeting.direction == .inbound else {
            news.hasNewPeers = true
            return news
        }
        for older in news.replaced where older.greeting.hello.boot != hello.boot {
            guard twins.replaced(hello.incarnation, boot: older.greeting.hello.boot, by: hello.boot, at: now) else { continue }
            news.twins =
                "two processes claim to be \"\(hello.memberName)\", at \(older.greeting.host) and \(greeting.host): one of them runs with "
                + "a copy of the other's store. Stop the copy, empty its --storage.path, and start it with --cluster.join and another name"
        }
        let peer = PeerPolicy.Peer(id: hello.incarnation, name: hello.memberName, address: hello.listenAddress)
        news.hasNewPeers = policy.greeted(by: peer)
        return news
    }

    /// Another node has passed on the address that a member gives.
    ///
    /// - Returns: whether this node should dial other endpoints now.
    mutating func heard(_ move: Move) -> Bool {
        guard let member = policy.governing?.member(move.member) else { return false }
        return policy.heard(of: PeerPolicy.Peer(id: member.id, name: member.name, address: move.address))
    }

    /// A dial has failed, or one side has refused the other.
    ///
    /// - Returns: whether this node may have to dial other endpoints now.
    mutating func failed(at address: String) -> Bool {
        let waiting: [Int] = connections.indices.filter {
            isProvisional(connections[$0]) && policy.governing?.member(connections[$0].id)?.address == address
        }
        for position in waiting { connections[position].failuresAtStoredAddress += 1 }
        return !waiting.isEmpty
    }

    /// A connection has ended.
    ///
    /// - Returns: the node at its other end, and whether this node should dial other endpoints now; nil when that was known.
    mutating func closed(_ connection: ConnectionID) -> (neighbour: Neighbour, hasNewPeers: Bool)? {
        guard let position = connections.firstIndex(where: { $0.connection == connection }) else { return nil }
        let neighbour = connections.remove(at: position)
        switch neighbour.greeting.direction {
        case .inbound: return (neighbour, policy.parted(neighbour.id))
        case .outbound: return (neighbour, true)
        }
    }

    /// Judges every connection by the present knowledge, after a change of that knowledge.
    ///
    /// - Returns: those to refuse. They are forgotten here.
    mutating func refuseAgain(dialling endpoints: [PeerEndpoint]) -> [(neighbour: Neighbour, refusal: Refusal)] {
        for position in connections.indices {
            guard let dialled = connections[position].greeting.dialled else { continue }
            connections[position].greeting.dialled = endpoints.first { $0.address == dialled.address } ?? dialled
        }
        let refused = connections.compactMap { neighbour -> (neighbour: Neighbour, refusal: Refusal)? in
            let hello = neighbour.greeting.hello
            let check = check(expecting: neighbour.greeting.dialled)
            return check.refusal(of: hello).map { (neighbour, aboutMember($0, hello)) }
        }
        connections.removeAll { old in refused.contains { $0.neighbour.connection == old.connection } }
        for (neighbour, _) in refused where neighbour.greeting.direction == .inbound { _ = policy.parted(neighbour.id) }
        return refused
    }

    /// Members and the leader may send frames of full size. Guests may not, because many of them could fill the memory.
    private func isTrusted(_ node: NodeID) -> Bool { !hasMembership || policy.isKnown(node) }

    /// The connections whose nodes have become members, or the leader, since they were accepted.
    mutating func newlyTrusted() -> [ConnectionID] {
        var trusted: [ConnectionID] = []
        for position in connections.indices where !connections[position].isTrusted && isTrusted(connections[position].id) {
            connections[position].isTrusted = true
            trusted.append(connections[position].connection)
        }
        return trusted
    }

    // MARK: News from the replica

    /// The peers that the replica wants, and the governing configuration.
    mutating func connect(_ members: [Membership.Member], governing membership: Membership) {
        hasMembership = true
        outgoing = members.filter { membership.member($0.id) == nil }
        policy.connect(members, governing: membership)
    }

    /// The hello of further connections.
    ///
    /// - Returns: whether it has changed.
    mutating func introduce(clusterID: ClusterID?, asksToJoin: Bool, voters: [NodeID], foundsAlone: Bool = false) -> Bool {
        let former = hello
        hello.clusterID = clusterID ?? hello.clusterID
        hello.asksToJoin = asksToJoin
        hello.bootstrapped = hello.clusterID != nil || foundsAlone
        hello.voters = voters
        return hello != former
    }

    /// Tells another URL in further hellos.
    ///
    /// - Returns: the connections on which a leader would still read the former one.
    mutating func tell(webURL: String) -> [ConnectionID] {
        hello.webURL = webURL
        return inbound.map(\.connection)
    }

    /// Tells the members' floors in further hellos.
    ///
    /// - Returns: whether they have changed.
    mutating func tell(_ floors: NodeMap<StoreFloor>) -> Bool {
        guard floors != hello.floors else { return false }
        hello.floors = floors
        return true
    }

    /// Tells in further hellos and pings whether this node waits to heal.
    ///
    /// - Returns: whether that has changed.
    mutating func tell(waitsToHeal: Bool) -> Bool {
        defer { hello.waitsToHeal = waitsToHeal }
        return waitsToHeal != hello.waitsToHeal
    }

    /// The leader that this node follows, the applied configuration, and the incarnations that were removed.
    ///
    /// - Returns: whether connections must be judged again.
    mutating func follows(_ leader: NodeID?, applied membership: Membership?, removed incarnations: [NodeID]) -> Bool {
        let former = (removed, isComplete)
        removed = incarnations
        applied = membership
        return policy.follows(leader) || former != (removed, isComplete)
    }
}
