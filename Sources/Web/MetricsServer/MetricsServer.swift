import EventLoops
public import Lifecycle
public import Logging
import Streams
import SystemIO
public import WebSecurity

/// Serves routes over HTTP/1.1 on one or more addresses, or on a Unix socket. The server knows nothing about Raft or health, because its
/// routes are passed in as values.
///
/// `HEAD` is handled as `GET` without a body. An unsupported method gets 405 and `Allow`, an unknown path 404, and a malformed request 400.
/// Responses have `Content-Length`, `Date`, `Vary: Accept, Accept-Encoding` and `Cache-Control: no-store`. The server never redirects.
///
/// On graceful shutdown:
/// 1. The listeners and idle connections close.
/// 2. Requests in flight get their responses.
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

    /// The executor that is shared by all servers without a thread of their own.
    private static let sharedExecutor: Result<LoopExecutor, any Error> = Result { try LoopExecutor(name: "web") }

    /// Creates a server that does not listen yet.
    /// - Parameters:
    ///   - listenAddresses: at least one.
    ///   - routes: the paths and their handlers.
    ///   - limits: maxima and deadlines.
    ///   - hasOwnThread: whether the server gets its own thread, so that its connections delay no other server. The thread lives as long as
    ///     the process.
    ///   - security: TLS and passwords; nil for neither. Its owner may reload it while the server runs.
    ///   - logger: for failures of handlers and, at debug level, connections cut off.
    ///   - onListening: called once the server listens on all addresses, with the bound addresses in the given order.
    ///   - onRequest: called after each response, from any thread; must be quick.
    /// - Throws: `MetricsServerError.noListenAddress`, `.repeatedRoute`, `.invalidPath`.
    public init(
        listenAddresses: [ListenAddress], routes: [Route], limits: WebLimits = WebLimits(), hasOwnThread: Bool = false,
        security: WebSecurity?, logger: Logger,
        onListening: @escaping @Sendable ([ListenAddress]) -> Void = { _ in },
        onRequest: @escaping @Sendable (WebRequestReport) -> Void = { _ in }
    ) throws(MetricsServerError) {
        guard !listenAddresses.isEmpty else { throw .noListenAddress }
        places = listenAddresses.map { .address($0) }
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
    /// The server replaces a socket that a dead process has left, but never a live socket or another file. It removes its socket on
    /// shutdown.
    /// - Parameters:
    ///   - socketPath: at most 107 bytes.
    ///   - onListening: called once the server listens.
    ///   - routes, limits, logger, onRequest: as in the initialiser with `listenAddresses`.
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
    /// - Throws: `MetricsServerError.cannotListen` naming the address; `SystemError` when there is no descriptor for the event loop.
    public func run() async throws {
        let executor = try hasOwnThread ? LoopExecutor(name: "web-own") : Self.sharedExecutor.get()
        let (exchanges, arriving) = AsyncStream.makeStream(of: Exchange.self)
        let table = ConnectionTable(
            executor: executor, responder: responder, limits: limits, security: security, logger: logger, exchanges: arriving)
        defer { for place in places { if case .socket(let file) = place { file.remove() } } }
        try await listen(table)
        await withDiscardingTaskGroup { group in
            group.addTask { await stopWhenTold(table) }
            // Handle each request in its own task, because rendering a response would block the event loop.
            for await exchange in exchanges {
                group.addTask { await table.send(responder.respond(exchange), on: exchange.connection) }
            }
            group.cancelAll()
        }
    }

    /// Closes the listeners on graceful shutdown or cancellation, and the remaining connections after the grace period.
    private func stopWhenTold(_ table: ConnectionTable) async {
        do { try await gracefulShutdown() } catch {
            // The task is cancelled, so the grace period below is skipped too.
        }
        await table.stop()
        do { try await Task.sleep(for: limits.shutdownGrace) } catch {
            // The server was cancelled, or all connections have already closed.
        }
        await table.closeAll()
    }

    // MARK: Listening

    /// Checks that servers could listen on these addresses and on this socket now.
    /// - Throws: the error that such a server would throw.
    public static func check(listenAddresses: [ListenAddress], socketPath: String) async throws(MetricsServerError) {
        let file = try SocketFile(socketPath)
        defer { file.remove() }
        for place in listenAddresses.map(Place.address) + [.socket(file)] {
            _ = try await bind(place) { address in
                try Listener.check(address)
                return address
            }
        }
    }

    /// Listens on all addresses. If one fails, closes the other listeners and throws.
    private func listen(_ table: ConnectionTable) async throws(MetricsServerError) {
        do {
            var bound: [ListenAddress] = []
            for place in places { bound.append(try await Self.bind(place) { try await table.listen(at: $0) }) }
            onListening(bound)
        } catch {
            await table.stop()
            await table.closeAll()
            throw error
        }
    }

    /// - Parameter open: binds a socket, and returns its address.
    private static func bind(
        _ place: Place, with open: (SocketAddress) async throws -> SocketAddress
    ) async throws(MetricsServerError) -> ListenAddress {
        switch place {
        case .address(let address):
            do {
                let host = address.host.isEmpty ? wildcardHost : address.host
                let actual = try await open(SystemNames.listenAddress(host: host, port: address.port))
                return ListenAddress(host: actual.ip ?? host, port: actual.port)
            } catch {
                throw MetricsServerError(listeningOn: address.description, failed: error)
            }
        case .socket(let file):
            try file.prepare()
            do { _ = try await open(file.address) } catch { throw MetricsServerError(listeningOn: file.path, failed: error) }
            try file.restrict()
            return ListenAddress(host: file.path, port: 0)
        }
    }

    /// The host that stands for all addresses: `::`, which accepts IPv4 too, or `0.0.0.0` if this machine has no IPv6.
    private static var wildcardHost: String {
        do {
            if let all = SocketAddress(ip: "::", port: 0) { try Listener.check(all) }
            return "::"
        } catch {
            return "0.0.0.0"
        }
    }
}
