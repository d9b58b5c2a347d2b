import Dispatch

/// A value that all requests share for two seconds. One request renders it, and the others wait for the result.
actor SharedCopy<Value: Sendable> {
    private let queue: DispatchQueue
    private var latest: (value: Value, expiry: ContinuousClock.Instant)?
    private var rendering: Task<Value, any Error>?

    /// - Parameter queue: where to render, so that no scrape waits for it.
    init(queue: DispatchQueue) { self.queue = queue }

    /// Returns the cached value, or a new one if that has expired.
    func current(_ render: @escaping @Sendable () throws -> Value) async throws -> Value {
        if let latest, latest.expiry > .now { return latest.value }
        if let rendering { return try await rendering.value }
        let task: Task<Value, any Error> = Task {
            try await withCheckedThrowingContinuation { done in queue.async { done.resume(with: Result { try render() }) } }
        }
        rendering = task
        defer { rendering = nil }
        let value: Value = try await task.value
        latest = (value, .now + .seconds(2))
        return value
    }
}
