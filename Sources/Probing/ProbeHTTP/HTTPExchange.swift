public import ProbeRuntime

/// Moves one request and its response between a codec and a connection, which keeps the exchange alive.
final class HTTPExchange {
    private let run: ProbeRun
    private let connection: ProbeConnection
    private let reservation = MemoryBudget.Reservation(of: .shared)
    private var active: (codec: any HTTPCodec, handle: (ResponsePart) -> Bool)?

    /// Sends the codec's request, and starts reading the response.
    ///
    /// - Parameter handle: gets each part of the response, and returns whether to go on reading.
    static func start(
        _ codec: any HTTPCodec, on connection: ProbeConnection, of run: ProbeRun, handle: @escaping (ResponsePart) -> Bool
    ) {
        let exchange = HTTPExchange(run: run, connection: connection)
        exchange.active = (codec, handle)
        connection.receive(exchange.receive, end: exchange.receiveEnd)
        exchange.flush()
    }

    private init(run: ProbeRun, connection: ProbeConnection) {
        self.run = run
        self.connection = connection
    }

    private func receive(_ bytes: [UInt8]) {
        guard let codec = active?.codec else { return }
        let parts = codec.receive(bytes[...])
        guard codec.headerBytes <= ResponseHead.maximumBytes else { return deliver([.failure(.headersTooLarge)]) }
        guard reservation.grow(to: codec.headerBytes) else { return run.giveUp("other responses leave no memory for such large headers") }
        deliver(parts)
        flush()
    }

    private func receiveEnd() { deliver((active?.codec.receiveEnd() ?? []) + [.failure(.incomplete)]) }

    private func deliver(_ parts: [ResponsePart]) {
        for part in parts {
            guard let handle = active?.handle, !run.isFinished, handle(part) else { return active = nil }
        }
    }

    private func flush() {
        do {
            if !run.isFinished, let output = try active?.codec.takeOutput(), !output.isEmpty { connection.send(output) }
        } catch {
            run.giveUp("the request cannot be encoded")
        }
    }
}

extension ProbeRun {
    public func fail(_ failure: HTTPFailure) { fail(failure.problem, failure.detail) }
}
