/// Starts services together, and stops them in reverse order, each after the one before has returned.
///
///     let group = ServiceGroup(services: [store, web], signals: [SIGTERM, SIGINT], stopLimit: .seconds(15))
///     try await group.run()
///
/// A service's failure stops the others in that order too. All are cancelled instead when an essential service fails, when a service
/// returns before its turn, or when the stop exceeds its limit.
public struct ServiceGroup: Sendable {
    private let services: [any Service]
    private let signals: [Int32]
    private let stopLimit: Duration?
    private let shutdown: ShutdownRequest = ShutdownRequest()

    /// A failure for which no service has an error of its own.
    public enum Failure: Error, Equatable, CustomStringConvertible {
        case returnedEarly
        case stopTimedOut

        public var description: String {
            switch self {
            case .returnedEarly: "a service has finished unexpectedly"
            case .stopTimedOut: "the graceful shutdown timed out"
            }
        }
    }

    private enum Event {
        case shutdownRequested
        case limitReached
        case returned(position: Int)
        case failed(position: Int, any Error)
    }

    /// Creates a group without starting its services.
    ///
    /// - Parameters:
    ///   - signals: the signals that begin the graceful shutdown. A second signal has no effect.
    ///   - stopLimit: the timeout for stopping all services together; nil for no timeout.
    public init(services: [any Service], signals: [Int32] = [], stopLimit: Duration? = nil) {
        self.services = services
        self.signals = signals
        self.stopLimit = stopLimit
    }

    /// Runs all services until every one has returned. Call it only once. Cancelling the calling task cancels all services.
    ///
    /// - Throws: the first error of a service, or a `Failure`.
    public func run() async throws {
        let trap: SignalTrap = await SignalTrap(signals)
        let requests: [ShutdownRequest] = services.map { _ in ShutdownRequest() }
        let firstError: (any Error)? = await withTaskGroup(of: Event?.self) { tasks in
            for position in services.indices { tasks.addTask { await runService(at: position, until: requests[position]) } }
            tasks.addTask {
                await trap.onEach { shutdown.make() }
                return nil
            }
            tasks.addTask {
                await shutdown.wait()
                return .shutdownRequested
            }
            tasks.addTask { await waitForLimit() }
            return await supervise(&tasks, requests)
        }
        if let firstError { throw firstError }
    }

    /// Begins the graceful shutdown as a signal would, and returns at once. It may be called before `run`.
    public func beginShutdown() { shutdown.make() }

    private func runService(at position: Int, until request: ShutdownRequest) async -> Event {
        do {
            try await ShutdownRequest.$current.withValue(request) { try await services[position].run() }
            return .returned(position: position)
        } catch {
            return .failed(position: position, error)
        }
    }

    private func waitForLimit() async -> Event? {
        guard let stopLimit else { return nil }
        await shutdown.wait()
        do { try await Task.sleep(for: stopLimit) } catch { return nil }
        return .limitReached
    }

    /// Waits until all services have returned, and stops or cancels them after a shutdown request or a failure. Returns the first error.
    private func supervise(_ tasks: inout TaskGroup<Event?>, _ requests: [ShutdownRequest]) async -> (any Error)? {
        var running: [Int] = Array(services.indices)
        var isStopping: Bool = false
        var isLate: Bool = false
        var firstError: (any Error)?
        while let last: Int = running.last {
            if isStopping, !tasks.isCancelled { requests[last].make(afterFailure: firstError != nil) }
            guard let event: Event = await tasks.next() ?? nil else { continue }
            switch event {
            case .shutdownRequested:
                isStopping = true
            case .limitReached:
                isLate = true
                tasks.cancelAll()
            case .returned(let position):
                running.removeAll { $0 == position }
                if tasks.isCancelled || (isStopping && position == last) { continue }
                firstError = firstError ?? Failure.returnedEarly
                tasks.cancelAll()
            case .failed(let position, let error):
                running.removeAll { $0 == position }
                firstError = firstError ?? (isLate && error is CancellationError ? Failure.stopTimedOut : error)
                if services[position].isEssential { tasks.cancelAll() } else { shutdown.make() }
            }
        }
        tasks.cancelAll()
        return firstError
    }
}
