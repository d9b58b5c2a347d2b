import Dispatch
import Synchronization

/// Runs blocking calls on a thread of its own, each for at most a given time, and never two at once.
///
///     let disk = BlockingLane(name: "disk", timeout: .seconds(2))
///     if case .returned(let size, _) = await disk.run({ sizeOfFile("/mnt/nfs/a") }) { … }
///
/// A call that hangs keeps its thread for as long as it hangs. Until it returns, the lane starts no other call, and `run` returns
/// `.occupied` at once. So the threads in use are bounded by the number of lanes.
public final class BlockingLane: Sendable {
    private let queue: DispatchQueue
    private let timeout: Duration
    /// When the call in flight began. Nil if there is none.
    private let startedAt = Mutex<ContinuousClock.Instant?>(nil)

    /// How a run ended.
    public enum Outcome<Value: Sendable>: Sendable {
        case returned(Value, after: Duration)
        /// The call was started but did not return in time, or the task was cancelled while it waited.
        case timedOut(after: Duration)
        /// The call was not started, because an earlier call has not returned.
        case occupied(since: Duration)
    }

    /// - Parameter name: the label of the thread's queue, for debuggers.
    public init(name: String, timeout: Duration) {
        self.timeout = timeout
        // Each lane has its own serial queue. Dispatch gives such a queue a thread even when hanging calls already occupy one thread per
        // CPU.
        queue = DispatchQueue(label: name)
    }

    /// Runs `call` unless an earlier call still hangs. This always returns within the timeout.
    public func run<Value: Sendable>(_ call: @escaping @Sendable () -> Value) async -> Outcome<Value> {
        let now = ContinuousClock.now
        let earlier = startedAt.withLock { started -> ContinuousClock.Instant? in
            if started == nil { started = now; return nil }
            return started
        }
        if let earlier { return .occupied(since: now - earlier) }
        let result = FirstResult<Outcome<Value>>()
        queue.async {
            let value = call()
            self.startedAt.withLock { $0 = nil }
            result.give(.returned(value, after: ContinuousClock.now - now))
        }
        DispatchQueue.global().asyncAfter(deadline: .now() + .milliseconds(milliseconds(timeout))) {
            result.give(.timedOut(after: ContinuousClock.now - now))
        }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { result.await($0) }
        } onCancel: {
            result.give(.timedOut(after: ContinuousClock.now - now))
        }
    }
}

/// Passes the first of several results to the waiting task, and drops the others.
private final class FirstResult<Value: Sendable>: Sendable {
    private enum State {
        case open
        case awaited(CheckedContinuation<Value, Never>)
        case given(Value)
        case over
    }

    private let state = Mutex<State>(.open)

    /// Registers the waiting task. Call this only once.
    func await(_ continuation: CheckedContinuation<Value, Never>) {
        let result: Value? = state.withLock { state in
            guard case .given(let result) = state else {
                state = .awaited(continuation)
                return nil
            }
            state = .over
            return result
        }
        if let result { continuation.resume(returning: result) }
    }

    func give(_ result: Value) {
        let continuation: CheckedContinuation<Value, Never>? = state.withLock { state in
            switch state {
            case .open:
                state = .given(result)
                return nil
            case .awaited(let continuation):
                state = .over
                return continuation
            case .given, .over: return nil
            }
        }
        continuation?.resume(returning: result)
    }
}

func milliseconds(_ duration: Duration) -> Int {
    let (seconds, attoseconds) = duration.components
    return Int(clamping: seconds.multipliedReportingOverflow(by: 1_000).partialValue) + Int(attoseconds / 1_000_000_000_000_000)
}
