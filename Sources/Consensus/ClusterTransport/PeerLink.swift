import EventLoops
import NodeReplica
import RaftCore
import Streams
import WireFormat

/// The connection that this node dials to one peer, and on which it sends everything for that peer. The class is confined to the event
/// loop.
///
/// Frames are queued only during a dial and while connected. They are dropped while the link waits for its next dial, because they would be
/// outdated by then.
final class PeerLink {
    /// The core and its links retain each other on purpose, so that a live link always has its core. The core breaks the cycle by releasing
    /// each link that it stops.
    let core: TransportCore
    var endpoint: PeerEndpoint
    /// The peer's node ID, from the last accepted hello.
    var learned: NodeID?
    var state = State.idle
    var roundTrip: Duration?
    var path: PathDelay = PathDelay()
    var counters = Counters()
    var queue: OutboundQueue
    /// While `ListCoder` encodes a large Raft append on another thread, the frames that must be sent after that append. Nil at other times.
    /// Only expendable frames such as heartbeats may overtake the large append. If a later append arrived first, the peer would reject it,
    /// and the large append would be sent twice.
    var framesBehindAppend: [Frame]?
    var backoff: Backoff
    /// The number of the current dial. It lets the link ignore a name lookup that finishes after its dial was abandoned.
    var attempt: UInt64 = 0
    var pings = PingTable()
    var failureLogged = false
    /// Why the last dial failed or the last connection ended; nil while one is open.
    var problem: String? { didSet { isNameTaken = false } }
    /// Whether the peer has refused the connection because it knows another node under this node's name.
    var isNameTaken: Bool = false
    var hasOnlyIPv6: Bool = false
    /// The peer's metrics path, from the last accepted hello that had one. It is kept after a disconnect.
    var telemetryPath: String?

    enum State {
        /// The link has not dialled yet, or has been stopped.
        case idle
        /// A dial is in progress. The dialler is nil while the peer's name is being looked up.
        case dialling(Dialler?)
        /// The socket is connected, and the hellos are being exchanged.
        case greeting(Connection)
        case open(Connection, Hello)
        case waiting(IOLoop.Timer)
    }

    struct Counters {
        var sentFrames: UInt64 = 0
        var sentBytes: UInt64 = 0
        var receivedFrames: UInt64 = 0
        var receivedBytes: UInt64 = 0
        var droppedFrames: UInt64 = 0
    }

    init(core: TransportCore, endpoint: PeerEndpoint) {
        self.core = core
        self.endpoint = endpoint
        let limits = core.configuration.limits
        queue = OutboundQueue(maximumFrames: limits.queuedFrames, maximumBytes: limits.queuedBytes)
        backoff = Backoff(maximum: core.configuration.timing.maximumBackoff)
    }

    /// The peer's configured node ID or, if none is configured, the ID from its hello.
    var id: NodeID? { endpoint.id ?? learned }

    /// `endpoint`, with the node ID filled in if it is known only from the peer's hello.
    var knownEndpoint: PeerEndpoint { PeerEndpoint(id: id, name: endpoint.name, address: endpoint.address) }

    /// The present connection, accepted or not.
    var connection: Connection? {
        switch state {
        case .greeting(let connection), .open(let connection, _): connection
        case .idle, .dialling, .waiting: nil
        }
    }

    var openHello: Hello? {
        if case .open(_, let hello) = state { return hello }
        return nil
    }
}
