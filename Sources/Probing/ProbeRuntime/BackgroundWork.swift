import Dispatch
import ProbeLoops
import Synchronization

/// Threads for computations that are too long for a loop, such as a regular expression over a large body.
final class BackgroundWork: Sendable {
    /// A serial queue has a thread only while it has work.
    private let queues = (0..<max(4, IOLoop.cpuCount)).map { _ in DispatchQueue(label: "probe work") }
    private let pending: Mutex<[Int]>

    private static let maximumPerQueue = 64

    init() { pending = Mutex(queues.map { _ in 0 }) }

    /// - Returns: false when too much is waiting; the work does not run then.
    func submit(_ work: @escaping @Sendable () -> Void) -> Bool {
        let chosen: Int? = pending.withLock { pending in
            guard let least = pending.min(), least < Self.maximumPerQueue, let index = pending.firstIndex(of: least) else { return nil }
            pending[index] += 1
            return index
        }
        guard let chosen else { return false }
        queues[chosen].async { [self] in
            work()
            pending.withLock { $0[chosen] -= 1 }
        }
        return true
    }
}
