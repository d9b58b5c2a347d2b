import RaftCore

/// Decides which nodes to dial, and which names and addresses other nodes may claim.
///
/// A node dials the members of its configuration. That configuration may be out of date, because the node replays old entries or was away.
/// So the node also dials its guests, which are nodes of two kinds:
/// 1. A non-member that has connected. It may lead the cluster by now, perhaps under the name of a member whose disk was lost.
/// 2. A connected member that a membership change has removed. It may still become the leader, and overwrite that change.
///
/// A member that gives another address than the configured one is dialled at both, because it may have moved.
///
/// While this node has a leader, it refuses a peer that uses a member's name with another incarnation. It also refuses a guest that
/// advertises a member's address. It never refuses its leader.
struct PeerPolicy: Equatable, Sendable {
    private let id: NodeID
    /// The peers that the replica wants to be connected to.
    private var wanted: [Membership.Member] = []
    private(set) var governing: Membership?
    private var leader: NodeID?
    /// The non-members to dial back, in the order of their arrival.
    private var guests: [Peer] = []
    /// All nodes with an inbound connection, including members, each with the address that it advertises.
    private var callers: [Peer] = []
    /// The members that advertise an address other than the configured one, each with the advertised address.
    private var moved: [Peer] = []

    /// The limit on `guests`. Once it is reached, this node does not dial back any further non-member that connects. A removed member
    /// becomes a guest regardless of this limit.
    static let maximumGuests = 16

    /// A node to hold a connection with.
    struct Peer: Equatable, Sendable {
        var id: NodeID
        var name: String
        var address: String

        init(id: NodeID, name: String, address: String) {
            self.id = id
            self.name = name
            self.address = address
        }
    }

    /// - Parameter id: this node's own ID.
    init(id: NodeID) { self.id = id }

    // MARK: Events

    /// Records the peers of a `ReplicaEffect.connect`, and the configuration in effect at that time.
    mutating func connect(_ members: [Membership.Member], governing membership: Membership) {
        // If the new configuration drops the leader, keep dialling it as a guest, because this configuration may be outdated or be
        // overwritten. Do the same for a dropped member that is connected. A node normally becomes a guest through its hello, but a member
        // that is already connected will send no new hello.
        let dropped = (governing?.members ?? []).filter { member in
            member.id != id && membership.member(member.id) == nil && (member.id == leader || isCaller(member.id))
        }
        wanted = members
        governing = membership
        // Find the members whose advertised address differs from the one in this configuration. That happens if a guest has become a
        // member, and has moved since the entry was written. It also happens if a member has moved, and the entry with its new address was
        // overwritten.
        for peer in guests + callers where membership.member(peer.id) != nil && !peer.address.isEmpty {
            if !moved.contains(where: { $0.id == peer.id }) { moved.append(peer) }
        }
        guests.removeAll { membership.member($0.id) != nil }
        moved.removeAll { peer in membership.member(peer.id).map { $0.address == peer.address } ?? true }
        for member in dropped { receive(Peer(id: member.id, name: member.name, address: member.address)) }
    }

    /// Records the leader that this node follows: its own ID while it leads, and nil if it knows none.
    ///
    /// - Returns: whether the leader has changed.
    mutating func follows(_ newLeader: NodeID?) -> Bool {
        defer { leader = newLeader }
        return leader != newLeader
    }

    /// Records an accepted inbound connection. The peer displaces any guest that advertises the same address.
    ///
    /// - Returns: whether the peers have changed.
    mutating func greeted(by peer: Peer) -> Bool {
        guard peer.id != id else { return false }
        callers.removeAll { $0.id == peer.id }
        callers.append(peer)
        guard !guests.contains(peer) else { return false }
        let count = guests.count
        guests.removeAll { $0.id == peer.id || $0.address == peer.address }
        if let member = governing?.member(peer.id) { return note(peer, of: member) || guests.count != count }
        guard guests.count < PeerPolicy.maximumGuests else { return guests.count != count }
        guests.append(peer)
        return true
    }

    /// Records a member's address that was learnt indirectly: from a request to join, or from another member's `Frame.moves`. The address
    /// is ignored while the member has an inbound connection, because its own hello takes precedence.
    ///
    /// - Returns: whether the peers have changed.
    mutating func heard(of peer: Peer) -> Bool {
        guard let member = governing?.member(peer.id), member.name == peer.name, !isCaller(peer.id) else { return false }
        return note(peer, of: member)
    }

    /// Records the address that a member advertises, if it differs from the configured one.
    ///
    /// - Returns: whether the list of moved members has changed.
    private mutating func note(_ peer: Peer, of member: Membership.Member) -> Bool {
        let former = moved
        moved.removeAll { $0.id == peer.id }
        if peer.address != member.address, !peer.address.isEmpty { moved.append(peer) }
        return moved != former
    }

    /// Whether this node leads.
    var leads: Bool { leader == id }

    /// Whether a node is a member, the leader, or a former member that still has to be told of its removal.
    func isKnown(_ node: NodeID) -> Bool {
        node == leader || governing?.member(node) != nil || wanted.contains { $0.id == node }
    }

    private func isCaller(_ node: NodeID) -> Bool { callers.contains { $0.id == node } }

    /// Adds a guest, replacing any earlier guest with the same ID or address.
    private mutating func receive(_ peer: Peer) {
        guests.removeAll { $0.id == peer.id || $0.address == peer.address }
        guests.append(peer)
    }

    /// Records that a node's inbound connection has closed.
    ///
    /// - Returns: whether the peers have changed.
    mutating func parted(_ peer: NodeID) -> Bool {
        let count = guests.count
        let waiting = guests.filter(isAtAnothersAddress).count
        callers.removeAll { $0.id == peer }
        guests.removeAll { $0.id == peer }
        return guests.count != count || guests.filter(isAtAnothersAddress).count != waiting
    }

    // MARK: Rules

    /// The nodes to dial, at most one per address. If a guest and a member share an address, the guest wins, because this node's
    /// configuration may be outdated.
    var peers: [Peer] {
        var peers = guests.filter { guest in
            known(by: guest.name, other: guest.id) == nil && !wanted.contains { $0.id == guest.id } && !isAtAnothersAddress(guest)
        }
        for member in wanted where !peers.contains(where: { $0.address == member.address }) {
            peers.append(Peer(id: member.id, name: member.name, address: member.address))
        }
        for peer in moved where wanted.contains(where: { $0.id == peer.id }) && !isTaken(peer.address) {
            if !peers.contains(where: { $0.address == peer.address }) { peers.append(peer) }
        }
        return peers
    }

    private func isTaken(_ address: String) -> Bool { governing?.members.contains { $0.address == address } ?? false }

    /// Whether a guest advertises an address that belongs to a member with another name. That member must be this node, or be connected.
    ///
    /// A disconnected member does not count, because it may have been removed, and the guest may have taken its place. The result is always
    /// false if the guest is the leader.
    private func isAtAnothersAddress(_ guest: Peer) -> Bool {
        guard guest.id != leader, let governing else { return false }
        return governing.members.contains { member in
            member.address == guest.address && member.name != guest.name && (member.id == id || isCaller(member.id))
        }
    }

    /// The incarnation that is expected for `name`, if it differs from `shown`. Nil if there is no conflict, or if `shown` is the leader.
    func known(by name: String, other shown: NodeID) -> NodeID? {
        guard shown != leader else { return nil }
        let expected = names.first { $0.name == name }?.id
        return expected == shown ? nil : expected
    }

    /// The incarnation that a hello must carry for each member's name. Empty without a leader, because the configuration may then be
    /// outdated.
    var names: [(name: String, id: NodeID)] {
        guard let leader, let governing else { return [] }
        let guest = guests.first { $0.id == leader }
        let members = governing.members.filter { $0.name != guest?.name }.map { (name: $0.name, id: $0.id) }
        return members + (guest.map { [(name: $0.name, id: $0.id)] } ?? [])
    }

    /// The address of each member. A guest that advertises one of these addresses is refused. Empty without a leader.
    var addresses: [(address: String, name: String)] {
        guard let leader, let governing else { return [] }
        let guest = guests.first { $0.id == leader }
        return governing.members.filter { $0.address != guest?.address }.map { (address: $0.address, name: $0.name) }
    }
}
