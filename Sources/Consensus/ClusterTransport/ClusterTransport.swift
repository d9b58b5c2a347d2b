import Glibc
public import Logging
import NIOConcurrencyHelpers
public import NIOCore
import NIOPosix
public import NodeReplica
public import RaftCore
public import WireFormat

/// The connections between this node and its peers: sockets, TLS, frames and queues. It decides nothing about the other nodes.
///
///     let transport = try ClusterTransport(configuration: configuration, hello: hello, eventLoop: loop, logger: logger) { event in
///         if case .greeted(let connection, _) = event { transport.accept(connection, isTrusted: true) }
///     }
///
/// 1. Every node dials every other one, and sends all its frames for a peer on the connection that it has dialled.
/// 2. On the connections that others have dialled it only reads, after the hellos.
///
/// So the two directions of a pair fail separately and are seen separately. The answer to a ping travels on the answering side's own
/// connection, and proves that this peer's replies arrive.
///
/// All state lives on one event loop. Calls made on that loop take effect before they return; others are carried over to it, in order.
/// Events are delivered on it, in order, one after the other and never within a call; the receiver may call back into the transport.
public final class ClusterTransport: Sendable {
    private let configuration: TransportConfiguration
    let eventLoop: any EventLoop
    let core: NIOLoopBoundBox<TransportCore>
    /// The hello that the certificates were checked for. Its names stay.
    private let hello: Hello
    private let tls: NIOLockedValueBox<TLSContexts?>

    /// When other members stop accepting this one because a certificate has ended, in seconds since 1970; nil without TLS.
    public var certificateExpirySeconds: Int64? { tls.withLockedValue { $0?.certificateExpirySeconds } }

    /// Loads the certificates; opens nothing.
    ///
    /// - Parameters:
    ///   - hello: what this node says of itself. An empty `listenAddress` is filled in with the advertised address or the bound one.
    ///   - eventLoop: runs everything here; may be the owner's executor.
    ///   - onEvent: called on the event loop.
    /// - Throws: `TransportConfigurationError`, naming the file that cannot be used.
    public init(
        configuration: TransportConfiguration, hello: Hello, eventLoop: any EventLoop, logger: Logger,
        onEvent: @escaping @Sendable (NetworkEvent) -> Void
    ) throws(TransportConfigurationError) {
        let tls: TLSContexts?
        switch configuration.security {
        case .plaintext: tls = nil
        case .mutualTLS(let files): tls = try TLSContexts(files: files, hello: hello)
        }
        self.configuration = configuration
        self.eventLoop = eventLoop
        self.hello = hello
        self.tls = NIOLockedValueBox(tls)
        let core = TransportCore(
            configuration: configuration, hello: hello, tls: tls, eventLoop: eventLoop, logger: logger, onEvent: onEvent)
        self.core = NIOLoopBoundBox.makeBoxSendingValue(core, eventLoop: eventLoop)
    }

    /// Listens, then dials the peers.
    ///
    /// - Returns: the bound address, with the port the system chose if 0 was asked for.
    /// - Throws: `TransportConfigurationError.cannotListen`, naming the address.
    public func start() async throws -> SocketAddress {
        let core = core
        let bootstrap = ServerBootstrap(group: eventLoop)
            .serverChannelOption(.backlog, value: 128)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try core.value.accept(channel) }
            }
        do {
            let listen = configuration.listen
            let listener =
                if let address = listen.socketAddress {
                    try await bootstrap.bind(to: address).get()
                } else {
                    try await bootstrap.bind(host: listen.host, port: listen.port).get()
                }
            guard let address = listener.localAddress else { throw ChannelError.unknownLocalAddress }
            let host = configuration.listen.host
            try await eventLoop.submit {
                core.value.started(listener: listener, address: HostPort(host: host, port: address.port ?? 0))
            }.get()
            return address
        } catch {
            throw TransportConfigurationError.cannotListen(address: configuration.listenAddress, problem: listenProblem(error))
        }
    }

    /// Greets further connections with another hello. An empty `listenAddress` keeps the present one.
    public func greet(with hello: Hello) { onLoop { $0.greet(with: hello) } }

    // MARK: Answers to `NetworkEvent.greeted`

    /// Accepts a connection: from now on its frames arrive.
    ///
    /// - Parameter isTrusted: whether to take frames of full size.
    public func accept(_ connection: ConnectionID, isTrusted: Bool) { onLoop { $0.accept(connection, isTrusted: isTrusted) } }

    /// Takes frames of full size on a connection that was accepted without that.
    public func trust(_ connection: ConnectionID) { onLoop { $0.trust(connection) } }

    /// Ends a connection, accepted or not, and says why. No event tells of its end.
    public func refuse(_ connection: ConnectionID, _ refusal: Refusal) { onLoop { $0.refuse(connection, refusal) } }

    /// Ends a connection that a newer one replaces. No event tells of its end.
    public func close(_ connection: ConnectionID, saying rejection: Rejection? = nil) { onLoop { $0.close(connection, saying: rejection) } }

    /// Reads the certificate files again. New connections use what is in them; those that stand go on.
    ///
    /// Waits for the disk, so it must not be called on an event loop.
    ///
    /// - Returns: whether the files have changed.
    /// - Throws: `TransportConfigurationError`, naming the file that cannot be used. The former certificates stay in force.
    @discardableResult
    public func reloadCertificates() throws(TransportConfigurationError) -> Bool {
        guard case .mutualTLS(let files) = configuration.security else { return false }
        let contents = try TLSContents(files)
        guard contents != tls.withLockedValue({ $0?.contents }) else { return false }
        let renewed = try TLSContexts(contents, of: files, hello: hello)
        try contents.checkAcceptance(of: files)
        guard renewed.certificateExpirySeconds > Int64(time(nil)) else {
            throw .unusableFile(path: files.certificate, problem: "has expired, or its CA has")
        }
        tls.withLockedValue { $0 = renewed }
        onLoop { $0.tls = renewed }
        return true
    }

    /// Holds connections with exactly these endpoints. A link whose address stays is kept. This node's own name is skipped, and so are
    /// repeated addresses and endpoints above the limit.
    public func setPeers(_ peers: [PeerEndpoint]) { onLoop { $0.setPeers(peers) } }

    /// Queues a frame for a peer; it may be lost, never doubled, and those that arrive on one connection arrive in order.
    ///
    /// - Parameter id: a peer's; frames for anyone else are counted and dropped.
    public func send(_ frame: Frame, to id: NodeID) { onLoop { $0.send(frame, to: id) } }

    /// Tries the connection to a peer at once: a dial when there is none, a ping when there is.
    public func probe(_ id: NodeID) { onLoop { $0.probe(id) } }

    /// What was counted since the start.
    public func statistics() async throws -> TransportStatistics {
        let core = core
        return try await eventLoop.submit { core.value.statistics() }.get()
    }

    /// What was counted since the start; only on the event loop.
    public func statisticsOnEventLoop() -> TransportStatistics { core.value.statistics() }

    /// Closes all sockets. No event comes once this has begun; the transport cannot be started again.
    public func shutdown() async {
        let core = core
        let closed = eventLoop.flatSubmit { core.value.stop() }
        do {
            try await closed.get()
        } catch {
            // Closing what is closed already; the sockets are gone either way.
            return
        }
    }

    private func onLoop(_ body: @escaping @Sendable (TransportCore) -> Void) {
        if eventLoop.inEventLoop { return core.value.call(body) }
        let core = core
        eventLoop.execute { core.value.call(body) }
    }
}
