import RaftCore

/// The connections with each peer, and what their ends say of the peer's process.
struct LinkTable: Equatable, Sendable {
    private var links = NodeMap<Link>()

    private struct Link: Equatable, Sendable {
        /// The boot at the other end of the connection in each direction.
        ///
        /// Another boot than the last one speaks for a process that is gone, or for a copy of it. Its connection does not count. But it
        /// counts again when that boot returns, because it was never closed.
        var outbound: BootID?
        var inbound: BootID?
        /// The boot last seen, connected or not.
        var lastBoot: BootID?
        /// A dial was refused since the last connection ended.
        var refused = false
        var roundTrip: Duration?
        var path: PathDelay = PathDelay()
        /// When the newest ping that has its answer was sent.
        var deliveredThrough: MonotonicInstant?

        /// Whether this node's frames can leave for the peer.
        var isReached: Bool { outbound != nil && outbound == lastBoot }
        var isDisconnected: Bool { !isReached && (inbound == nil || inbound != lastBoot) }
        var hasNoConnection: Bool { outbound == nil && inbound == nil }
    }

    /// What a change of a connection means.
    enum News: Equatable {
        case nothing
        /// The last connection with the process ended.
        case disconnected
        /// The process that was there is gone: all its connections broke and a redial was refused, or another boot answers.
        case processGone
    }

    mutating func opened(_ peer: NodeID, boot: BootID, direction: LinkDirection) -> News {
        var link = links[peer] ?? Link()
        let replaced = link.lastBoot.map { $0 != boot } ?? false
        if replaced { link.roundTrip = nil }
        switch direction {
        case .outbound: link.outbound = boot
        case .inbound: link.inbound = boot
        }
        link.lastBoot = boot
        link.refused = false
        links[peer] = link
        return replaced ? .processGone : .nothing
    }

    mutating func closed(_ peer: NodeID, boot: BootID, direction: LinkDirection) -> News {
        guard var link = links[peer] else { return .nothing }
        let wasDisconnected = link.isDisconnected
        switch direction {
        case .outbound where link.outbound == boot: link.outbound = nil
        case .inbound where link.inbound == boot: link.inbound = nil
        case .outbound, .inbound: return .nothing
        }
        links[peer] = link
        guard link.isDisconnected, !wasDisconnected else { return .nothing }
        return link.refused ? .processGone : .disconnected
    }

    mutating func refused(_ peer: NodeID) -> News {
        guard var link = links[peer], link.lastBoot != nil, !link.isReached else { return .nothing }
        link.refused = true
        links[peer] = link
        return link.isDisconnected ? .processGone : .nothing
    }

    mutating func measured(_ peer: NodeID, roundTrip: Duration, at now: MonotonicInstant) {
        guard var link = links[peer] else { return }
        link.roundTrip = roundTrip
        link.path.measured(roundTrip)
        link.deliveredThrough = now + roundTrip * -1
        links[peer] = link
    }

    /// What was sent to a peer until then has arrived, or was lost with its connection, because a connection keeps the order. Nil before
    /// the first round trip.
    func deliveredThrough(_ peer: NodeID) -> MonotonicInstant? { links[peer]?.deliveredThrough }

    /// A peer's `PathDelay`; nil when it has answered no ping that was sent since an instant.
    func distance(of peer: NodeID, since: MonotonicInstant) -> Duration? {
        guard let link = links[peer], let delivered = link.deliveredThrough, delivered >= since else { return nil }
        return link.path.roundTrip
    }

    /// Forgets a peer, unless it is connected.
    mutating func forget(_ peer: NodeID) {
        if let link = links[peer], link.hasNoConnection { links[peer] = nil }
    }

    /// Forgets whoever is neither among these nor connected: what is open stays known, since it is not opened again for a peer that a later
    /// configuration brings in.
    mutating func keep(_ peers: [NodeID]) { links.keep { peer, link in peers.contains(peer) || !link.hasNoConnection } }

    /// The slowest round trip last measured with a peer that is connected; zero when none was.
    var slowestRoundTrip: Duration { links.values.compactMap { $0.isDisconnected ? nil : $0.roundTrip }.max() ?? .zero }

    /// Each peer's connection: up when this node's frames can leave for it.
    var peerLinks: NodeMap<ReplicaSnapshot.PeerLink> {
        var peers = NodeMap<ReplicaSnapshot.PeerLink>()
        for (peer, link) in links {
            peers[peer] = ReplicaSnapshot.PeerLink(isUp: link.isReached, roundTrip: link.isReached ? link.roundTrip : nil)
        }
        return peers
    }
}
