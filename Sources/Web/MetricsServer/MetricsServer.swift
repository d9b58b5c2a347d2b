import Glibc
public import Logging
import NIOCore
import NIOPosix
public import ServiceLifecycle
public import WebSecurity

/// Serves routes over HTTP/1.1 on one or more addresses, or on a socket in the file system. Knows neither Raft nor health: it is given
/// its routes as values.
///
/// `HEAD` is answered as `GET` without a body, another method with 405 and `Allow`, an unknown path with 404, what is no request with
/// 400. Every answer has `Content-Length`, `Date`, `Vary: Accept, Accept-Encoding` and `Cache-Control: no-store`. Nothing redirects.
///
/// On graceful shutdown:
/// 1. The listeners and idle connections close.
/// 2. Requests under way are answered.
/// 3. After `WebLimits.shutdownGrace` the rest is cut off and its handlers are cancelled.
public struct MetricsServer: Service {
    private let places: [Place]
    private let responder: WebResponder
    private let limits: WebLimits
    private var hasOwnThread: Bool = false
    private let security: WebSecurity?
    private let logger: Logger
    private let onListening: @Sendable ([ListenAddress]) -> Void

    private enum Place: Sendable {
        case address(ListenAddress)
        case socket(SocketFile)
    }

    /// Creates a server that does not listen yet.
    /// - Parameters:
    ///   - listenAddresses: at least one of `:10310`, `127.0.0.1:0`, `[::1]:9100`; without a host, all IPv6 and IPv4 addresses.
    ///   - routes: the paths with the functions that answer there.
    ///   - limits: maxima and deadlines.
    ///   - hasOwnThread: its connections then delay those of no other server.
    ///   - security: TLS and passwords; nil for neither. Its owner may reload it while the server runs.
    ///   - logger: for failures of handlers and, at debug level, connections cut off.
    ///   - onListening: called once, when all addresses listen, with what they are bound to, in the given order.
    ///   - onRequest: called after each answer, from any thread; must be quick.
    /// - Throws: `MetricsServerError.invalidListenAddress`, `.noListenAddress`, `.repeatedRoute`, `.invalidPath`.
    public init(
        listenAddresses: [String], routes: [Route], limits: WebLimits = WebLimits(), hasOwnThread: Bool = false,
        security: WebSecurity? = nil, logger: Logger,
        onListening: @escaping @Sendable ([ListenAddress]) -> Void = { _ in },
        onRequest: @escaping @Sendable (WebRequestReport) -> Void = { _ in }
    ) throws(MetricsServerError) {
        var addresses: [ListenAddress] = []
        for text in listenAddresses { addresses.append(try ListenAddress(text)) }
        guard !addresses.isEmpty else { throw .noListenAddress }
        places = addresses.map { .address($0) }
        let table = try RouteTable(routes)
        responder = WebResponder(routes: table, limits: limits, security: security, logger: logger, onRequest: onRequest)
        self.limits = limits
        self.hasOwnThread = hasOwnThread
        self.security = security
        self.logger = logger
        self.onListening = onListening
    }

    /// Creates a server for a socket in the file system, which only its owner may use.
    ///
    /// A socket that a dead process left there is replaced, a live one's or another file never; on shutdown the file is removed.
    /// - Parameters:
    ///   - socketPath: at most 107 bytes.
    ///   - onListening: called once it listens.
    ///   - routes, limits, logger, onRequest: as for addresses.
    /// - Throws: `MetricsServerError.invalidSocketPath`, `.repeatedRoute`, `.invalidPath`.
    public init(
        socketPath: String, routes: [Route], limits: WebLimits = WebLimits(), logger: Logger,
        onListening: @escaping @Sendable () -> Void = {}, onRequest: @escaping @Sendable (WebRequestReport) -> Void = { _ in }
    ) throws(MetricsServerError) {
        places = [.socket(try SocketFile(socketPath))]
        let table = try RouteTable(routes)
        responder = WebResponder(routes: table, limits: limits, security: nil, logger: logger, onRequest: onRequest)
        self.limits = limits
        security = nil
        self.logger = logger
        self.onListening = { _ in onListening() }
    }

    /// Listens and serves until graceful shutdown or cancellation.
    /// - Throws: `MetricsServerError.cannotListen` naming the address; `.listenerEnded`.
    public func run() async throws {
        guard hasOwnThread else { return try await run(on: MultiThreadedEventLoopGroup.singleton.next()) }
        try await MultiThreadedEventLoopGroup.withEventLoopGroup(numberOfThreads: 1) { try await run(on: $0.next()) }
    }

    /// One event loop for all: who gives way to whom is decided in one place, and needs no locks.
    private func run(on eventLoop: any EventLoop) async throws {
        let (exchanges, arriving) = AsyncStream.makeStream(of: Exchange.self)
        let table = try await eventLoop.submit {
            let table = ConnectionTable(
                eventLoop: eventLoop, responder: responder, limits: limits, security: security, logger: logger, exchanges: arriving)
            return NIOLoopBound(table, eventLoop: eventLoop)
        }.get()
        defer { for place in places { if case .socket(let file) = place { file.remove() } } }
        let listeners = try await listen(table)
        await withDiscardingTaskGroup { group in
            group.addTask { await stopWhenTold(table) }
            for await exchange in exchanges {
                group.addTask { exchange.answer(await responder.answer(exchange)) }
            }
            group.cancelAll()
        }
        // The group's first task has closed everything by now, unless a listener ended by itself.
        for listener in listeners { try await listener.closeFuture.get() }
        if let name = try await eventLoop.submit({ table.value.endedListener }).get() { throw MetricsServerError.listenerEnded(name) }
    }

    /// Closes the listeners on graceful shutdown or cancellation, and after the grace whatever is left.
    private func stopWhenTold(_ table: NIOLoopBound<ConnectionTable>) async {
        do { try await gracefulShutdown() } catch {
            // Cancelled: there is no grace either.
        }
        table.eventLoop.execute { table.value.stop() }
        do { try await Task.sleep(for: limits.shutdownGrace) } catch {
            // Cancelled, or nothing is left to wait for.
        }
        table.eventLoop.execute { table.value.closeAll() }
    }

    // MARK: Listening

    /// Listens on all addresses, or on none.
    private func listen(_ table: NIOLoopBound<ConnectionTable>) async throws -> [any Channel] {
        var listeners: [any Channel] = []
        do {
            var bound: [ListenAddress] = []
            for place in places {
                let (listener, address) = try await listen(at: place, table)
                listeners.append(listener)
                bound.append(address)
            }
            onListening(bound)
            return listeners
        } catch {
            table.eventLoop.execute { table.value.stop() }
            for listener in listeners { try await listener.closeFuture.get() }
            throw error
        }
    }

    private func listen(at place: Place, _ table: NIOLoopBound<ConnectionTable>) async throws -> (any Channel, ListenAddress) {
        switch place {
        case .address(let address):
            let host = await Self.bindHost(address)
            let listener = try await bind(named: address.description, table) { try await $0.bind(host: host, port: address.port).get() }
            let actual = listener.localAddress
            return (listener, ListenAddress(host: actual?.ipAddress ?? address.host, port: actual?.port ?? address.port))
        case .socket(let file):
            try file.prepare()
            let listener = try await bind(named: file.path, table) { try await $0.bind(unixDomainSocketPath: file.path).get() }
            try file.restrict()
            return (listener, ListenAddress(host: file.path, port: 0))
        }
    }

    private func bind(
        named name: String, _ table: NIOLoopBound<ConnectionTable>, _ body: (ServerBootstrap) async throws -> any Channel
    ) async throws -> any Channel {
        let bootstrap = ServerBootstrap(group: table.eventLoop)
            .serverChannelOption(.backlog, value: Int32(clamping: 256 + limits.slowRequests))
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(AcceptPause(table: table.value))
                    table.value.add(listener: channel, named: name)
                }
            }
            .childChannelInitializer { channel in channel.eventLoop.makeCompletedFuture { try table.value.prepare(channel) } }
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            // Without a size of its own the system's buffer grows to megabytes, and hides for long that a client does not read.
            .childChannelOption(.socketOption(.so_sndbuf), value: 262_144)
            // A request has some hundred bytes. Thousands of them in one read would be taken apart at once, and then wait in memory.
            .childChannelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 8192))
            .childChannelOption(.maxMessagesPerRead, value: 1)
        do {
            return try await body(bootstrap)
        } catch {
            throw MetricsServerError(listeningOn: name, failed: error)
        }
    }

    /// All addresses means IPv6's, which takes IPv4 too, unless this machine has no IPv6.
    private static func bindHost(_ address: ListenAddress) async -> String {
        guard address.host.isEmpty else { return address.host }
        do {
            let probe = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(host: "::", port: 0).get()
            try await probe.close()
            return "::"
        } catch {
            return "0.0.0.0"
        }
    }
}
