import Glibc
import Synchronization

/// How often this process was asked to stop.
private let stopRequests = Atomic<Int>(0)

/// SIGINT, SIGTERM and SIGHUP, counted instead of obeyed.
enum StopSignals {
    /// Counts the three while the body runs. Afterwards they do what they did before.
    static func counted<Result>(_ body: () -> Result) -> Result {
        stopRequests.store(0, ordering: .sequentiallyConsistent)
        let former = [SIGINT, SIGTERM, SIGHUP].map { number in
            var counting = sigaction()
            // An atomic add is all it does: that is allowed in a signal handler.
            unsafe counting.__sigaction_handler.sa_handler = { _ in stopRequests.add(1, ordering: .sequentiallyConsistent) }
            counting.sa_flags = CInt(SA_RESTART)
            var before = sigaction()
            unsafe sigaction(number, &counting, &before)
            return (number: number, action: before)
        }
        defer {
            for (number, action) in former {
                // Ignoring a signal discards one that is pending, which was sent while it was still to be counted.
                _ = signal(number, SIG_IGN)
                var action = action
                unsafe sigaction(number, &action, nil)
            }
        }
        return body()
    }

    /// How often one of them came since.
    static var count: Int { stopRequests.load(ordering: .sequentiallyConsistent) }
}
