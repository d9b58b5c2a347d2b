import NIOCore
import NodeReplica
import RaftCore
import WireFormat

/// The connections that others dialled: hellos are exchanged on them, then this node only reads.
extension TransportCore {
    /// A new connection; called by its initializer, before any of its bytes are read.
    func accept(_ channel: any Channel) throws {
        let address = channel.remoteAddress.map(numericAddress) ?? "unknown"
        guard !isStopped else { throw ChannelError.ioOnClosedChannel }
        makeRoomForStranger()
        let connection = Connection(
            id: nextConnection(), channel: channel, direction: .inbound, address: address, helloLimit: configuration.limits.helloBytes)
        try connection.install(tls: tls) { [self] in happened($0, on: connection) }
        inbound[connection.id] = connection
        connection.expectHello(within: configuration.timing.hello) { [self] in
            guard !connection.isFinished else { return }
            let milliseconds = configuration.timing.hello.nanoseconds / 1_000_000
            cutOff(connection, Refusal(cause: .helloTimeout, text: "no hello within \(milliseconds) ms"))
        }
    }

    /// Ends the oldest connection without a hello when there are too many, of the host that has most of them. So a host that floods this
    /// node displaces itself, and takes no place from nodes that have said hello.
    private func makeRoomForStranger() {
        let strangers = inbound.values.filter { $0.hello == nil }
        guard strangers.count >= configuration.limits.strangerConnections else { return }
        let crowds = Dictionary(grouping: strangers, by: \.remoteHost).mapValues(\.count)
        let last = strangers.max { one, other in
            (crowds[one.remoteHost, default: 0], other.acceptedAt) < (crowds[other.remoteHost, default: 0], one.acceptedAt)
        }
        guard let last else { return }
        let text = "\(strangers.count) connections without a hello are the most this node takes"
        cutOff(last, Refusal(cause: .tooManyConnections, text: text))
    }

    private func happened(_ event: ConnectionEvent, on connection: Connection) {
        guard !connection.isFinished else { return }
        switch event {
        case .frame(let frame, let byteCount):
            connection.lastReceived = .now()
            if let hello = connection.hello {
                received(frame, byteCount: byteCount, from: hello, on: connection)
            } else if case .hello(let hello) = frame {
                greeted(by: hello, on: connection)
            } else {
                cutOff(connection, .noHello)
            }
        case .unknownFrame:
            connection.lastReceived = .now()
            if connection.hello == nil { cutOff(connection, .noHello) }
        case .progress:
            guard connection.hello != nil, .now() - connection.lastReceived >= .nanoseconds(configuration.timing.ping.nanoseconds / 2)
            else {
                return
            }
            connection.lastReceived = .now()
            emit(.progress(connection.id))
        case .malformed(let refusal): cutOff(connection, refusal)
        case .failed(let error):
            if connection.hello == nil, let refusal = tlsRefusal(error) { return cutOff(connection, refusal) }
            connection.finish()
            ended(connection)
        case .writabilityChanged: return
        case .ended: ended(connection)
        }
    }

    private func greeted(by hello: Hello, on connection: Connection) {
        guard connection.greeted == nil else { return cutOff(connection, Refusal(cause: .garbage, text: "a second hello")) }
        connection.greeted = hello
        emit(.greeted(connection.id, greeting(hello, on: connection, dialled: nil)))
    }

    func acceptInbound(_ connection: Connection, frameLimit: Int) {
        guard !connection.isFinished, let hello = connection.greeted else { return }
        connection.opened(frameLimit: frameLimit)
        connection.writeNow(.hello(self.hello))
        // A node that dials can be dialled.
        if let link = links.first(where: { $0.id == hello.incarnation || $0.endpoint.name == hello.memberName }) {
            if case .waiting = link.state { link.probe() }
        }
    }

    private func received(_ frame: Frame, byteCount: Int, from hello: Hello, on connection: Connection) {
        let link = link(to: hello.incarnation)
        link?.counters.receivedFrames += 1
        link?.counters.receivedBytes += UInt64(byteCount)
        switch frame {
        case .ping(let ping):
            link?.send(.pong(Pong(to: ping)))
            emit(.contact(connection.id, roundTrip: nil))
        case .pong(let pong): emit(.contact(connection.id, roundTrip: link?.answered(pong)))
        case .raft, .joinRequest, .joinReply, .operatorRequest, .operatorReply, .measurementRequest, .measurementReply:
            emit(.frame(frame, on: connection.id))
        case .rejection:
            connection.finish()
            ended(connection)
        case .hello: cutOff(connection, Refusal(cause: .garbage, text: "a second hello"))
        }
    }

    func cutOff(_ connection: Connection, _ refusal: Refusal) {
        connection.finish()
        rejected(connection, refusal)
        ended(connection)
    }

    func ended(_ connection: Connection) {
        connection.ended()
        guard inbound.removeValue(forKey: connection.id) != nil, connection.isAnnounced else { return }
        emit(.closed(connection.id))
    }

    /// Ends the connections of peers that vanished without a word: nothing is sent on them, so TCP would never notice.
    func endSilentInbound(at now: NIODeadline = .now()) {
        for connection in Array(inbound.values) where connection.hello != nil {
            guard now - connection.lastReceived > configuration.timing.inboundSilence else { continue }
            connection.finish()
            ended(connection)
        }
    }
}

/// `address:port` of a remote socket, in digits.
func numericAddress(_ address: SocketAddress) -> String {
    guard let ip = address.ipAddress, let port = address.port else { return "\(address)" }
    return HostPort(host: ip, port: port).description
}
