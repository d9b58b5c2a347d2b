import EventLoops
import NameResolution
import Synchronization
import SystemIO

/// Runs probes on demand. It shares no thread, resolver or socket budget with scheduled probes, so it cannot delay them.
///
///     let probes = OneOffProbes()
///     let result = await probes.run(ProbeRequest(kind, address: "db1:5432", timeout: .seconds(5)))
///     probes.stop()
public final class OneOffProbes: Sendable {
    private let environment: ProbeEnvironment
    private let maximumInFlight: Int
    private let state = Mutex(State())

    private struct State {
        var threads: [LoopThread<ProbeWorker>] = []
        var started = 0
        var inFlight = 0
        var isStopped = false
    }

    /// The number of probes in flight that adds another thread, up to one thread for each CPU.
    private static let probesPerThread = 32
    private static let maximumThreads = IOLoop.cpuCount

    /// Creates the runner. Its threads start with the first probe, and run until `stop`.
    ///
    /// - Parameter maximumInFlight: further probes end at once as `ProbeObstacle.overloaded`.
    public init(_ settings: ProbeSettings = ProbeSettings(), maximumInFlight: Int = 1_000) {
        environment = ProbeEnvironment(settings, maximumSockets: SocketBudget.forOneOffProbes)
        self.maximumInFlight = maximumInFlight
    }

    /// Runs one probe and returns its result. If the task is cancelled, the probe ends as `ProbeObstacle.stopped`.
    public func run(_ request: ProbeRequest) async -> ProbeResult {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                run(request) { continuation.resume(returning: $0) }
                if Task.isCancelled { cancel(request) }
            }
        } onCancel: {
            cancel(request)
        }
    }

    private func cancel(_ request: ProbeRequest) {
        for thread in state.withLock({ $0.threads }) {
            thread.execute { worker in for run in worker.runs.values where run.request === request { run.giveUp(.stopped) } }
        }
    }

    /// Starts one probe, without waiting for its result.
    ///
    /// - Parameter completion: runs exactly once, on any thread. It must not block.
    public func run(_ request: ProbeRequest, completion: @escaping @Sendable (ProbeResult) -> Void) {
        let now = MonotonicClock.now
        let obstacle: ProbeObstacle? = state.withLock { state in
            guard !state.isStopped else { return .stopped }
            guard state.inFlight < maximumInFlight else { return .overloaded }
            let width = min(1 + state.inFlight / Self.probesPerThread, Self.maximumThreads)
            do throws(SystemError) {
                while state.threads.count < width { state.threads.append(try ProbeWorker.thread(environment)) }
            } catch {
                return .shortage(error.description)
            }
            state.inFlight += 1
            state.started += 1
            state.threads[state.started % width].execute { [self] worker in
                worker.start(request, submittedAt: now) { result in
                    self.state.withLock { $0.inFlight -= 1 }
                    completion(result)
                }
            }
            return nil
        }
        if let obstacle { completion(ProbeResult(obstacle)) }
    }

    /// Ends the probes in flight without a result, and waits for the threads. Do not call it from a completion, and from a
    /// task only through `onOwnThread`.
    public func stop() {
        let threads = state.withLock { state in
            state.isStopped = true
            return state.threads
        }
        for thread in threads { thread.stop() }
        environment.resolver.stop()
    }
}
