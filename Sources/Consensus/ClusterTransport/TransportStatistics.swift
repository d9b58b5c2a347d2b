public import NodeReplica

/// What a transport counts, since it started.
public struct TransportStatistics: Equatable, Sendable {
    /// The statistics of each peer, in the order that `setPeers` gave.
    public var peers: [Peer] = []
    /// The number of connections that this node has rejected, by cause. Every cause has an entry.
    public var rejectedConnections: [RejectionCause: UInt64] = [:]
    /// The number of frames that were dropped because their recipient is not a peer.
    public var unroutableFrames: UInt64 = 0
    /// The number of inbound connections, including those without a hello yet.
    public var inboundConnections = 0
    /// The loopback address on which this node listens, if its listen address is a name that resolved to loopback. Nil otherwise, and for
    /// the name `localhost`.
    public var loopbackByName: String?
    public var listensOnlyOnIPv4: Bool = false

    /// The statistics of one peer. The counts restart if the peer is removed and added again.
    public struct Peer: Equatable, Sendable {
        public var endpoint: PeerEndpoint
        /// Whether the outbound connection is established. This node dials it, and sends on it.
        public var outboundOpen = false
        /// Whether the inbound connection is established. The peer dials it, and this node receives on it.
        public var inboundOpen = false
        /// Whether the inbound connection has received data within the last second. `inboundOpen` can stay true after the peer has
        /// vanished.
        public var isHeard: Bool = false
        /// The peer's program version, from its hello. Nil while the outbound connection is not established.
        public var programVersion: String?
        /// The peer's metrics path, as last announced in its hello.
        public var telemetryPath: String?
        /// Why the outbound connection is down, in plain words. Nil while it is up, and before the first dial has finished.
        public var problem: String?
        /// Whether the peer has refused the connection because it knows another node under this node's name.
        public var isNameTaken: Bool = false
        /// Whether the last dial had only IPv6 addresses to try.
        public var hasOnlyIPv6: Bool = false
        /// The round-trip time of the latest ping.
        public var roundTrip: Duration?
        /// Frames and bytes handed to the socket, prefixes included.
        public var sentFrames: UInt64 = 0
        public var sentBytes: UInt64 = 0
        public var receivedFrames: UInt64 = 0
        public var receivedBytes: UInt64 = 0
        /// The number of frames that were dropped, for example because the queue was full or the connection was down.
        public var droppedFrames: UInt64 = 0
        /// Frames and bytes that wait for the socket now.
        public var queuedFrames = 0
        public var queuedBytes = 0

        public init(endpoint: PeerEndpoint) { self.endpoint = endpoint }
    }
}
