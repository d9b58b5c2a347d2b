import HealthProbes
import Lifecycle
import Logging

/// Reads files at an interval until shutdown, on a thread that may hang with its disk.
struct FilePoller {
    /// Such as `the target list`.
    let name: String
    let logger: Logger
    var interval: Duration = .seconds(1)
    /// How long the disk may take before the log says so.
    var timeout: Duration = .seconds(5)

    /// - Parameters:
    ///   - state: what `then` keeps from one poll to the next.
    ///   - then: follows each poll. It gets nil while the disk does not respond.
    func run<Value: Sendable, State: Sendable>(
        _ state: State, read: @escaping @Sendable () -> Value, then: @escaping @Sendable (Value?, inout State) async -> Void
    ) async {
        await cancelWhenGracefulShutdown {
            let lane: BlockingLane = BlockingLane(name: "files", timeout: timeout)
            var (state, wasHanging): (State, Bool) = (state, false)
            while !Task.isCancelled {
                let value: Value? = if case .returned(let value, _) = await lane.run(read) { value } else { nil }
                if Task.isCancelled { return }
                if value == nil, !wasHanging { logger.error("\(name) cannot be read: the disk does not respond") }
                if value != nil, wasHanging { logger.notice("\(name) can be read again") }
                wasHanging = value == nil
                await then(value, &state)
                do { try await Task.sleep(for: interval) } catch { return }
            }
        }
    }
}
