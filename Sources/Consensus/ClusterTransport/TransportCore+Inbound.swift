import NodeReplica
import RaftCore
import Streams
import WireFormat

/// Handles the connections that other nodes have dialled. After the exchange of hellos, this node only reads from them.
extension TransportCore {
    /// Sets up a newly accepted socket, and starts the timeout for its hello.
    func admit(_ socket: Socket) {
        makeRoomForStranger()
        let connection = makeConnection(socket, direction: .inbound, address: socket.remoteAddress?.description ?? "unknown")
        connection.onEvent = { [self] in happened($0, on: connection) }
        inbound[connection.id] = connection
        connection.expectHello(within: configuration.timing.hello) { [self] in
            let milliseconds = configuration.timing.hello.wholeMilliseconds
            cutOff(connection, Refusal(cause: .helloTimeout, text: "no hello within \(milliseconds) ms"))
        }
    }

    /// Makes room if too many inbound connections have no accepted hello yet. It finds the host with the most such connections, and closes
    /// that host's oldest one. A host that floods this node thus displaces only its own connections.
    private func makeRoomForStranger() {
        let strangers = inbound.values.filter { $0.hello == nil }
        guard strangers.count >= configuration.limits.strangerConnections else { return }
        let crowds = Dictionary(grouping: strangers, by: \.remoteHost).mapValues(\.count)
        let last = strangers.max { one, other in
            (crowds[one.remoteHost, default: 0], other.id) < (crowds[other.remoteHost, default: 0], one.id)
        }
        guard let last else { return }
        let text = "\(strangers.count) connections without a hello are the most this node takes"
        cutOff(last, Refusal(cause: .tooManyConnections, text: text))
    }

    private func happened(_ event: ConnectionEvent, on connection: Connection) {
        switch event {
        case .frame(let frame, let byteCount):
            connection.lastReceived = .now
            if let hello = connection.hello {
                received(frame, byteCount: byteCount, from: hello, on: connection)
            } else if case .hello(let hello) = frame {
                greeted(by: hello, on: connection)
            } else {
                cutOff(connection, .noHello)
            }
        case .unknownFrame:
            connection.lastReceived = .now
            if connection.hello == nil { cutOff(connection, .noHello) }
        case .longRequest(let bytes):
            connection.lastReceived = .now
            let decode: @Sendable () -> ConnectionEvent = { ConnectionEvent(decoding: bytes) }
            lists.run(decode) { [self] decoded in if !connection.isFinished { happened(decoded, on: connection) } }
        case .progress(let part):
            guard connection.hello != nil, .now - connection.lastReceived >= configuration.timing.ping / 2 else { return }
            connection.lastReceived = .now
            emit(.progress(connection.id, part))
        case .violation(let refusal): cutOff(connection, refusal)
        case .writable: return
        case .ended: end(connection)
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
        // The peer is evidently up, so dial it now instead of waiting out the backoff.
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
            emit(.pinged(connection.id, waitsToHeal: ping.waitsToHeal))
        case .pong(let pong): emit(.contact(connection.id, roundTrip: link?.responded(pong)))
        case .raft, .joinRequest, .joinReply, .operatorRequest, .operatorReply, .measurementRequest, .measurementReply, .timeline, .moves:
            emit(.frame(frame, on: connection.id))
        case .padding: return
        case .rejection: end(connection)
        case .hello: cutOff(connection, Refusal(cause: .garbage, text: "a second hello"))
        }
    }

    func cutOff(_ connection: Connection, _ refusal: Refusal) {
        rejected(connection, refusal)
        end(connection)
    }

    func end(_ connection: Connection) {
        connection.finish()
        guard inbound.removeValue(forKey: connection.id) != nil, connection.isAnnounced else { return }
        emit(.closed(connection.id))
    }

    /// Closes inbound connections that have been silent for too long. This node sends nothing on them, so TCP would never notice that the
    /// peer has vanished.
    func endSilentInbound(at now: SuspendingClock.Instant = .now) {
        for connection in Array(inbound.values) where connection.hello != nil {
            guard now - connection.lastReceived > configuration.timing.inboundSilence else { continue }
            end(connection)
        }
    }
}
