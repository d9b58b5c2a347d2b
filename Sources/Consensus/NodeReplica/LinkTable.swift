import RaftCore

/// Tracks the connections with each peer, and infers from closed and refused connections whether the peer's process has exited.
struct LinkTable: Equatable, Sendable {
    private var links = NodeMap<Link>()

    private struct Link: Equatable, Sendable {
        /// The peer's boot ID on the connection in each direction, or nil without a connection.
        ///
        /// A connection whose boot ID differs from `lastBoot` belongs to an exited process or to a clone of the peer, so it does not make
        /// the peer count as connected. The connection stays recorded while it is open, because it counts again if `lastBoot` changes back.
        var outbound: BootID?
        var inbound: BootID?
        /// The peer's most recently seen boot ID. It is kept after a disconnect.
        var lastBoot: BootID?
        /// Whether the peer has refused a dial since the last time that a connection with it opened. A refusal while `isReached` is true
        /// does not count.
        var refused = false
        var roundTrip: Duration?
        var path: PathDelay = PathDelay()
        /// The send time of the newest ping that the peer has responded to.
        var deliveredThrough: MonotonicInstant?

        /// Whether this node has an outbound connection to the peer's current process.
        var isReached: Bool { outbound != nil && outbound == lastBoot }
        var isDisconnected: Bool { !isReached && (inbound == nil || inbound != lastBoot) }
        var hasNoConnection: Bool { outbound == nil && inbound == nil }
    }

    /// What an opened, closed or refused connection reveals about the peer.
    enum News: Equatable {
        case nothing
        /// The last open connection with the peer's current process has ended.
        case disconnected
        /// The peer's process has exited: all its connections broke and a redial was refused, or a process with another boot ID responds.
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

    /// The send time of the newest ping that the peer has responded to, or nil before the first response. A connection preserves order, so
    /// everything sent to the peer before that time has either arrived or been lost with its connection.
    func deliveredThrough(_ peer: NodeID) -> MonotonicInstant? { links[peer]?.deliveredThrough }

    /// Whether a frame that was sent to the peer at `sentAt` is no longer in transit. True if no ping has been measured yet.
    func hasDelivered(to peer: NodeID, sentAt: MonotonicInstant) -> Bool { deliveredThrough(peer) ?? sentAt >= sentAt }

    /// The round-trip time to a peer without queueing (see `PathDelay`). Nil if the peer has responded to no ping sent at or after `since`.
    func distance(of peer: NodeID, since: MonotonicInstant) -> Duration? {
        guard let link = links[peer], let delivered = link.deliveredThrough, delivered >= since else { return nil }
        return link.path.roundTrip
    }

    /// Forgets a peer, unless it is connected.
    mutating func forget(_ peer: NodeID) {
        if let link = links[peer], link.hasNoConnection { links[peer] = nil }
    }

    /// Forgets every peer that is neither in `peers` nor connected. A connected peer is kept because it may become a member later, and
    /// `opened` would not be called again for a connection that is already open.
    mutating func keep(_ peers: [NodeID]) { links.keep { peer, link in peers.contains(peer) || !link.hasNoConnection } }

    /// The longest of the connected peers' latest round trips, or zero if none has been measured.
    var slowestRoundTrip: Duration { links.values.compactMap { $0.isDisconnected ? nil : $0.roundTrip }.max() ?? .zero }

    /// The state of each peer's connection. A connection is up if this node can send to the peer.
    var peerLinks: NodeMap<ReplicaSnapshot.PeerLink> {
        var peers = NodeMap<ReplicaSnapshot.PeerLink>()
        for (peer, link) in links {
            peers[peer] = ReplicaSnapshot.PeerLink(isUp: link.isReached, roundTrip: link.isReached ? link.roundTrip : nil)
        }
        return peers
    }
}
