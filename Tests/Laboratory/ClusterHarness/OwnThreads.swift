import Dispatch
import Foundation
import Synchronization

/// Threads that run tasks beside the shared ones of the concurrency runtime.
///
/// A test that waits for a deadline needs them. The shared threads are as many as there are processors, so that a few tests that compute
/// for seconds keep every other task from running.
public final class OwnThreads: TaskExecutor {
    public static let shared = OwnThreads(count: 8)

    private let jobs = Mutex<[UnownedJob]>([])
    private let waiting = DispatchSemaphore(value: 0)

    private init(count: Int) {
        for _ in 0..<count { Thread.detachNewThread { self.work() } }
    }

    public func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        jobs.withLock { $0.append(job) }
        waiting.signal()
    }

    private func work() {
        while true {
            waiting.wait()
            let job = jobs.withLock { $0.removeFirst() }
            unsafe job.runSynchronously(on: asUnownedTaskExecutor())
        }
    }
}

/// Waits as `Task.sleep` does, but needs no shared thread to wake up. It cannot be cancelled.
public func pause(until moment: ContinuousClock.Instant) async {
    await withCheckedContinuation { Alarm.shared.set(at: moment, $0) }
}

/// Waits for a time.
public func pause(for time: Duration) async { await pause(until: .now + time) }

/// One thread that resumes whoever waits for a moment.
private final class Alarm: Sendable {
    static let shared = Alarm()

    private typealias Entry = (moment: ContinuousClock.Instant, sleeper: CheckedContinuation<Void, Never>)

    private let entries = Mutex<[Entry]>([])
    private let changed = DispatchSemaphore(value: 0)

    private init() { Thread.detachNewThread { self.run() } }

    func set(at moment: ContinuousClock.Instant, _ sleeper: CheckedContinuation<Void, Never>) {
        entries.withLock { $0.append((moment, sleeper)) }
        changed.signal()
    }

    private func run() {
        while true {
            let now = ContinuousClock.now
            let (due, next) = entries.withLock { entries in
                let due = entries.filter { $0.moment <= now }
                entries.removeAll { $0.moment <= now }
                return (due, entries.map(\.moment).min())
            }
            for entry in due { entry.sleeper.resume() }
            let wait = next.map { DispatchTime.now() + $0.duration(to: now) / .seconds(-1) } ?? .distantFuture
            _ = changed.wait(timeout: wait)
        }
    }
}
