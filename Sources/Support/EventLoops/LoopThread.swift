import CEpoll
import Dispatch
import Glibc
import Synchronization
public import SystemIO

/// A thread that runs an `IOLoop`, with a state that never leaves it.
///
///     let thread = try LoopThread(name: "probes") { loop in Worker(loop) } shutDown: { $0.close() }
///     thread.execute { worker in … }
///     thread.stop()
public final class LoopThread<State: SendableMetatype>: Sendable {
    private let wakeup: Int32
    private let inbox = Mutex(Inbox())
    private let running = DispatchGroup()

    private struct Inbox {
        var jobs: [@Sendable (State) -> Void] = []
        var isStopping = false
    }

    /// Starts the thread. It runs until `stop`.
    ///
    /// - Throws: when the process has no descriptor or thread left.
    public init(
        name: String, makeState: @escaping @Sendable (IOLoop) -> State, shutDown: @escaping @Sendable (State) -> Void
    ) throws(SystemError) {
        let poll = quorum_poll_open()
        let wakeup = quorum_wakeup_open()
        // Register the wakeup descriptor with the epoll user data `.max`, which matches no handler. Its event only has to end the wait.
        guard poll >= 0, wakeup >= 0, quorum_poll_set(poll, wakeup, 1, IOLoop.Events.read.rawValue, 1, .max) == 0 else {
            let error = SystemError(errno)
            for descriptor in [poll, wakeup] where descriptor >= 0 { close(descriptor) }
            throw error
        }
        self.wakeup = wakeup
        running.enter()
        do {
            try ThreadStart.run(named: name) { [self] in
                serve(IOLoop(owning: poll), makeState: makeState, shutDown: shutDown)
                running.leave()
            }
        } catch {
            running.leave()
            close(poll)
            throw error
        }
    }

    deinit { close(wakeup) }

    /// Runs a job on the thread, after all earlier jobs. The caller must limit the number of queued jobs.
    ///
    /// - Returns: false after `stop`; the job does not run then.
    @discardableResult public func execute(_ job: @escaping @Sendable (State) -> Void) -> Bool {
        let waiting = inbox.withLock { inbox in
            guard !inbox.isStopping else { return 0 }
            inbox.jobs.append(job)
            return inbox.jobs.count
        }
        if waiting == 1 { quorum_wakeup_signal(wakeup) }
        return waiting > 0
    }

    /// Waits until the thread has run the remaining jobs and shut down. Call it from another thread.
    public func stop() {
        inbox.withLock { $0.isStopping = true }
        quorum_wakeup_signal(wakeup)
        running.wait()
    }

    private func serve(_ loop: IOLoop, makeState: (IOLoop) -> State, shutDown: (State) -> Void) {
        let state = makeState(loop)
        while runJobs(on: state) { loop.turn() }
        shutDown(state)
        loop.removeAll()
    }

    /// Runs the queued jobs. Returns false once `stop` has been called.
    private func runJobs(on state: State) -> Bool {
        let taken = inbox.withLock { inbox in
            defer { inbox.jobs = [] }
            return inbox
        }
        for job in taken.jobs { job(state) }
        return !taken.isStopping
    }
}
