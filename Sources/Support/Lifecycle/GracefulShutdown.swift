import Synchronization

/// Waits until the `ServiceGroup` asks the current service to stop. Outside a group, that never happens.
///
/// - Throws: when the task is cancelled.
public func gracefulShutdown() async throws(CancellationError) {
    await (ShutdownRequest.current ?? ShutdownRequest()).wait()
    if Task.isCancelled { throw CancellationError() }
}

/// Whether the current service has to stop because another one has failed, and not because of a signal.
public var isStoppingAfterFailure: Bool { ShutdownRequest.current?.followsFailure ?? false }

/// Runs `work`, and cancels it when the current service is asked to stop. The caller's own task is not cancelled.
public func cancelWhenGracefulShutdown(_ work: @escaping @Sendable () async -> Void) async {
    guard let request: ShutdownRequest = ShutdownRequest.current else { return await work() }
    await withTaskGroup(of: Void.self) { tasks in
        tasks.addTask { await work() }
        tasks.addTask { await request.wait() }
        await tasks.next()
        tasks.cancelAll()
    }
}

/// Tells all tasks of one service to stop, including tasks that begin to wait only after the request.
final class ShutdownRequest: Sendable {
    @TaskLocal static var current: ShutdownRequest?

    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var isMade: Bool = false
        var followsFailure: Bool = false
        var lastTicket: Int = 0
        var waiters: [Int: AsyncStream<Void>.Continuation] = [:]
    }

    var followsFailure: Bool { state.withLock { $0.followsFailure } }

    func make(afterFailure: Bool = false) {
        let waiters: [AsyncStream<Void>.Continuation] = state.withLock { state in
            if !state.isMade { state.followsFailure = afterFailure }
            state.isMade = true
            return Array(state.waiters.values)
        }
        for waiter in waiters { waiter.finish() }
    }

    /// Returns when the request is made, or the task is cancelled.
    func wait() async {
        let (waiting, waiter) = AsyncStream<Void>.makeStream()
        let ticket: Int? = state.withLock { state in
            if state.isMade { return nil }
            state.lastTicket += 1
            state.waiters[state.lastTicket] = waiter
            return state.lastTicket
        }
        guard let ticket else { return }
        for await _ in waiting {}
        state.withLock { $0.waiters[ticket] = nil }
    }
}
