import RaftCore

/// The rules for the nodes to dial, and for the names and addresses that others may use.
///
/// A node dials the members of its configuration. That configuration may be out of date, because the node replays old entries or was away.
/// So it also dials back its guests. A guest is:
/// 1. a node that connects and is no member. It may lead the cluster by now, perhaps under the name of a member whose disk was lost.
/// 2. a member that a change removes while it is connected. It may become the leader and undo that change.
///
/// A member that gives another address than the configured one is dialled at both, because it may have moved.
///
/// A node that follows a leader refuses an unknown incarnation under a member's name, and a guest that gives a member's address as its
/// own. It never refuses its leader.
struct PeerPolicy: Equatable, Sendable {
    private let id: NodeID
    /// The peers that the configuration asks for.
    private var wanted: [Membership.Member] = []
    private(set) var governing: Membership?
    private var leader: NodeID?
    /// In the order in which they came.
    private var guests: [Peer] = []
    /// All nodes, members included, with a connection that they dialled. Each has the address that it gives.
    private var callers: [Peer] = []
    /// The members that give another address than the configured one, with that address.
    private var moved: [Peer] = []

    /// Guests that are dialled back at once.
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

    /// - Parameter id: this node.
    init(id: NodeID) { self.id = id }

    // MARK: Events

    /// The peers of `ReplicaEffect.connect`, and the configuration that governs there.
    mutating func connect(_ members: [Membership.Member], governing membership: Membership) {
        // The leader stays connected, because this configuration may be old or come to nothing. So do the nodes that have dialled, because
        // they send no new hello.
        let dropped = (governing?.members ?? []).filter { member in
            member.id != id && membership.member(member.id) == nil && (member.id == leader || isCaller(member.id))
        }
        wanted = members
        governing = membership
        // A guest that has become a member may have moved since the configuration was written. And a change of an address may come to
        // nothing: the former configuration governs again, though the member is at its new address.
        for peer in guests + callers where membership.member(peer.id) != nil && !peer.address.isEmpty {
            if !moved.contains(where: { $0.id == peer.id }) { moved.append(peer) }
        }
        guests.removeAll { membership.member($0.id) != nil }
        moved.removeAll { peer in membership.member(peer.id).map { $0.address == peer.address } ?? true }
        for member in dropped { receive(Peer(id: member.id, name: member.name, address: member.address)) }
    }

    /// The leader that the node follows: itself when it leads, nil when it knows none.
    ///
    /// - Returns: whether it is another one than before.
    mutating func follows(_ newLeader: NodeID?) -> Bool {
        defer { leader = newLeader }
        return leader != newLeader
    }

    /// A node has dialled this one, and its hello was accepted. A member takes the place of a guest at its address.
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

    /// Another node has passed on the address that a member gives. The member's own hello counts more.
    ///
    /// - Returns: whether the peers have changed.
    mutating func heard(of peer: Peer) -> Bool {
        guard let member = governing?.member(peer.id), member.name == peer.name, !isCaller(peer.id) else { return false }
        return note(peer, of: member)
    }

    /// - Returns: whether the member gives another address than before.
    private mutating func note(_ peer: Peer, of member: Membership.Member) -> Bool {
        let former = moved
        moved.removeAll { $0.id == peer.id }
        if peer.address != member.address, !peer.address.isEmpty { moved.append(peer) }
        return moved != former
    }

    /// Whether this node leads.
    var leads: Bool { leader == id }

    /// Whether a node is a member, the leader, or to be told that it was removed.
    func isKnown(_ node: NodeID) -> Bool {
        node == leader || governing?.member(node) != nil || wanted.contains { $0.id == node }
    }

    private func isCaller(_ node: NodeID) -> Bool { callers.contains { $0.id == node } }

    /// Takes a guest in the place of an earlier one at its address.
    private mutating func receive(_ peer: Peer) {
        guests.removeAll { $0.id == peer.id || $0.address == peer.address }
        guests.append(peer)
    }

    /// The connection that a node has dialled has ended.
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

    /// The nodes to dial, at most one at each address. A guest is preferred to the member that was there when this node last heard.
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

    /// Whether a guest gives the address of this node, or of a connected member with another name, as its own.
    ///
    /// A member that is not connected may have been removed since, and the guest may have taken its place. The leader is always believed.
    private func isAtAnothersAddress(_ guest: Peer) -> Bool {
        guard guest.id != leader, let governing else { return false }
        return governing.members.contains { member in
            member.address == guest.address && member.name != guest.name && (member.id == id || isCaller(member.id))
        }
    }

    /// The incarnation that a hello with a name must show; nil when it shows the right one.
    func known(by name: String, other shown: NodeID) -> NodeID? {
        guard shown != leader else { return nil }
        let expected = names.first { $0.name == name }?.id
        return expected == shown ? nil : expected
    }

    /// The incarnations that hellos with these names must show. Empty without a leader, because only a leader confirms them.
    var names: [(name: String, id: NodeID)] {
        guard let leader, let governing else { return [] }
        let guest = guests.first { $0.id == leader }
        let members = governing.members.filter { $0.name != guest?.name }.map { (name: $0.name, id: $0.id) }
        return members + (guest.map { [(name: $0.name, id: $0.id)] } ?? [])
    }

    /// The members at their addresses. A guest that gives one of them as its own is refused. Empty without a leader.
    var addresses: [(address: String, name: String)] {
        guard let leader, let governing else { return [] }
        let guest = guests.first { $0.id == leader }
        return governing.members.filter { $0.address != guest?.address }.map { (address: $0.address, name: $0.name) }
    }
}
