import Addresses
import EventLoops
import Logging
import NodeReplica
import RaftCore
import Streams
import WireFormat

/// Handles the events on the link's outbound connection, and closes the connection when either side ends it.
extension PeerLink {
    func happened(_ event: ConnectionEvent, on connection: Connection) {
        switch event {
        case .frame(let frame, _): received(frame, on: connection)
        case .unknownFrame:
            if connection.hello == nil { cutOff(connection, .noHello) }
        case .violation(let refusal): cutOff(connection, refusal)
        case .progress, .longRequest: return
        case .writable: drain()
        case .ended(let problem): end(connection, problem: problem)
        }
    }

    private func received(_ frame: Frame, on connection: Connection) {
        switch (state, frame) {
        case (.greeting, .hello(let hello)): received(hello, on: connection)
        case (.greeting, .rejection(let rejection)), (.open, .rejection(let rejection)):
            backoff.peerRefused()
            // The transport's owner logs the advice.
            core.logOnce(
                RejectionLog.Key(address: endpoint.address, member: endpoint.name, kind: "\(rejection.reason)"),
                "refused by a peer", metadata(["reason": "\(rejection.reason)", "text": "\(rejection.text.withoutAdvice)"]))
            core.emit(.refusedByPeer(knownEndpoint, rejection))
            guard !connection.isFinished else { return }
            end(connection, problem: rejection.words)
            isNameTaken = rejection.reason == .nameTaken
        case (.greeting, _):
            cutOff(connection, .noHello)
        case (.open, _):
            cutOff(connection, Refusal(cause: .garbage, text: "an unexpected frame"))
        case (.idle, _), (.dialling, _), (.waiting, _):
            return
        }
    }

    private func received(_ hello: Hello, on connection: Connection) {
        guard connection.greeted == nil else { return cutOff(connection, Refusal(cause: .garbage, text: "a second hello")) }
        connection.greeted = hello
        core.emit(.greeted(connection.id, core.greeting(hello, on: connection, dialled: endpoint)))
    }

    /// Opens the link, because the transport's owner has accepted the peer's hello.
    func accepted(frameLimit: Int) {
        guard case .greeting(let connection) = state, !connection.isFinished, let hello = connection.greeted else { return }
        connection.opened(frameLimit: frameLimit)
        learned = hello.incarnation
        if !hello.telemetryPath.isEmpty { telemetryPath = hello.telemetryPath }
        failureLogged = false
        problem = nil
        state = .open(connection, hello)
        core.logPeer(.info, "connected to a peer", metadata(["boot": "\(hello.boot)", "version": "\(hello.programVersion)"]))
        ping()
        drain()
        if let place = HostAndPort(endpoint.address), place.socketAddress == nil, let address = connection.socket.remoteAddress {
            core.names.reached(place.host, at: address)
        }
    }

    /// Closes the current connection, which the transport's owner has refused. The peer has already been sent the reason.
    func refuse(_ refusal: Refusal) {
        guard let connection else { return }
        if case .greeting = state { backoff.peerRefused() }
        cutOff(connection, refusal)
    }

    private func cutOff(_ connection: Connection, _ refusal: Refusal) {
        core.rejected(connection, refusal)
        end(connection, problem: refusal.words)
    }

    func end(_ connection: Connection, problem: String) {
        connection.finish()
        switch state {
        case .greeting(let current) where current === connection:
            brokeOff(problem)
        case .open(let current, _) where current === connection:
            backoff.connectionBroke(at: .now)
            roundTrip = nil
            core.logPeer(.warning, "connection to a peer lost", metadata(["problem": "\(problem.withoutAdvice)"]))
            failureLogged = true
            wait(problem: problem, event: connection.isAnnounced ? .closed(connection.id) : nil)
        case .idle, .dialling, .greeting, .open, .waiting:
            return
        }
    }

    /// Stops the link permanently.
    func stop(announcing: Bool) {
        // Send what is still queued, if possible, because the last frame may tell a node of its removal.
        drain()
        attempt += 1
        let last = state
        state = .idle
        counters.droppedFrames += UInt64(queue.removeAll())
        switch last {
        case .idle: return
        case .dialling(let dialler): dialler?.cancel()
        case .waiting(let timer): core.loop.cancel(timer)
        case .greeting(let connection), .open(let connection, _):
            connection.finish()
            if announcing, connection.isAnnounced { core.emit(.closed(connection.id)) }
        }
    }
}
