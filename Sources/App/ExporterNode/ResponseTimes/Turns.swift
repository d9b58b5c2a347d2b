/// Runs asynchronous calls one at a time, in the order in which they come.
actor Turns {
    private var last: Task<Void, Never>?
    private var waiting: Int = 0

    private static let maximumWaiting: Int = 32

    /// Waits for the call's turn, and for its end.
    func take<Value: Sendable>(_ call: @escaping @Sendable () async -> Value?) async -> Value? { await enqueue(call).value }

    /// Returns nil after `timeout`, and at once if too many calls wait. A call that has not begun by then is dropped. One that has begun
    /// keeps its turn until it ends.
    func take<Value: Sendable>(within timeout: Duration, _ call: @escaping @Sendable () async -> Value?) async -> Value? {
        guard waiting < Self.maximumWaiting else { return nil }
        let deadline: ContinuousClock.Instant = .now + timeout
        let (results, result) = AsyncStream.makeStream(of: Value?.self)
        enqueue { () -> Void? in
            if ContinuousClock.now < deadline { result.yield(await call()) }
            return nil
        }
        let timer: Task<Void, any Error> = Task {
            try await Task.sleep(until: deadline)
            result.finish()
        }
        defer { timer.cancel() }
        for await value in results { return value }
        return nil
    }

    @discardableResult
    private func enqueue<Value: Sendable>(_ call: @escaping @Sendable () async -> Value?) -> Task<Value?, Never> {
        waiting += 1
        let turn: Task<Value?, Never> = Task { [last] in
            await last?.value
            defer { waiting -= 1 }
            return await call()
        }
        last = Task { _ = await turn.value }
        return turn
    }
}
