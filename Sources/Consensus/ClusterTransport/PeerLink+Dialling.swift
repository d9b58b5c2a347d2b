import Addresses
import EventLoops
import Logging
import NodeReplica
import RaftCore
import Streams
import WireFormat

/// Dialling a peer: the backoff, the name lookup, the connection and the first hello.
extension PeerLink {
    func dial() {
        guard !core.isStopped else { return }
        attempt += 1
        state = .dialling(nil)
        guard let place = HostAndPort(endpoint.address) else {
            return brokeOff("\(TransportConfigurationError.malformedAddress(endpoint.address))")
        }
        if let address = place.socketAddress { return connect(to: [address], of: place) }
        let attempt = attempt
        core.names.find(place.host, within: core.configuration.timing.connect) { [self] response in
            guard attempt == self.attempt, case .dialling = state else { return }
            found(response, of: place)
        }
    }

    private func found(_ response: NameBook.Response, of place: HostAndPort) {
        guard response.addresses.isEmpty else { return connect(to: response.addresses, of: place) }
        // The name does not resolve, so dial the IP address from which the peer has connected to this node. Do not do that if another link
        // already reaches the peer. Otherwise the broken name would seem to work, and the cluster would keep it as the peer's address.
        guard id.flatMap(core.link(to:))?.openHello == nil, let source = core.sourceAddress(of: id) else {
            return brokeOff("\(response.failure ?? .notFound)")
        }
        connect(to: [source], of: place, isGuess: true)
    }

    /// - Parameter isGuess: whether the address may belong to another machine. A refused connection then does not prove that the peer is
    ///   down.
    private func connect(to addresses: [SocketAddress], of place: HostAndPort, isGuess: Bool = false) {
        hasOnlyIPv6 = addresses.allSatisfy(\.isIPv6)
        let targets = addresses.map { address in
            var target = address
            target.port = place.port
            return target
        }
        let dialler = Dialler(to: targets, timeout: core.configuration.timing.connect, on: core.loop) { [self] socket in
            socket.setUnacknowledgedLimit(core.configuration.timing.unacknowledged)
        } completion: { [self] result in
            switch result {
            case .success(let socket): greet(on: socket)
            case .failure(let failure):
                let problem = connectionProblem(failure.cause)
                wait(problem: problem, event: .dialFailed(knownEndpoint, problem: problem, isRefused: failure.isRefused && !isGuess))
            }
        }
        state = .dialling(dialler)
    }

    private func greet(on socket: Socket) {
        let connection = core.makeConnection(socket, direction: .outbound, address: endpoint.address)
        connection.onEvent = { [self] in happened($0, on: connection) }
        state = .greeting(connection)
        connection.expectHello(within: core.configuration.timing.hello) { [self] in
            connection.finish()
            let limit = core.configuration.timing.hello.wholeMilliseconds
            brokeOff("something listens there and says no hello within \(limit) ms")
        }
        connection.writeNow(.hello(core.hello))
    }

    /// Handles a dial that has failed because the address is malformed or does not resolve, or during the exchange of hellos.
    func brokeOff(_ problem: String) {
        wait(problem: problem, event: .dialFailed(knownEndpoint, problem: problem, isRefused: false))
    }

    /// Drops the queued frames and schedules the next dial. The event is emitted last, because its handler may act on this link at once.
    func wait(problem: String, event: NetworkEvent?) {
        counters.droppedFrames += UInt64(queue.removeAll())
        self.problem = problem
        let delay = backoff.next(jitter: Double.random(in: 0...1))
        if !failureLogged {
            failureLogged = true
            core.logPeer(.info, "no connection to a peer", metadata(["problem": "\(problem.withoutAdvice)"]))
        }
        state = .waiting(
            core.loop.schedule(after: delay) { [self] in
                if case .waiting = state { dial() }
            })
        if let event { core.emit(event) }
    }

    /// Tests the link at once. If the link is idle or waiting for its next dial, this dials. If the link is open, this sends a ping.
    func probe() {
        switch state {
        case .idle: dial()
        case .waiting(let timer):
            core.loop.cancel(timer)
            dial()
        case .dialling, .greeting: return
        case .open: ping()
        }
    }
}
