import Glibc
import Synchronization

/// How often this process was asked to stop.
private let stopRequests = Atomic<Int>(0)

/// Catches and counts SIGINT, SIGTERM and SIGHUP, so that they do not terminate the process.
enum StopSignals {
    /// Counts the three signals while `body` runs, and then restores their former handlers.
    static func counted<Result>(_ body: () -> Result) -> Result {
        stopRequests.store(0, ordering: .sequentiallyConsistent)
        let former = [SIGINT, SIGTERM, SIGHUP].map { number in
            var counting = sigaction()
            // The handler only does an atomic add, which is async-signal-safe.
            unsafe counting.__sigaction_handler.sa_handler = { _ in stopRequests.add(1, ordering: .sequentiallyConsistent) }
            counting.sa_flags = CInt(SA_RESTART)
            var before = sigaction()
            unsafe sigaction(number, &counting, &before)
            return (number: number, action: before)
        }
        defer {
            for (number, action) in former {
                // Ignore the signal first.
                // That discards a pending signal, which was meant to be counted and must not reach the former handler.
                _ = signal(number, SIG_IGN)
                var action = action
                unsafe sigaction(number, &action, nil)
            }
        }
        return body()
    }

    /// The number of stop signals since `counted` began.
    static var count: Int { stopRequests.load(ordering: .sequentiallyConsistent) }
}
