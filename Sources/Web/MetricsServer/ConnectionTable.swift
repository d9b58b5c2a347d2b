import EventLoops
import Logging
import Streams
import SystemIO
import WebSecurity

/// The open connections of one server, all on one event loop. Decides which connection is evicted when there are too many.
///
/// If the server refused new connections, a few hundred idle clients could lock everybody out. So it admits a new connection, and closes
/// the longest idle connection of the host that has the most.
actor ConnectionTable {
    private let executor: LoopExecutor
    private let responder: WebResponder
    private let limits: WebLimits
    private let security: WebSecurity?
    private let logger: Logger
    private let exchanges: AsyncStream<Exchange>.Continuation
    private var connections: [WebConnection.Number: WebConnection] = [:]
    private var lastNumber: WebConnection.Number = 0
    private var listeners: [Listener] = []
    private var nextCheck: IOLoop.Timer?
    private var isStopping = false
    private var crowdNamedAt: ConnectionState.Instant?

    /// The minimum time between two log warnings about too many connections, in nanoseconds.
    private static let crowdPeriod: ConnectionState.Instant = 60_000_000_000

    /// Creates a table without listeners or connections.
    ///
    /// - Parameter exchanges: receives the requests, at most one at a time from each connection. It is finished once the server has
    ///   stopped.
    init(
        executor: LoopExecutor, responder: WebResponder, limits: WebLimits, security: WebSecurity?, logger: Logger,
        exchanges: AsyncStream<Exchange>.Continuation
    ) {
        self.security = security
        self.executor = executor
        self.responder = responder
        self.limits = limits
        self.logger = logger
        self.exchanges = exchanges
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe executor.asUnownedSerialExecutor() }

    /// Accepts connections until `stop`.
    /// - Returns: the bound address, with its actual port.
    func listen(at address: SocketAddress) throws(SystemError) -> SocketAddress {
        let listener = try Listener(
            at: address, backlog: 256 + limits.slowRequests, on: executor.loop, for: address.ip == nil ? .own : .client,
            onShortage: { self.makeRoom() }, onAccept: { self.add($0) })
        listeners.append(listener)
        return listener.address
    }

    /// Sends a response on a connection. Does nothing if the client has gone.
    func send(_ response: OutgoingResponse, on number: WebConnection.Number) {
        guard let connection = connections[number] else { return }
        connection.send(response)
        makeRoom(forResponseOf: connection)
    }

    /// Closes the listeners and the idle connections. A connection with a request in flight closes after its response.
    func stop() {
        isStopping = true
        for listener in listeners { listener.close() }
        listeners = []
        for connection in Array(connections.values) { connection.stop() }
        finishIfStopped()
    }

    /// Closes all connections, even those with a request in flight.
    func closeAll() {
        for connection in Array(connections.values) { cutOff(connection, "the server stops") }
    }

    private func add(_ socket: Socket) {
        lastNumber += 1
        let number = lastNumber
        let connection = WebConnection(socket, number: number, on: executor.loop, tls: security?.tls, limits: limits) {
            self.handle($0, of: number)
        }
        connections[number] = connection
        if connections.count > maximumConnections {
            nameCrowd()
            if !makeRoom(besides: connection) { cutOff(connection, "too many connections") }
        }
        if nextCheck == nil { scheduleCheck() }
    }

    private func handle(_ event: WebConnection.Event, of number: WebConnection.Number) {
        switch event {
        case .request(let exchange):
            if let connection = connections[number], let former = connection.tls, security?.tls?.checksClients(like: former) == false {
                // The client repeats its request on a new connection, whose handshake follows the present rules.
                return cutOff(connection, "the rules for client certificates have changed")
            }
            exchanges.yield(exchange)
        case .refused(let status): send(responder.refusal(status: status), on: number)
        case .closed:
            connections[number] = nil
            finishIfStopped()
        }
    }

    /// The connection limit. It must exceed the number of requests that can be handled at once, because their connections are never
    /// evicted.
    private var maximumConnections: Int {
        max(limits.connections, limits.requests + (security == nil ? 0 : WebSecurity.maximumWaiting) + 32) + limits.slowRequests
    }

    /// Evicts a connection: the longest idle one of the host with the most connections.
    /// - Returns: `false` if none can be evicted, because all connections besides `newcomer` are waiting for their handlers.
    @discardableResult
    private func makeRoom(besides newcomer: WebConnection? = nil) -> Bool {
        let perHost = connections.values.reduce(into: [:]) { counts, connection in counts[connection.host, default: 0] += 1 }
        var chosen: (connection: WebConnection, crowd: Int, idleSince: ConnectionState.Instant)?
        for connection in connections.values where connection !== newcomer {
            guard let idleSince = connection.state.idleSince else { continue }
            let crowd = perHost[connection.host] ?? 0
            if let best = chosen, (best.crowd, -best.idleSince) >= (crowd, -idleSince) { continue }
            chosen = (connection, crowd, idleSince)
        }
        guard let chosen else { return false }
        cutOff(chosen.connection, "gave way to another connection")
        return true
    }

    /// Limits the memory of unread responses. Above the limit, it closes the connections whose responses have been stalled longest.
    private func makeRoom(forResponseOf newest: WebConnection) {
        var held = connections.values.reduce(0) { $0 + $1.unsentBytes }
        while held > limits.unreadBytes {
            let others = connections.values.filter { $0 !== newest && $0.unsentBytes > 0 }
            guard let slowest = others.min(by: { ($0.state.idleSince ?? .max) < ($1.state.idleSince ?? .max) }) else { return }
            held -= slowest.unsentBytes
            cutOff(slowest, "too many responses are not read")
        }
    }

    private func cutOff(_ connection: WebConnection, _ reason: String) {
        logger.debug("web connection cut off", metadata: ["reason": "\(reason)", "remote": "\(connection.remote)"])
        connection.close()
    }

    private func nameCrowd() {
        guard crowdNamedAt.map({ MonotonicClock.now - $0 >= ConnectionTable.crowdPeriod }) ?? true else { return }
        crowdNamedAt = MonotonicClock.now
        let perHost = connections.values.reduce(into: [:]) { counts, connection in counts[connection.host, default: 0] += 1 }
        guard let most = perHost.max(by: { $0.value < $1.value }) else { return }
        let host = most.key.isEmpty ? "this machine" : most.key
        logger.warning(
            "more than \(maximumConnections) web connections: the longest idle ones close for new ones; \(most.value) are from \(host)")
    }

    private func scheduleCheck() {
        nextCheck = executor.loop.schedule(after: .nanoseconds(ConnectionState.Limits(limits).checkPeriod)) { self.check() }
    }

    private func check() {
        nextCheck = nil
        let now = MonotonicClock.now
        for connection in Array(connections.values) {
            if let verdict = connection.overdue(now: now) { cutOff(connection, verdict.rawValue) }
        }
        if !connections.isEmpty { scheduleCheck() }
    }

    private func finishIfStopped() { if isStopping, connections.isEmpty { exchanges.finish() } }
}
