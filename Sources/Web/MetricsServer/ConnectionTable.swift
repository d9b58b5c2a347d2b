import Logging
import NIOCore
import NIOHTTP1
import WebSecurity

/// The open connections of one server, all on one event loop. Decides which of them gives way when there are too many.
///
/// A server that turned away new connections could be closed to everybody by a few hundred clients that stay silent. So a new
/// connection always gets in, and the longest idle one of the host that has most connections ends for it.
final class ConnectionTable {
    private let eventLoop: any EventLoop
    private let responder: WebResponder
    private let limits: WebLimits
    private let security: WebSecurity?
    private let logger: Logger
    private let exchanges: AsyncStream<Exchange>.Continuation
    private var connections: [ObjectIdentifier: WebConnection] = [:]
    private var listeners: [(name: String, channel: any Channel)] = []
    private var isChecking = false
    private var isStopping = false
    private var crowdNamedAt: ConnectionState.Instant?
    /// The listener that ended by itself.
    private(set) var endedListener: String?

    /// How often the log names a crowd of connections, in nanoseconds.
    private static let crowdPeriod: ConnectionState.Instant = 60_000_000_000

    /// - Parameter exchanges: takes the requests, at most one of each connection; finished once the server has stopped.
    init(
        eventLoop: any EventLoop, responder: WebResponder, limits: WebLimits, security: WebSecurity?, logger: Logger,
        exchanges: AsyncStream<Exchange>.Continuation
    ) {
        self.security = security
        self.eventLoop = eventLoop
        self.responder = responder
        self.limits = limits
        self.logger = logger
        self.exchanges = exchanges
    }

    static var now: ConnectionState.Instant { Int64(clamping: NIODeadline.now().uptimeNanoseconds) }

    /// Builds the pipeline of an accepted connection.
    func prepare(_ channel: any Channel) throws {
        var decoder = NIOHTTPDecoderLimitConfiguration()
        decoder.maxHeaderFieldSize = limits.requestHeaderBytes
        decoder.maxHeaderListSize = limits.requestHeaderBytes
        decoder.maxHeaderFieldCount = 100
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandler(FrontDoor(expectsTLS: security?.usesTLS ?? false))
        try security?.addHandlers(to: pipeline)
        try pipeline.addHandler(HTTPResponseEncoder())
        // The size of what was read and not decoded bounds the request's line, which the decoder does not.
        try pipeline.addHandler(
            ByteToMessageHandler(HTTPRequestDecoder(limitConfiguration: decoder), maximumBufferSize: 2 * limits.requestHeaderBytes))
        try pipeline.addHandler(HTTPServerPipelineHandler())
        try pipeline.addHandler(WebConnection(channel: channel, table: self, limits: limits))
    }

    // MARK: Connections

    func add(_ connection: WebConnection) {
        connections[ObjectIdentifier(connection)] = connection
        guard !isStopping else { return connection.stop() }
        if connections.count > maximumConnections {
            nameCrowd()
            if !makeRoom(besides: connection) { cutOff(connection, "too many connections") }
        }
        if !isChecking { scheduleCheck() }
    }

    func remove(_ connection: WebConnection) {
        connections[ObjectIdentifier(connection)] = nil
        finishIfStopped()
    }

    /// A request is complete: it goes to a task of its own.
    func handOver(_ exchange: Exchange) { exchanges.yield(exchange) }

    /// The answer to what is no request.
    func refusal(_ status: Int) -> OutgoingResponse { responder.refusal(status: status) }

    /// Requests that are being answered never give way, so there must be more places than those.
    private var maximumConnections: Int {
        max(limits.connections, limits.requests + (security == nil ? 0 : WebSecurity.maximumWaiting) + 32) + limits.slowRequests
    }

    /// Ends the longest idle connection of the host that has most of them.
    /// - Returns: `false` when every other connection waits for its answer.
    @discardableResult
    func makeRoom(besides newcomer: WebConnection? = nil) -> Bool {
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

    /// Answers that are not read take memory. Beyond the limit, those that have not moved for longest end.
    func makeRoom(forAnswerOf newest: WebConnection) {
        var held = connections.values.reduce(0) { $0 + $1.unsentBytes }
        while held > limits.unreadBytes {
            let others = connections.values.filter { $0 !== newest && $0.unsentBytes > 0 }
            guard let slowest = others.min(by: { ($0.state.idleSince ?? .max) < ($1.state.idleSince ?? .max) }) else { return }
            held -= slowest.unsentBytes
            cutOff(slowest, "too many responses are not read")
        }
    }

    private func cutOff(_ connection: WebConnection, _ reason: String) {
        // At once, because closing may take a moment and the place is free from now on.
        connections[ObjectIdentifier(connection)] = nil
        connection.cutOff(reason, logger)
    }

    private func nameCrowd() {
        guard crowdNamedAt.map({ ConnectionTable.now - $0 >= ConnectionTable.crowdPeriod }) ?? true else { return }
        crowdNamedAt = ConnectionTable.now
        let perHost = connections.values.reduce(into: [:]) { counts, connection in counts[connection.host, default: 0] += 1 }
        guard let most = perHost.max(by: { $0.value < $1.value }) else { return }
        let host = most.key.isEmpty ? "this machine" : most.key
        logger.warning(
            "more than \(maximumConnections) web connections: the longest idle ones close for new ones; \(most.value) are from \(host)")
    }

    private func scheduleCheck() {
        isChecking = true
        let period = TimeAmount.nanoseconds(ConnectionState.Limits(limits).checkPeriod)
        eventLoop.assumeIsolated().scheduleTask(in: period) { self.check() }
    }

    private func check() {
        isChecking = false
        let now = ConnectionTable.now
        for connection in Array(connections.values) {
            if let verdict = connection.overdue(now: now) { cutOff(connection, verdict.rawValue) }
        }
        finishIfStopped()
        if !connections.isEmpty { scheduleCheck() }
    }

    // MARK: Listeners

    /// Watches over a listener until `stop`.
    func add(listener: any Channel, named name: String) {
        listeners.append((name, listener))
        listener.closeFuture.assumeIsolated().whenComplete { _ in
            guard !self.isStopping else { return }
            self.endedListener = name
            self.exchanges.finish()
        }
    }

    /// Closes the listeners and what is idle. Connections with a request end with its answer.
    func stop() {
        guard !isStopping else { return }
        isStopping = true
        for listener in listeners { listener.channel.close(promise: nil) }
        for connection in Array(connections.values) { connection.stop() }
        finishIfStopped()
    }

    /// Ends all connections, whatever is on its way.
    func closeAll() {
        for connection in Array(connections.values) { cutOff(connection, "the server stops") }
        finishIfStopped()
    }

    private func finishIfStopped() { if isStopping, connections.isEmpty { exchanges.finish() } }
}
