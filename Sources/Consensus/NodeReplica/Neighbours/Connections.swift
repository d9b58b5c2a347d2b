public import RaftCore
public import WireFormat

/// Identifies one connection of this process, in either direction. IDs are never reused.
public struct ConnectionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static func < (lhs: ConnectionID, rhs: ConnectionID) -> Bool { lhs.rawValue < rhs.rawValue }

    public var description: String { "connection \(rawValue)" }
}

/// Which side dialled.
public enum LinkDirection: UInt8, Equatable, Sendable, CaseIterable {
    /// This node dialled, and sends on the connection.
    case outbound = 1
    /// The other side dialled, and this node receives on the connection.
    case inbound = 2
}

/// A peer's address, with its name and ID if they are known.
public struct PeerEndpoint: Equatable, Sendable {
    /// The peer's incarnation. Nil until a configuration or a hello has supplied it.
    public var id: NodeID?
    /// The peer's name. Nil for an address that this node dials in order to join, because any node may respond there.
    public var name: String?
    /// The `host:port` to dial.
    public var address: String

    public init(id: NodeID? = nil, name: String?, address: String) {
        self.id = id
        self.name = name
        self.address = address
    }
}

/// The hello from the other side of a new connection, with everything that the transport knows about that connection.
public struct Greeting: Equatable, Sendable {
    public var hello: Hello
    /// The endpoint that this node has dialled; nil when the other side dialled.
    public var dialled: PeerEndpoint?
    /// The other side's host, without a port. On an inbound connection this is the remote IP address. On an outbound connection this is the
    /// dialled host, which may be a name.
    public var host: String
    /// Why the certificate is not valid for the name in the hello. Nil if it is valid, or if TLS is off.
    public var certificateProblem: String?

    public init(hello: Hello, dialled: PeerEndpoint? = nil, host: String, certificateProblem: String? = nil) {
        self.hello = hello
        self.dialled = dialled
        self.host = host
        self.certificateProblem = certificateProblem
    }

    public var direction: LinkDirection { dialled == nil ? .inbound : .outbound }
}

/// An event on the network, in the order in which it happened.
public enum NetworkEvent: Equatable, Sendable {
    /// The other side of a new connection has sent its hello. The node responds with `NodeEffect.accept` or `.refuse`.
    case greeted(ConnectionID, Greeting)
    /// A connection has closed after its hello. Connections that the node itself closes or refuses are not reported.
    case closed(ConnectionID)
    /// A frame on an accepted connection. The transport responds to pings itself.
    case frame(Frame, on: ConnectionID)
    /// A peer's ping. The peer sends its pings and its Raft replies on the same connection, so a ping proves that the replies can reach
    /// this node too. `waitsToHeal` is the value of `Ping.waitsToHeal`.
    case pinged(ConnectionID, waitsToHeal: Bool)
    /// A peer's response to this node's ping, which proves that the peer's replies arrive. The round trip is nil if the ping is too old.
    case contact(ConnectionID, roundTrip: Duration?)
    /// More bytes of a large frame have arrived on an accepted connection. This is reported at most twice per ping interval.
    ///
    /// The `PartialFrame` is nil while the frame's length is unknown.
    case progress(ConnectionID, PartialFrame?)
    /// A dial failed, or its connection ended before the hellos were exchanged.
    ///
    /// `isRefused` means that the machine refused the connection, so no process listens there.
    case dialFailed(PeerEndpoint, problem: String, isRefused: Bool)
    /// The dialled peer has rejected the connection, and says why.
    case refusedByPeer(PeerEndpoint, Rejection)
}

/// How many bytes of a frame have arrived so far, and how many it has in total.
public struct PartialFrame: Equatable, Sendable {
    public let received: Int
    public let length: Int

    public init(received: Int, length: Int) {
        self.received = received
        self.length = length
    }
}
