import Addresses
public import Certificates
public import EventLoops
import Glibc
public import Logging
public import NodeReplica
public import RaftCore
public import Streams
import Synchronization
import SystemIO
public import WireFormat

/// The connections between this node and its peers: sockets, TLS, frames and queues. It decides nothing about the other nodes.
///
///     let transport = try ClusterTransport(configuration: configuration, hello: hello, executor: executor, logger: logger) { event in
///         if case .greeted(let connection, _) = event { transport.accept(connection, isTrusted: true) }
///     }
///
/// 1. Every node dials every other one, and sends all its frames for a peer on the connection that it has dialled.
/// 2. On a connection that a peer has dialled, a node sends its hello, and after that only reads.
///
/// So each pair of nodes has one connection per direction, and each can fail, and be seen to fail, separately. A pong travels on the
/// connection that the responding peer has dialled, like all of that peer's frames. So it proves that the peer's other replies can arrive
/// too.
///
/// All state lives on one event loop. A call on that loop takes effect before it returns, and calls from other threads are queued for the
/// loop in order. Events are delivered on the loop, in order, and never during a call into the transport. An event handler may call the
/// transport.
public final class ClusterTransport: Sendable {
    private let configuration: TransportConfiguration
    private let executor: LoopExecutor
    private let confined: Confined
    /// The initial hello. Its cluster and member names never change, and reloaded certificates are checked against them.
    private let hello: Hello
    private let tls: Mutex<TLSContexts?>

    /// Keeps the `TransportCore` on the event loop. The core is also created there, because only code on the loop can reach the `IOLoop`.
    private actor Confined {
        private let executor: LoopExecutor
        private let makeCore: @Sendable () -> TransportCore
        lazy var core: TransportCore = makeCore()

        init(to executor: LoopExecutor, makeCore: @escaping @Sendable () -> TransportCore) {
            self.executor = executor
            self.makeCore = makeCore
        }

        nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe executor.asUnownedSerialExecutor() }
    }

    /// When the other members will stop accepting this node because a certificate expires, in seconds since 1970. Nil without TLS.
    public var certificateExpirySeconds: Int64? { certificateTerm?.expiry }
    public var certificateTerm: CertificateTerm? { tls.withLock { $0?.term } }

    /// Loads the certificates, but opens no socket yet.
    ///
    /// - Parameters:
    ///   - hello: the hello that this node sends. An empty `listenAddress` is filled in with the advertised address or the bound one.
    ///   - executor: the event loop that runs the transport. It may be the owner's own loop.
    ///   - onEvent: called on the event loop.
    /// - Throws: `TransportConfigurationError`, naming the file that cannot be used.
    public init(
        configuration: TransportConfiguration, hello: Hello, executor: LoopExecutor, logger: Logger,
        onEvent: @escaping @Sendable (NetworkEvent) -> Void
    ) throws(TransportConfigurationError) {
        let tls: TLSContexts?
        switch configuration.security {
        case .plaintext: tls = nil
        case .mutualTLS(let files): tls = try TLSContexts(files: files, hello: hello)
        }
        self.configuration = configuration
        self.executor = executor
        self.hello = hello
        self.tls = Mutex(tls)
        confined = Confined(to: executor) {
            TransportCore(configuration: configuration, hello: hello, tls: tls, executor: executor, logger: logger, onEvent: onEvent)
        }
    }

    /// Listens, then dials the peers.
    ///
    /// - Returns: the bound address, with the port the system chose if 0 was asked for.
    /// - Throws: `TransportConfigurationError.cannotListen`, naming the address.
    public func start() async throws(TransportConfigurationError) -> SocketAddress {
        let address: SocketAddress
        do {
            address = try await SystemNames.listenAddress(host: configuration.listen.host, port: configuration.listen.port)
        } catch {
            throw .cannotListen(address: configuration.listenAddress, problem: error.description)
        }
        let bound = await withCore { core in Result { () throws(SystemError) in try core.start(at: address) } }
        do {
            return try bound.get()
        } catch {
            throw .cannotListen(address: configuration.listenAddress, problem: listenProblem(error))
        }
    }

    /// Sets the hello for new connections. An empty `listenAddress` keeps the current address.
    public func greet(with hello: Hello) { onLoop { $0.greet(with: hello) } }

    // MARK: Responses to `NetworkEvent.greeted`

    /// Accepts a connection, so that its frames are delivered from now on.
    ///
    /// - Parameter isTrusted: whether the peer may send frames of full size.
    public func accept(_ connection: ConnectionID, isTrusted: Bool) { onLoop { $0.accept(connection, isTrusted: isTrusted) } }

    /// Allows frames of full size on a connection that was accepted as untrusted.
    public func trust(_ connection: ConnectionID) { onLoop { $0.trust(connection) } }

    /// Closes a connection, accepted or not, and sends the peer the reason. No `closed` event follows.
    public func refuse(_ connection: ConnectionID, _ refusal: Refusal) { onLoop { $0.refuse(connection, refusal) } }

    /// Closes a connection, for example because a newer connection replaces it. No `closed` event follows.
    public func close(_ connection: ConnectionID, saying rejection: Rejection? = nil) { onLoop { $0.close(connection, saying: rejection) } }

    /// Reads the certificate files again. New connections use the new certificates. Open connections stay, unless a CA was removed.
    ///
    /// Waits for the disk, so it must not be called on an event loop.
    ///
    /// - Returns: whether the files have changed.
    /// - Throws: `TransportConfigurationError`, naming the file that cannot be used. The former certificates stay active.
    @discardableResult
    public func reloadCertificates() throws(TransportConfigurationError) -> Bool {
        guard case .mutualTLS(let files) = configuration.security else { return false }
        let contents = try TLSContents(files)
        guard contents != tls.withLock({ $0?.contents }) else { return false }
        let renewed = try TLSContexts(contents, of: files, hello: hello)
        try contents.checkAcceptance(of: files)
        guard renewed.term.expiry > Int64(time(nil)) else {
            throw .unusableFile(path: files.certificate, problem: "has expired, or its CA has")
        }
        tls.withLock { $0 = renewed }
        onLoop { $0.use(renewed) }
        return true
    }

    /// Keeps connections to exactly these endpoints. An existing connection stays open if its address is still listed. An endpoint is
    /// skipped if it has this node's own name, repeats an address, or exceeds the limit on peers.
    public func setPeers(_ peers: [PeerEndpoint]) { onLoop { $0.setPeers(peers) } }

    /// Queues a frame for a peer. A frame may be lost, but is never duplicated. Frames arrive in order, except that some may overtake a
    /// frame with a long target list (see `ListCoder`).
    ///
    /// - Parameter id: the peer's ID. A frame for an unknown node is counted and dropped.
    public func send(_ frame: Frame, to id: NodeID) { onLoop { $0.send(frame, to: id) } }

    /// Tests the connection to a peer at once, by dialling if there is none, or by a ping if it is open.
    public func probe(_ id: NodeID) { onLoop { $0.probe(id) } }

    /// The transport's counters and the state of its peers.
    public func statistics() async -> TransportStatistics { await withCore { $0.statistics() } }

    /// Like `statistics()`, but synchronous. Call it only on the event loop.
    public func statisticsOnEventLoop() -> TransportStatistics { call { $0.statistics() } }

    /// Whether the host name in `host:port` is known not to exist. This never waits for a lookup. Call it only on the event loop.
    public func isNameDenied(in address: String) -> Bool {
        guard let place = HostAndPort(address), place.socketAddress == nil else { return false }
        return call { !$0.isStopped && $0.names.isDenied(place.host) }
    }

    /// Closes all sockets. No further events are delivered, and the transport cannot be started again.
    public func shutdown() async { await withCore { $0.stop() } }

    /// Runs `body` on the event loop, after all earlier calls.
    func withCore<Value: Sendable>(_ body: @escaping @Sendable (TransportCore) -> Value) async -> Value {
        await executor.run { self.call(body) }
    }

    private func onLoop(_ body: @escaping @Sendable (TransportCore) -> Void) {
        if executor.isCurrent { call(body) } else { executor.execute { self.call(body) } }
    }

    private func call<Value: Sendable>(_ body: @Sendable (TransportCore) -> Value) -> Value {
        confined.assumeIsolated { $0.core.call(body) }
    }
}
