import RaftCore
import WireFormat

/// This node's connections to other nodes.
///
/// Each of these questions is decided here and nowhere else:
/// - Which endpoints does this node dial? `endpoints`, by the rules of `PeerPolicy`.
/// - Which connections does it refuse? `refusal(of:)`, by the rules of `HelloCheck`.
/// - Which nodes count as removed? `removed`, which follows the applied membership changes.
struct Neighbours: Equatable, Sendable {
    /// The hello that this node sends on new connections.
    private(set) var hello: Hello
    private(set) var policy: PeerPolicy
    /// The accepted connections, in the order in which they came.
    private var connections: [Neighbour] = []
    /// The endpoints to dial before a membership is known.
    let firstPeers: [PeerEndpoint]
    private var hasMembership = false
    private(set) var removed: [NodeID] = []
    /// The configuration that was last applied, and so is certainly committed.
    private var applied: Membership?
    /// The removed members that still have to be told of their removal.
    private var outgoing: [Membership.Member] = []
    private var twins = TwinWatch()
    /// For each member, when a node with a different store (incarnation) last used that member's name.
    private var otherStores = NodeMap<MonotonicInstant>()
    /// The lowest `FeatureLevel` that this node accepts from other nodes.
    private var requiredLevel: UInt32 = 0
    private let maximumGuests: Int

    /// - Parameters:
    ///   - hello: this node's first hello.
    ///   - maximumGuests: the limit on inbound connections from non-members. Members are not limited.
    init(hello: Hello, firstPeers: [PeerEndpoint], maximumGuests: Int) {
        self.hello = hello
        self.firstPeers = firstPeers
        self.maximumGuests = maximumGuests
        policy = PeerPolicy(id: hello.incarnation)
    }

    // MARK: Queries

    /// The name that a node gave in the hello of its inbound connection, or nil without such a connection.
    func greetedName(of node: NodeID) -> String? { inbound.last { $0.id == node }?.name }

    /// The hello received on the outbound connection to `address`; nil while there is no such connection.
    func hello(at address: String) -> Hello? {
        connections.first { $0.greeting.dialled?.address == address }?.greeting.hello
    }

    /// A node's hello, if connections with it are open in both directions. Otherwise nil.
    ///
    /// Both connections must lead to the same process, because a connection to an earlier process may still look open.
    func response(of node: NodeID) -> Hello? {
        let hello = connections.first { $0.id == node && $0.greeting.direction == .outbound }?.greeting.hello
        return inbound.contains { $0.id == node && $0.greeting.hello.boot == hello?.boot } ? hello : nil
    }

    /// The hellos of the nodes that this node has dialled and reached.
    var responding: [Hello] { connections.filter { $0.greeting.direction == .outbound }.map(\.greeting.hello) }

    /// The hellos of the nodes that have dialled this node, and so can send to it.
    var senders: [Hello] { inbound.map(\.greeting.hello) }

    /// The members among `senders` that advertise an address other than the one in the configuration.
    var moves: [Move] {
        senders.filter { hello in
            !hello.listenAddress.isEmpty && policy.governing?.member(hello.incarnation).map { $0.address != hello.listenAddress } == true
        }.map { Move(member: $0.incarnation, address: $0.listenAddress) }
    }

    /// The connections with all nodes that are not in `members`.
    func connections(besides members: [Membership.Member]) -> [ConnectionID] {
        connections.filter { neighbour in !members.contains { $0.id == neighbour.id } }.map(\.connection)
    }

    /// The node at the other end of a connection; nil for a connection that has ended.
    subscript(connection: ConnectionID) -> Neighbour? { connections.first { $0.connection == connection } }

    /// Whether a connection with the node is open in the given direction.
    func isConnected(_ node: NodeID, _ direction: LinkDirection) -> Bool {
        connections.contains { $0.id == node && $0.greeting.direction == direction }
    }

    private var inbound: [Neighbour] { connections.filter { $0.greeting.direction == .inbound } }

    /// The endpoints that this node should dial and stay connected to.
    ///
    /// - Parameter looks: additional endpoints, which an operator's `NodeLookup` is checking.
    func endpoints(looks: [PeerEndpoint]) -> [PeerEndpoint] {
        let candidates = policy.peers
        let peers = candidates.filter { peer in
            // A member that has moved is dialled at its old and at its new address until one of them responds.
            let reached = connections.first { neighbour in
                neighbour.id == peer.id && (!isProvisional(neighbour) || neighbour.occupant != nil)
                    && candidates.contains { $0.id == peer.id && $0.address == neighbour.greeting.dialled?.address }
            }
            return reached == nil || reached?.greeting.dialled?.address == peer.address
        }
        return (hasMembership ? [] : firstPeers) + peers.map { PeerEndpoint(id: $0.id, name: $0.name, address: $0.address) }
            + looks.sorted { $0.address < $1.address }
    }

    /// Whether this node has reached a member at `address`, and is no longer waiting to see if the member's stored address works.
    func hasSettled(on address: String, for member: NodeID) -> Bool {
        connections.contains { $0.id == member && $0.greeting.dialled?.address == address && !isProvisional($0) }
    }

    /// Whether a member is reached at the host name that it has guessed for itself, while dials to its stored IP address fail.
    func missesStoredAddress(of member: NodeID) -> Bool {
        connections.contains { $0.id == member && $0.hasStoredAddressFailed && isProvisional($0) }
    }

    /// Whether a connection is provisional: it has reached a member at an address that the member has only guessed, and this node still
    /// waits for the member's stored address to work. It dials that address too, unless there is an `occupant`.
    ///
    /// If `AddressRule` allows the guess to replace the stored address, the connection is provisional until dials to the stored address
    /// have failed.
    ///
    /// A guessed host name that differs from the stored host never replaces the stored address. In that case, if the stored host is an IP
    /// address, the connection stays provisional, so that this node notices when that address works again. If the stored host is a name,
    /// the connection is not provisional, because each further dial would query the name server.
    private func isProvisional(_ neighbour: Neighbour) -> Bool {
        let hello: Hello = neighbour.greeting.hello
        guard hello.isAddressGuessed, let dialled = neighbour.greeting.dialled,
            let stored = policy.governing?.member(neighbour.id)?.address, stored != dialled.address,
            policy.peers.contains(where: { $0.id == neighbour.id && $0.address == stored })
        else { return false }
        guard hello.guessesAnotherName(than: stored) else { return !neighbour.hasStoredAddressFailed }
        return AddressRule.isNumeric(AddressRule.host(of: stored))
    }

    /// The reason to refuse a new connection, or nil if it is acceptable.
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

    /// The incarnation that a hello must carry for each member's name.
    private var members: [(name: String, id: NodeID)] {
        guard hasMembership else { return [] }
        let names = policy.names
        // Include the members that were removed but have not been told so yet, unless their name now belongs to another node.
        let leaving = names.isEmpty ? [] : outgoing.filter { old in !names.contains { $0.name == old.name } }
        return names + leaving.map { (name: $0.name, id: $0.id) }
    }

    private func check(expecting endpoint: PeerEndpoint?) -> HelloCheck {
        HelloCheck(
            own: hello, members: members, addresses: hasMembership ? policy.addresses : [],
            isComplete: isComplete, removed: removed, requiredLevel: requiredLevel, expected: endpoint)
    }

    /// Raises the required feature level, because the log now has content that nodes below `level` do not understand.
    ///
    /// - Returns: whether the open connections must be checked again.
    mutating func demand(_ level: UInt32) -> Bool {
        defer { requiredLevel = max(requiredLevel, level) }
        return level > requiredLevel
    }

    /// Whether a node that is missing from the configuration is certainly not a member.
    ///
    /// This is true only on a leader, because no other node is sure to know every committed change. The leader must also have applied its
    /// newest configuration, because an uncommitted removal may still be overwritten.
    private var isComplete: Bool { hasMembership && policy.leads && policy.governing == applied }

    /// The members whose name is now used by a node with a different store, because their disks were wiped or replaced.
    ///
    /// Such a node is usually refused, and dials again about once a second. If it has not been seen for 10 s, it may have exited, so the
    /// member is no longer listed.
    func membersWithoutTheirStore(at now: MonotonicInstant) -> [NodeID] {
        (policy.governing?.members ?? []).filter { member in
            guard let greetedAt = otherStores[member.id], !connections.contains(where: { $0.id == member.id }) else { return false }
            return now - greetedAt < .seconds(10) || connections.contains { $0.name == member.name }
        }.map(\.id)
    }

    /// Records whether a node uses a member's name with a different store. Call it for refused connections too.
    mutating func noteStore(in greeting: Greeting, at now: MonotonicInstant) {
        let hello = greeting.hello
        guard greeting.certificateProblem == nil, hello.clusterName == self.hello.clusterName,
            let member = policy.governing?.members.first(where: { $0.name == hello.memberName })
        else { return }
        otherStores[member.id] = member.id == hello.incarnation ? nil : now
    }

    // MARK: Connections

    /// The consequences of accepting a connection.
    struct Acceptance: Equatable {
        /// The older connections that the new one replaces, which must be closed. A peer has one inbound connection, and one outbound
        /// connection for each address at which it is dialled.
        var replaced: [Neighbour] = []
        /// An error message, if two processes claim to be this peer.
        var twins: String?
        /// Whether the peer may send frames of full size from the start.
        var isTrusted: Bool
        /// Whether the endpoints to dial may have changed.
        var hasNewPeers = false
    }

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
            forgetOccupants(restartedAs: hello)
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

    /// Records a member's address that was learnt indirectly: from a request to join, or from another member's `Frame.moves`.
    ///
    /// - Returns: whether the endpoints to dial have changed.
    mutating func heard(_ move: Move) -> Bool {
        guard let member = policy.governing?.member(move.member) else { return false }
        return policy.heard(of: PeerPolicy.Peer(id: member.id, name: member.name, address: move.address))
    }

    /// Records that a dial to `address` has failed, or that one side has refused the other.
    ///
    /// - Returns: whether the endpoints to dial may have changed.
    mutating func failed(at address: String) -> Bool {
        let waiting: [Int] = provisionalConnections(storedAs: address)
        for position in waiting { connections[position].failuresAtStoredAddress += 1 }
        return !waiting.isEmpty
    }

    /// Records a refused greeting, which may come from a member that has got another member's stored address.
    ///
    /// - Returns: whether the endpoints to dial may have changed.
    mutating func refused(_ greeting: Greeting) -> Bool {
        guard let address = greeting.dialled?.address, policy.governing?.member(greeting.hello.incarnation) != nil else { return false }
        let waiting: [Int] = provisionalConnections(storedAs: address).filter { connections[$0].id != greeting.hello.incarnation }
        for position in waiting {
            connections[position].occupant = greeting
            connections[position].failuresAtStoredAddress += Neighbour.enoughFailures
        }
        return !waiting.isEmpty
    }

    /// A new connection of the same process does not count, because a dial to a taken address causes one.
    private mutating func forgetOccupants(restartedAs hello: Hello) {
        for position in connections.indices {
            guard let former = connections[position].occupant?.hello else { continue }
            if former.incarnation == hello.incarnation && former.boot != hello.boot { connections[position].occupant = nil }
        }
    }

    private func provisionalConnections(storedAs address: String) -> [Int] {
        connections.indices.filter { isProvisional(connections[$0]) && policy.governing?.member(connections[$0].id)?.address == address }
    }

    /// Forgets a connection that has closed.
    ///
    /// - Returns: the peer, and whether the endpoints to dial may have changed. Nil if the connection was already forgotten.
    mutating func closed(_ connection: ConnectionID) -> (neighbour: Neighbour, hasNewPeers: Bool)? {
        guard let position = connections.firstIndex(where: { $0.connection == connection }) else { return nil }
        let neighbour = connections.remove(at: position)
        switch neighbour.greeting.direction {
        case .inbound: return (neighbour, policy.parted(neighbour.id))
        case .outbound: return (neighbour, true)
        }
    }

    /// Checks all open connections again, after the members, the leader or the required level have changed.
    ///
    /// - Returns: the connections that must now be refused. They are removed from this table.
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

    /// Whether a node may send frames of full size. Once this node has a configuration, this requires `PeerPolicy.isKnown`, because large
    /// frames from many non-members could fill the memory. Before that, every node is trusted.
    private func isTrusted(_ node: NodeID) -> Bool { !hasMembership || policy.isKnown(node) }

    /// Marks as trusted, and returns, each connection whose peer has become a member or the leader since the connection was accepted.
    mutating func newlyTrusted() -> [ConnectionID] {
        var trusted: [ConnectionID] = []
        for position in connections.indices where !connections[position].isTrusted && isTrusted(connections[position].id) {
            connections[position].isTrusted = true
            trusted.append(connections[position].connection)
        }
        return trusted
    }

    // MARK: Updates from the replica

    /// Records the peers that the replica wants to be connected to, and the current configuration.
    mutating func connect(_ members: [Membership.Member], governing membership: Membership) {
        hasMembership = true
        outgoing = members.filter { membership.member($0.id) == nil }
        policy.connect(members, governing: membership)
        for (position, neighbour) in connections.enumerated() {
            guard let occupant = neighbour.occupant else { continue }
            let hasMoved: Bool = membership.member(neighbour.id)?.address != occupant.dialled?.address
            let isOccupantGone: Bool = !(membership.members + outgoing).contains { $0.id == occupant.hello.incarnation }
            if hasMoved || isOccupantGone { connections[position].occupant = nil }
        }
    }

    /// Updates what the hello of new connections says about this node's cluster.
    ///
    /// - Returns: whether the hello has changed.
    mutating func introduce(clusterID: ClusterID?, asksToJoin: Bool, voters: [NodeID], bootstrapsAlone: Bool = false) -> Bool {
        let former = hello
        hello.clusterID = clusterID ?? hello.clusterID
        hello.asksToJoin = asksToJoin
        hello.bootstrapped = hello.clusterID != nil || bootstrapsAlone
        hello.voters = voters
        return hello != former
    }

    /// Changes the web URL in the hello of new connections.
    ///
    /// - Returns: the inbound connections. Their peers have received the former URL, and learn the new one only if they dial again.
    mutating func tell(webURL: String) -> [ConnectionID] {
        hello.webURL = webURL
        return inbound.map(\.connection)
    }

    /// Changes the members' store floors in the hello of new connections.
    ///
    /// - Returns: whether the floors have changed.
    mutating func tell(_ floors: NodeMap<StoreFloor>) -> Bool {
        guard floors != hello.floors else { return false }
        hello.floors = floors
        return true
    }

    /// Sets whether future hellos and pings say that this node waits to heal.
    ///
    /// - Returns: whether the value has changed.
    mutating func tell(waitsToHeal: Bool) -> Bool {
        defer { hello.waitsToHeal = waitsToHeal }
        return waitsToHeal != hello.waitsToHeal
    }

    /// Records the leader that this node follows, the applied configuration, and the removed incarnations.
    ///
    /// - Returns: whether the open connections must be checked again.
    mutating func follows(_ leader: NodeID?, applied membership: Membership?, removed incarnations: [NodeID]) -> Bool {
        let former = (removed, isComplete)
        removed = incarnations
        applied = membership
        return policy.follows(leader) || former != (removed, isComplete)
    }
}
