import CEpoll
import Glibc
public import SystemIO

/// An epoll loop with timers. It is confined to one thread; `LoopThread` runs it and lets other threads reach it.
///
///     try loop.watch(socket, for: .read) { events in … }
///     let timer = loop.schedule(at: loop.now + MonotonicClock.second) { … }
///     loop.turn()
///
/// Times are nanoseconds of `MonotonicClock`. A timer fires only after the loop has handled what was ready at its deadline, so a process
/// that stood still sees the responses before the timeouts.
public final class IOLoop {
    /// A read buffer that all sockets of the loop share, so that an idle socket needs none. The code that reads must size it.
    public var readBuffer: [UInt8] = []

    private let poll: Int32
    /// The watches, indexed by file descriptor.
    private var watches: [Watch] = []
    private var timers = TimerHeap()
    private var deferred: [() -> Void] = []
    private var ready = [quorum_poll_event](repeating: quorum_poll_event(), count: Int(QUORUM_POLL_EVENTS))
    private var wokeAt = MonotonicClock.now
    /// The earliest time at which an event of the current loop iteration may have happened.
    private var readySince = MonotonicClock.now

    /// A delay below this threshold is ordinary scheduling jitter, and does not count as lag.
    private static let negligibleLag = 25 * MonotonicClock.millisecond

    /// What a descriptor is ready for.
    public struct Events: OptionSet, Sendable {
        public let rawValue: UInt32

        public init(rawValue: UInt32) { self.rawValue = rawValue }

        public static let read = Events(rawValue: UInt32(QUORUM_POLL_READ))
        public static let write = Events(rawValue: UInt32(QUORUM_POLL_WRITE))
        /// The descriptor has an error. epoll reports this event even if it was not requested.
        public static let error = Events(rawValue: UInt32(QUORUM_POLL_ERROR))
        /// The peer sends no more.
        public static let hangUp = Events(rawValue: UInt32(QUORUM_POLL_HANGUP))
    }

    /// A handle for `cancel`. Dropping it does not cancel the timer.
    public final class Timer {
        public let deadline: Int64
        var position: Int?
        var body: (() -> Void)?

        init(deadline: Int64, body: @escaping () -> Void) {
            self.deadline = deadline
            self.body = body
        }
    }

    private struct Watch {
        /// Distinguishes the events of a closed descriptor from those of a new descriptor with the same number.
        var generation: UInt32 = 0
        var handler: ((Events) -> Void)?
    }

    /// Creates a loop with its own epoll instance.
    ///
    /// - Throws: when the process has no descriptor left.
    public convenience init() throws(SystemError) {
        let poll = quorum_poll_open()
        guard poll >= 0 else { throw SystemError(errno) }
        self.init(owning: poll)
    }

    init(owning poll: Int32) { self.poll = poll }

    deinit { Glibc.close(poll) }

    /// The CPUs on which this process may run.
    public static var cpuCount: Int { Int(quorum_cpu_count()) }

    public var now: Int64 { MonotonicClock.now }

    /// How long the current event may have waited for this thread; 0 while the loop keeps up.
    public var lag: Int64 {
        let lag = now - readySince
        return lag < IOLoop.negligibleLag ? 0 : lag
    }

    // MARK: Descriptors

    /// Starts or changes the watch of a descriptor. End it with `unwatch` or `close`.
    public func watch(
        _ descriptor: Int32, for events: Events, edgeTriggered: Bool = false, _ handler: @escaping (Events) -> Void
    ) throws(SystemError) {
        let index = Int(descriptor)
        if index >= watches.count { watches += repeatElement(Watch(), count: index + 1 - watches.count) }
        let word = UInt64(watches[index].generation) << 32 | UInt64(index)
        guard quorum_poll_set(poll, descriptor, watches[index].handler == nil ? 1 : 0, events.rawValue, edgeTriggered ? 1 : 0, word) == 0
        else { throw SystemError(errno) }
        withExtendedLifetime(watches[index]) { watches[index].handler = handler }
    }

    /// Ends a watch, and leaves the descriptor open.
    public func unwatch(_ descriptor: Int32) {
        quorum_poll_remove(poll, descriptor)
        forget(Int(descriptor))
    }

    /// Closes a descriptor, which ends its watch without another system call.
    public func close(_ descriptor: Int32) {
        Glibc.close(descriptor)
        forget(Int(descriptor))
    }

    private func forget(_ index: Int) {
        guard watches.indices.contains(index) else { return }
        // Release the old handler only after the assignment, because the objects that it captures may call the loop when they are freed.
        withExtendedLifetime(watches[index]) { watches[index] = Watch(generation: $0.generation &+ 1) }
    }

    // MARK: Timers

    /// Runs `body` once, with a precision of a millisecond.
    @discardableResult public func schedule(at deadline: Int64, _ body: @escaping () -> Void) -> Timer {
        let timer = Timer(deadline: max(deadline, wokeAt + 1), body: body)
        timers.add(timer)
        return timer
    }

    @discardableResult public func schedule(after delay: Duration, _ body: @escaping () -> Void) -> Timer {
        schedule(at: now + MonotonicClock.nanoseconds(delay), body)
    }

    /// Cancels a timer. Does nothing if the timer has already fired.
    public func cancel(_ timer: Timer?) {
        guard let timer else { return }
        timers.remove(timer)
        timer.body = nil
    }

    /// Runs `body` in the next loop iteration, after the handlers of the ready descriptors.
    public func later(_ body: @escaping () -> Void) { deferred.append(body) }

    // MARK: Running

    /// Runs one loop iteration: waits for events, and then calls their handlers, the deferred closures and the due timers.
    public func turn() {
        let due = deferred
        deferred = []
        let before = now
        let timeout = due.isEmpty ? timers.first.map { IOLoop.milliseconds(until: $0.deadline, from: before) } ?? -1 : 0
        var count = unsafe quorum_poll_wait(poll, &ready, timeout)
        // After SIGSTOP and SIGCONT, `epoll_wait` fails with EINTR. Poll again to collect the events that arrived meanwhile.
        let wasInterrupted = count < 0
        if wasInterrupted { count = unsafe quorum_poll_wait(poll, &ready, 0) }
        let after = now
        let wanted = Int64(timeout) * MonotonicClock.millisecond
        // Events count as new only if the loop has slept while waiting for them. A wait that was shorter than the previous iteration may
        // just be a slow system call, and its events may have been ready since that iteration began.
        let hasSlept = timeout != 0 && after - before > max(MonotonicClock.millisecond, before - wokeAt)
        let hasOverslept = wasInterrupted || (timeout >= 0 && after - before > wanted + IOLoop.negligibleLag)
        readySince = hasSlept && !hasOverslept ? after : wokeAt
        wokeAt = after
        let seenThrough = count == 0 && !wasInterrupted ? before + wanted : before
        dispatch(Int(count))
        // A full batch means that more descriptors may be ready. epoll reports them round-robin, so one further call for each `ready.count`
        // watches reaches them all.
        for _ in 0..<watches.count / ready.count where count == ready.count {
            count = unsafe quorum_poll_wait(poll, &ready, 0)
            dispatch(Int(count))
        }
        for body in due { body() }
        while let timer = timers.first, timer.deadline <= seenThrough {
            timers.remove(timer)
            timer.body.take()?()
        }
    }

    /// Drops all handlers and timers, to break their reference cycles with the loop.
    public func removeAll() {
        while let timer = timers.first { cancel(timer) }
        withExtendedLifetime((watches, deferred)) {
            watches = []
            deferred = []
        }
    }

    private func dispatch(_ count: Int) {
        for event in ready.prefix(max(0, count)) {
            let index = Int(UInt32(truncatingIfNeeded: event.word))
            guard index < watches.count, watches[index].generation == event.word >> 32, let handler = watches[index].handler else {
                continue
            }
            let events = Events(rawValue: event.events)
            handler(events.isDisjoint(with: .hangUp) ? events : events.union(.hangUp))
        }
    }

    private static func milliseconds(until deadline: Int64, from now: Int64) -> Int32 {
        deadline <= now ? 0 : Int32(clamping: (deadline - now - 1) / MonotonicClock.millisecond + 1)
    }
}
