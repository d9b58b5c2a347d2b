import EventLoops
import NodeReplica
import RaftCore
import Streams
import WireFormat

/// The connection this node dials to one peer, on which it sends everything for that peer; confined to the event loop.
///
/// The queue exists while a dial or a connection does. While the link waits for its next dial, frames are dropped: what consensus has to
/// say after the wait is not what it had to say before.
final class PeerLink {
    /// Keeps its links as well, until it stops them: a link whose connection lives never loses its core.
    let core: TransportCore
    var endpoint: PeerEndpoint
    /// The identity that the last accepted hello showed.
    var learned: NodeID?
    var state = State.idle
    var roundTrip: Duration?
    var path: PathDelay = PathDelay()
    var counters = Counters()
    var queue: OutboundQueue
    /// Set while a long append is being encoded. Heartbeats and other expendable frames overtake it. The rest waits here, because the
    /// peer would reject a later append that came first, and get the long one twice.
    var framesBehindAppend: [Frame]?
    var backoff: Backoff
    /// Tells the present dial's name lookup from those that were given up.
    var attempt: UInt64 = 0
    var pings = PingTable()
    var failureLogged = false
    /// Why the last dial failed or the last connection ended; nil while one is open.
    var problem: String? { didSet { isNameTaken = false } }
    /// As in `TransportStatistics.Peer`.
    var isNameTaken: Bool = false
    var hasOnlyIPv6: Bool = false
    /// From the last accepted hello that had one. It outlasts the connection.
    var telemetryPath: String?

    enum State {
        /// Before the first dial, and once stopped.
        case idle
        /// Without a dialler while the peer's name is looked up.
        case dialling(Dialler?)
        /// Connected; the hellos are under way.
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

    /// The peer's identity as configured, else as its hello showed it.
    var id: NodeID? { endpoint.id ?? learned }

    /// The peer's endpoint with all that is known of it.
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
