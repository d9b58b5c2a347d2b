import Logging
import NIOCore
import NIOPosix
import NodeReplica
import RaftCore
import WireFormat

/// From the wait for the next dial to the hello on its connection.
extension PeerLink {
    func dial() {
        guard !core.isStopped else { return }
        attempt += 1
        state = .dialling
        guard let place = HostPort(endpoint.address) else {
            return brokeOff("\(TransportConfigurationError.malformedAddress(endpoint.address))")
        }
        if let address = place.socketAddress { return connect(to: [address], of: place) }
        let attempt = attempt
        core.names.find(place.host, within: core.configuration.timing.connect) { [self] answer in
            guard attempt == self.attempt, case .dialling = state else { return }
            found(answer, of: place)
        }
    }

    private func found(_ answer: NameBook.Answer, of place: HostPort) {
        guard answer.addresses.isEmpty else { return connect(to: answer.addresses, of: place) }
        // A peer that has connected to this node is most likely where its connection comes from.
        guard let source = core.sourceAddress(of: id) else {
            return brokeOff("\(answer.failure ?? .notFound)")
        }
        connect(to: [source], of: place, isGuess: true)
    }

    /// - Parameter isGuess: whether another machine than the peer's may be at the address. Its refusal proves nothing then.
    private func connect(to addresses: [SocketAddress], of place: HostPort, isGuess: Bool = false) {
        let targets = addresses.map { address in
            var target = address
            target.port = place.port
            return target
        }
        let attempt = attempt
        dial(targets, of: place).assumeIsolated().whenComplete { [self] result in
            guard attempt == self.attempt, case .dialling = state else {
                if case .success(let channel) = result { channel.close(promise: nil) }
                return
            }
            switch result {
            case .success(let channel): greet(on: channel)
            case .failure(let error): isGuess ? brokeOff(dialProblem(error)) : dialFailed(error)
            }
        }
    }

    private func dial(_ targets: [SocketAddress], of place: HostPort) -> EventLoopFuture<any Channel> {
        let timing = core.configuration.timing
        let bootstrap = ClientBootstrap(group: core.eventLoop)
            .connectTimeout(timing.connect)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.tcpOption(unacknowledgedTimeout), value: .init(timing.unacknowledged.nanoseconds / 1_000_000))
            .channelOption(.writeBufferWaterMark, value: .init(low: 64 << 10, high: 256 << 10))
        if targets.count == 1, let target = targets.first { return bootstrap.connect(to: target) }
        return bootstrap.resolver(KnownAddresses(addresses: targets, eventLoop: core.eventLoop)).connect(host: place.host, port: place.port)
    }

    private func greet(on channel: any Channel) {
        // A dial to an unused port of the ephemeral range of this very machine may be answered by itself, and would hold the port.
        guard channel.localAddress != channel.remoteAddress else {
            channel.close(promise: nil)
            return dialFailed(IOError(errnoCode: connectionRefusedErrno, reason: "connected to its own socket"))
        }
        let connection = Connection(
            id: core.nextConnection(), channel: channel, direction: .outbound, address: endpoint.address,
            helloLimit: core.configuration.limits.helloBytes)
        do {
            try connection.install(tls: core.tls) { [self] in happened($0, on: connection) }
        } catch {
            channel.close(promise: nil)
            return dialFailed(error)
        }
        state = .greeting(connection)
        connection.expectHello(within: core.configuration.timing.hello) { [self] in
            guard !connection.isFinished else { return }
            connection.finish()
            let limit = core.configuration.timing.hello.nanoseconds / 1_000_000
            brokeOff("something listens there and says no hello within \(limit) ms")
        }
        connection.writeNow(.hello(core.hello))
    }

    private func dialFailed(_ error: any Error) {
        if isConnectionRefused(error) {
            wait(problem: "connection refused", event: .dialFailed(knownEndpoint, problem: "connection refused", isRefused: true))
        } else {
            brokeOff(dialProblem(error))
        }
    }

    /// A dial ended before the hellos were exchanged, and not by a refusal.
    func brokeOff(_ problem: String) {
        wait(problem: problem, event: .dialFailed(knownEndpoint, problem: problem, isRefused: false))
    }

    /// Sets the next dial, then tells the owner; the owner may already act on the link.
    func wait(problem: String, event: NetworkEvent?) {
        counters.droppedFrames += UInt64(queue.removeAll())
        self.problem = problem
        let delay = backoff.next(jitter: Double.random(in: 0...1))
        if !failureLogged {
            failureLogged = true
            core.logPeer(.info, "no connection to a peer", metadata(["problem": "\(problem)"]))
        }
        state = .waiting(
            core.eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in
                if case .waiting = state { dial() }
            })
        if let event { core.emit(event) }
    }

    /// Dials at once when the link waits for its next dial; pings at once when it is open.
    func probe() {
        switch state {
        case .idle: dial()
        case .waiting(let timer):
            timer.cancel()
            dial()
        case .dialling, .greeting: return
        case .open: ping()
        }
    }
}
