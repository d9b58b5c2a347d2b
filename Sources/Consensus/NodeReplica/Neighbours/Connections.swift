public import RaftCore
public import WireFormat

/// One connection of this process, in either direction. No two connections have the same number.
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

/// A peer as its address and, as far as known, its name and identity.
public struct PeerEndpoint: Equatable, Sendable {
    /// Its incarnation; nil until it is known by a membership or a hello.
    public var id: NodeID?
    /// Its name; nil for an address that is dialled to join any node there.
    public var name: String?
    /// Where it is dialled, `host:port`.
    public var address: String

    public init(id: NodeID? = nil, name: String?, address: String) {
        self.id = id
        self.name = name
        self.address = address
    }
}

/// The first words of a new connection's other side, with everything the transport knows about it.
public struct Greeting: Equatable, Sendable {
    public var hello: Hello
    /// The endpoint that this node has dialled; nil when the other side dialled.
    public var dialled: PeerEndpoint?
    /// The machine at the other end, as an address in digits without a port.
    public var host: String
    /// Why the certificate does not speak for the name in the hello; nil when it does, and without TLS.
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
    /// A new connection's other side has said hello. The node answers with `NodeEffect.accept` or `.refuse`.
    case greeted(ConnectionID, Greeting)
    /// A connection that was greeted has ended, for any reason but the node's own order.
    case closed(ConnectionID)
    /// A frame on an accepted connection. The transport answers pings itself.
    case frame(Frame, on: ConnectionID)
    /// A ping. It arrives on the connection that the peer dialled, so it proves that the peer's replies arrive.
    case pinged(ConnectionID, waitsToHeal: Bool)
    /// The answer to a ping, which proves the same. The round trip is nil if the ping is too old.
    case contact(ConnectionID, roundTrip: Duration?)
    /// More of a large frame has arrived on an accepted connection. At most about once per heartbeat.
    ///
    /// The second value is nil while the frame's length is unknown.
    case progress(ConnectionID, PartialFrame?)
    /// A dial failed, or its connection ended before the hellos were exchanged.
    ///
    /// `isRefused`: the machine answered that no process listens there.
    case dialFailed(PeerEndpoint, problem: String, isRefused: Bool)
    /// The other side of a dialled connection will not talk, and says why.
    case refusedByPeer(PeerEndpoint, Rejection)
}

/// A frame that is arriving, in bytes.
public struct PartialFrame: Equatable, Sendable {
    public let received: Int
    public let length: Int

    public init(received: Int, length: Int) { (self.received, self.length) = (received, length) }
}
