import Addresses
import EventLoops
public import Streams
import WireFormat

/// A transport's addresses, security, limits and timeouts. The initialiser validates them.
public struct TransportConfiguration: Sendable {
    /// The `host:port` to listen on. Port 0 lets the system choose.
    public let listenAddress: String
    /// The address that the other members are told to dial. With nil, it is derived from the listening socket.
    public let advertiseAddress: String?
    public let security: TransportSecurity
    public let limits: Limits
    public let timing: Timing
    /// Finds the peers' addresses by their names.
    public let lookUp: HostLookup

    let listen: HostAndPort

    /// The limits on a transport's frames, queues and connections.
    public struct Limits: Equatable, Sendable {
        /// The maximum size of one frame, sent or received.
        public var frameBytes = WireLimits.frameBytes
        /// The maximum size of a connection's first frame, which arrives before the peer is identified.
        public var helloBytes = 16 << 10
        /// The maximum number of frames queued for one peer.
        public var queuedFrames = 1_024
        /// The maximum number of bytes queued for one peer. It must be at least `frameBytes`.
        public var queuedBytes = 2 * WireLimits.frameBytes
        /// The maximum size of a frame from a non-member. It is small, so that many such peers cannot exhaust the memory.
        public var guestFrameBytes = 128 << 10
        /// The maximum number of inbound connections whose hello has not been accepted yet. At the limit, a new connection causes an older
        /// one to be closed.
        public var strangerConnections = 64
        /// The maximum number of peers that are dialled.
        public var peers = WireLimits.nodes

        public init() {}
    }

    /// A transport's timeouts and intervals.
    public struct Timing: Equatable, Sendable {
        /// The timeout for establishing a TCP connection. It also applies to the lookup of a name that has no known address.
        public var connect: Duration = .seconds(1)
        /// The timeout for the peer's hello on a new connection, including the TLS handshake.
        public var hello: Duration = .seconds(2)
        /// The time between two pings on one connection.
        public var ping: Duration = .milliseconds(200)
        /// The longest wait between two dials of a peer. With the defaults, a repaired path is found within two seconds: one dial may be
        /// lost and take the `connect` timeout, and the next one follows after this wait.
        public var maximumBackoff: Duration = .milliseconds(800)
        /// How long sent bytes may stay unacknowledged before the connection is closed and dialled again. After a partition, a new
        /// connection works sooner than the old one would: TCP doubles its wait with each retransmission, so the old connection would
        /// resume long after the partition ends.
        public var unacknowledged: Duration = .milliseconds(1_500)
        /// How long an inbound connection may be silent before it is closed. A live peer sends several pings a second.
        public var inboundSilence: Duration = .seconds(30)

        public init() {}

        /// The `unacknowledged` timeout for a path with this round trip. On a slow path, the timeout is raised to allow for three TCP
        /// retransmissions, up to four times its usual value. Waiting is better there, because reconnecting would take longer, and a large
        /// frame would have to be sent again from its start.
        func unacknowledged(roundTrip: Duration) -> Duration { min(max(unacknowledged, roundTrip * 24), unacknowledged * 4) }
    }

    /// - Throws: `TransportConfigurationError` for a malformed address, for a limit or time that is out of range, or for plaintext on a
    ///   non-loopback address without explicit permission.
    public init(
        listenAddress: String, advertiseAddress: String? = nil, security: TransportSecurity = .plaintext(beyondLoopback: false),
        limits: Limits = Limits(), timing: Timing = Timing(), lookUp: @escaping HostLookup = SystemNames.addresses
    ) throws(TransportConfigurationError) {
        guard let listen = HostAndPort(listenAddress) else { throw .malformedAddress(listenAddress) }
        if let advertiseAddress {
            guard let advertised = HostAndPort(advertiseAddress), advertised.port > 0 else { throw .malformedAddress(advertiseAddress) }
        }
        if case .plaintext(beyondLoopback: false) = security, !listen.isLoopback { throw .plaintextBeyondLoopback(listenAddress) }
        try TransportConfiguration.check(limits)
        try TransportConfiguration.check(timing)
        self.listenAddress = listenAddress
        self.advertiseAddress = advertiseAddress
        self.security = security
        self.limits = limits
        self.timing = timing
        self.lookUp = lookUp
        self.listen = listen
    }

    private static func check(_ limits: Limits) throws(TransportConfigurationError) {
        let frameRange = 1_024...WireLimits.frameBytes
        // Clamp the value, because it is a bound of the other ranges, which must be valid even if `frameBytes` itself is not.
        let frameBytes = min(max(limits.frameBytes, frameRange.lowerBound), frameRange.upperBound)
        let values = [
            ("frameBytes", limits.frameBytes, frameRange), ("helloBytes", limits.helloBytes, 1_024...frameBytes),
            ("queuedFrames", limits.queuedFrames, 1...1_000_000), ("queuedBytes", limits.queuedBytes, frameBytes...(1 << 30)),
            ("guestFrameBytes", limits.guestFrameBytes, 1_024...frameBytes),
            ("strangerConnections", limits.strangerConnections, 1...65_536), ("peers", limits.peers, 1...WireLimits.nodes),
        ]
        for (name, value, range) in values where !range.contains(value) {
            throw .outOfRange(name: name, value: value, range: range)
        }
    }

    private static func check(_ timing: Timing) throws(TransportConfigurationError) {
        let hour = 3_600_000
        let values = [
            ("connect", timing.connect), ("hello", timing.hello), ("ping", timing.ping), ("maximumBackoff", timing.maximumBackoff),
            ("unacknowledged", timing.unacknowledged), ("inboundSilence", timing.inboundSilence),
        ]
        for (name, value) in values where !(1...hour).contains(value.wholeMilliseconds) {
            throw .outOfRange(name: name + " (milliseconds)", value: value.wholeMilliseconds, range: 1...hour)
        }
    }
}

/// How the bytes between members are protected.
public enum TransportSecurity: Equatable, Sendable {
    /// No encryption or authentication. It is limited to loopback unless `beyondLoopback` is set, which suits only a fully trusted network.
    case plaintext(beyondLoopback: Bool)
    /// Both sides present a certificate from the same CA. Each certificate names the cluster, the role and the member.
    case mutualTLS(TLSFiles)

    /// The paths of the PEM files.
    public struct TLSFiles: Equatable, Sendable {
        /// This member's certificate, followed by intermediate ones if there are any.
        public var certificate: String
        /// The certificate's private key.
        public var key: String
        /// The CA certificates against which the members' certificates are verified.
        public var ca: String

        public init(certificate: String, key: String, ca: String) {
            self.certificate = certificate
            self.key = key
            self.ca = ca
        }
    }
}

/// Why a transport cannot be made or started as configured.
public enum TransportConfigurationError: Error, Equatable, Sendable, CustomStringConvertible {
    case malformedAddress(String)
    /// Plaintext on an address that other machines may reach.
    case plaintextBeyondLoopback(String)
    case outOfRange(name: String, value: Int, range: ClosedRange<Int>)
    /// A file of the TLS configuration that cannot be read or used.
    case unusableFile(path: String, problem: String)
    /// This node's own certificate does not name this member, so every peer would refuse it.
    case foreignCertificate(path: String, expected: String, found: [String])
    /// The process cannot listen on the address.
    case cannotListen(address: String, problem: String)

    public var description: String {
        switch self {
        case .malformedAddress(let address): return "\"\(address)\" is not host:port"
        case .plaintextBeyondLoopback(let address):
            return "\(address) can be reached from other machines: give TLS files, or allow plaintext explicitly"
        case .outOfRange(let name, let value, let range):
            return "\(name) is \(value), allowed are \(range.lowerBound) to \(range.upperBound)"
        case .unusableFile(let path, let problem): return "\(path): \(problem)"
        case .foreignCertificate(let path, let expected, let found):
            let names = found.isEmpty ? "no member" : found.joined(separator: ", ")
            return "\(path): this certificate is for \(names), and this node is \(expected). Check the names of the cluster and the member"
        case .cannotListen(let address, let problem): return "cannot listen on \(address): \(problem)"
        }
    }
}

extension Duration {
    var wholeMilliseconds: Int { Int(MonotonicClock.nanoseconds(self) / MonotonicClock.millisecond) }
}
