import Addresses
import EventLoops
import Glibc
import Logging
import NodeReplica
import RaftCore
import Streams
import SystemIO
import WireFormat

/// All state of a transport; confined to its event loop.
final class TransportCore {
    let loop: IOLoop
    let configuration: TransportConfiguration
    /// The TLS contexts for new connections, or nil without TLS.
    private var tls: TLSContexts?
    let logger: Logger
    let names: NameBook
    let lists: ListCoder
    /// The hello that this node sends on new connections.
    var hello: Hello
    private var listener: Listener?
    private(set) var links: [PeerLink] = []
    var inbound: [ConnectionID: Connection] = [:]
    private var lastConnection: UInt64 = 0
    private(set) var isStopped = false
    private let onEvent: @Sendable (NetworkEvent) -> Void
    private var rejections: [RejectionCause: UInt64] = [:]
    private var rejectionLog = RejectionLog(maximum: 256)
    private var peerLines = LineBudget()
    private var unroutableFrames: UInt64 = 0
    private var pingTimer: IOLoop.Timer?
    /// The events that wait for delivery. The queue stays short, because it is emptied before the event loop turns to the next socket.
    private var undelivered: [NetworkEvent] = []
    private var isDelivering = false
    private var callDepth = 0

    private static let backlog: Int = 128

    init(
        configuration: TransportConfiguration, hello: Hello, tls: TLSContexts?, executor: LoopExecutor, logger: Logger,
        onEvent: @escaping @Sendable (NetworkEvent) -> Void
    ) {
        self.configuration = configuration
        self.hello = hello
        self.tls = tls
        loop = executor.loop
        self.logger = logger
        self.onEvent = onEvent
        names = NameBook(executor: executor, lookUp: configuration.lookUp)
        lists = ListCoder(executor: executor)
        for cause in RejectionCause.allCases { rejections[cause] = 0 }
    }

    // MARK: Calls from the owner

    /// Listens, then dials the peers and pings them.
    ///
    /// - Returns: the bound address.
    func start(at address: SocketAddress) throws(SystemError) -> SocketAddress {
        guard !isStopped else { throw SystemError(ECANCELED) }
        let listener = try Listener(at: address, backlog: TransportCore.backlog, on: loop, onAccept: admit)
        self.listener = listener
        let bound = HostAndPort(host: configuration.listen.host, port: listener.address.port)
        if hello.listenAddress.isEmpty { hello.listenAddress = configuration.advertiseAddress ?? bound.description }
        for link in links { link.probe() }
        schedulePings()
        return listener.address
    }

    func greet(with new: Hello) {
        let address = hello.listenAddress
        hello = new
        if hello.listenAddress.isEmpty { hello.listenAddress = address }
    }

    /// Uses reloaded certificates. If a CA is no longer trusted, this closes all connections, so that each peer has to pass a new
    /// handshake. That includes the connections without a hello, which could otherwise finish their handshake under the former CAs.
    /// Both sides dial again at once, and only a refused dial makes a follower campaign early.
    func use(_ renewed: TLSContexts) {
        let hasLostCA: Bool = tls.map { !renewed.trustsAllCAs(of: $0) } ?? false
        tls = renewed
        guard hasLostCA else { return }
        logger.log(level: .info, "a CA is no longer trusted, so all peers must connect again")
        for connection in Array(inbound.values) { end(connection) }
        for link in links {
            if let connection = link.connection { link.end(connection, problem: "closed, to verify its certificate again") }
        }
    }

    func accept(_ id: ConnectionID, isTrusted: Bool) {
        let limit = isTrusted ? configuration.limits.frameBytes : configuration.limits.guestFrameBytes
        if let connection = inbound[id] {
            acceptInbound(connection, frameLimit: limit)
        } else {
            link(with: id)?.accepted(frameLimit: limit)
        }
    }

    func trust(_ id: ConnectionID) { connection(id)?.raiseLimit(to: configuration.limits.frameBytes) }

    func refuse(_ id: ConnectionID, _ refusal: Refusal) {
        guard let connection = connection(id), !connection.isFinished else { return }
        connection.isForgotten = true
        connection.writeNow(.rejection(refusal.rejection))
        if let link = link(with: id) { link.refuse(refusal) } else { cutOff(connection, refusal) }
    }

    func close(_ id: ConnectionID, saying rejection: Rejection?) {
        guard let connection = connection(id), !connection.isFinished else { return }
        connection.isForgotten = true
        if let rejection { connection.writeNow(.rejection(rejection)) }
        if let link = link(with: id) { link.end(connection, problem: "replaced by a newer connection") } else { end(connection) }
    }

    private func connection(_ id: ConnectionID) -> Connection? { inbound[id] ?? link(with: id)?.connection }

    private func link(with id: ConnectionID) -> PeerLink? { links.first { $0.connection?.id == id } }

    /// Updates the links to match `endpoints`, in that order. A link whose address is still listed is kept, the others are stopped, and new
    /// addresses are dialled.
    func setPeers(_ endpoints: [PeerEndpoint]) {
        guard !isStopped else { return }
        var kept: [PeerLink] = []
        var added: [PeerLink] = []
        for endpoint in endpoints.prefix(configuration.limits.peers) where endpoint.name != hello.memberName {
            guard !kept.contains(where: { $0.endpoint.address == endpoint.address }) else { continue }
            if let link = links.first(where: { $0.endpoint.address == endpoint.address }) {
                link.endpoint = endpoint
                kept.append(link)
            } else {
                let link = PeerLink(core: self, endpoint: endpoint)
                kept.append(link)
                added.append(link)
            }
        }
        let removed = links.filter { old in !kept.contains { $0 === old } }
        links = kept
        for link in removed { link.stop(announcing: true) }
        if listener != nil { for link in added { link.probe() } }
    }

    func send(_ frame: Frame, to id: NodeID) {
        guard let link = link(to: id) else {
            unroutableFrames += 1
            return
        }
        link.send(frame)
    }

    func probe(_ id: NodeID) {
        guard listener != nil else { return }
        link(to: id)?.probe()
    }

    /// The link to a node. A member that has moved may have two links for a while, and the open one is preferred.
    func link(to id: NodeID) -> PeerLink? { links.first { $0.id == id && $0.openHello != nil } ?? links.first { $0.id == id } }

    /// The source address of a node's inbound connection, or nil if it has none.
    func sourceAddress(of id: NodeID?) -> SocketAddress? {
        inbound.values.first { $0.hello != nil && $0.hello?.incarnation == id }?.socket.remoteAddress
    }

    func statistics() -> TransportStatistics {
        let heard = inbound.values.compactMap { $0.hello?.incarnation }
        var result = TransportStatistics()
        result.peers = links.map { link in link.statistics(inboundOpen: heard.contains { $0 == link.id }) }
        let recent: SuspendingClock.Instant = .now - .seconds(1)
        for (position, link) in links.enumerated() where link.id != nil {
            result.peers[position].isHeard = inbound.values.contains { $0.hello?.incarnation == link.id && $0.lastReceived > recent }
        }
        result.rejectedConnections = rejections
        if !configuration.listen.isLoopback, let ip = listener?.address.ip, HostAndPort(host: ip, port: 0).isLoopback {
            result.loopbackByName = ip
        }
        result.listensOnlyOnIPv4 = listener?.address.isIPv6 == false
        result.unroutableFrames = unroutableFrames
        result.inboundConnections = inbound.count
        return result
    }

    /// Closes the listener and all connections. No further events are delivered.
    func stop() {
        isStopped = true
        loop.cancel(pingTimer)
        names.close()
        // Close the listener first, so that a peer which sees its connections close is refused when it dials again.
        listener?.close()
        listener = nil
        for link in links { link.stop(announcing: false) }
        links = []
        for connection in inbound.values { connection.finish() }
        inbound = [:]
    }

    // MARK: Shared by both directions

    /// Wraps a socket in a `Connection`. Connection IDs ascend, so a higher ID means a newer connection.
    func makeConnection(_ socket: Socket, direction: LinkDirection, address: String) -> Connection {
        lastConnection += 1
        return Connection(
            id: ConnectionID(lastConnection), socket: socket, direction: direction, address: address,
            helloLimit: configuration.limits.helloBytes, tls: tls, loop: loop)
    }

    /// Delivers an event to the transport's owner, in order. If the owner is in the middle of a call into the transport, the delivery is
    /// deferred until after that call, so the owner need not be re-entrant.
    func emit(_ event: NetworkEvent) {
        guard !isStopped else { return }
        undelivered.append(event)
        if callDepth == 0 {
            deliver()
        } else if !isDelivering {
            loop.later(deliver)
        }
    }

    private func deliver() {
        guard !isDelivering else { return }
        isDelivering = true
        while !isStopped, !undelivered.isEmpty { onEvent(undelivered.removeFirst()) }
        isDelivering = false
    }

    /// Runs a call from the owner, during which `emit` defers its events.
    func call<Value>(_ body: (TransportCore) -> Value) -> Value {
        callDepth += 1
        defer { callDepth -= 1 }
        return body(self)
    }

    /// Combines a peer's hello with what this node knows about the connection: the dialled endpoint, the remote host, and any problem with
    /// the peer's certificate.
    func greeting(_ hello: Hello, on connection: Connection, dialled: PeerEndpoint?) -> Greeting {
        let problem = tls.flatMap { _ in
            CertificateIdentity.problem(of: connection.peerCertificate, cluster: self.hello.clusterName, name: hello.memberName)
        }
        return Greeting(hello: hello, dialled: dialled, host: connection.remoteHost, certificateProblem: problem)
    }

    /// Counts a connection that this node has rejected, and logs the first rejection of its kind.
    func rejected(_ connection: Connection, _ refusal: Refusal) {
        rejections[refusal.cause, default: 0] += 1
        let address = connection.address
        let isInbound = connection.direction == .inbound
        let key = RejectionLog.Key(
            address: isInbound ? connection.remoteHost : address, member: refusal.member, kind: refusal.cause.rawValue)
        let isNew: Bool = rejectionLog.isNew(key, at: .now)
        let text: String = isNew && rejectionLog.isUnexplained(refusal.text) ? refusal.text : refusal.text.withoutAdvice
        logger.log(
            level: isNew ? .warning : .debug, "connection cut off",
            metadata: [
                "address": "\(address)", "direction": "\(connection.direction)", "reason": "\(refusal.cause.rawValue)", "text": "\(text)",
            ])
    }

    func logOnce(_ key: RejectionLog.Key, _ message: String, _ metadata: Logger.Metadata) {
        logger.log(level: rejectionLog.isNew(key, at: .now) ? .warning : .debug, message, metadata: metadata)
    }

    /// Logs that a connection to a peer has opened or failed. Lines beyond the `LineBudget` get the debug level, because non-members can
    /// connect and disconnect as often as they like.
    func logPeer(_ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata) {
        logger.log(level: peerLines.allows(at: .now) ? level : .debug, message, metadata: metadata)
    }

    private func schedulePings() {
        pingTimer = loop.schedule(after: configuration.timing.ping) { [self] in
            for link in links { link.ping() }
            endSilentInbound()
            if !isStopped { schedulePings() }
        }
    }
}
