import Dispatch
import Synchronization

/// Threads for computations that are too long for a loop, such as a regular expression over a large body.
///
/// A computation cannot be interrupted, so it waits only behind others of similar cost.
final class BackgroundWork: Sendable {
    /// Work up to this cost stays on its loop.
    static let negligibleCost = 1 << 17
    /// The greatest cost in each queue.
    private static let costs = [1 << 22, 1 << 25, 1 << 28, Int.max]

    /// One serial queue for each entry of `costs`. A queue has a thread only while it has work.
    private let queues = costs.map { _ in DispatchQueue(label: "probe work") }
    private let pending: Mutex<[Int]>

    private static let maximumPerQueue = 1_024

    init() { pending = Mutex(queues.map { _ in 0 }) }

    /// Adds work to the queue for its cost.
    ///
    /// - Returns: false if the queue is full. The work does not run then.
    func submit(cost: Int, _ work: @escaping @Sendable () -> Void) -> Bool {
        let chosen: Int? = pending.withLock { pending in
            guard let index = Self.costs.firstIndex(where: { cost <= $0 }), pending[index] < Self.maximumPerQueue else { return nil }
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
