import Glibc
import Synchronization
public import SystemIO

/// Runs actors on an `IOLoop`, so that they and the loop's callbacks share their state without locks.
///
///     actor Server {
///         let executor: LoopExecutor
///         nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
///         func start() { executor.loop.schedule(after: .seconds(1)) { self.tick() } }
///     }
///
/// The executor's thread lives as long as the process, because a dropped job would suspend its task forever. Create few executors, and
/// share them.
@safe public final class LoopExecutor: SerialExecutor {
    private let thread: LoopThread<IOLoop>
    private let threadID: Atomic<pthread_t> = Atomic(0)
    /// Only the loop's thread touches `ownLoop`: the thread's first job writes it, and `loop` checks the thread before it reads.
    private nonisolated(unsafe) var ownLoop: IOLoop?

    /// Starts the executor's thread and loop.
    ///
    /// - Throws: when the process has no descriptor left.
    public init(name: String) throws(SystemError) {
        thread = try LoopThread(name: name, makeState: { $0 }, shutDown: { _ in })
        thread.execute { [self] loop in
            unsafe ownLoop = loop
            threadID.store(pthread_self(), ordering: .relaxed)
        }
    }

    /// Whether the caller runs on the loop.
    public var isCurrent: Bool { threadID.load(ordering: .relaxed) == pthread_self() }

    /// The executor's loop. Accessing it from another thread traps.
    public var loop: IOLoop {
        guard isCurrent, let loop = unsafe ownLoop else { preconditionFailure("not on the loop") }
        return loop
    }

    /// Runs `body` on the loop's thread, between two iterations. Unlike new tasks, the closures run in the order of the calls.
    public func execute(_ body: @escaping @Sendable () -> Void) { thread.execute { _ in body() } }

    /// Runs `body` as `execute` does, and waits for it.
    public func run<Value: Sendable, Failure: Error>(_ body: @escaping @Sendable () throws(Failure) -> Value) async throws(Failure) -> Value
    {
        let result: Result<Value, Failure> = await withCheckedContinuation { continuation in
            execute { continuation.resume(returning: Result(catching: body)) }
        }
        return try result.get()
    }

    public func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        thread.execute { [self] _ in unsafe job.runSynchronously(on: asUnownedSerialExecutor()) }
    }

    /// Traps unless the caller is on the loop's thread. `assumeIsolated` needs this method in the loop's callbacks, because they run
    /// outside any executor job.
    public func checkIsolated() { precondition(isCurrent, "not on the loop") }
}
