import Synchronization

/// Bounds the bytes of responses that all probes together keep in memory.
///
/// The larger a response, the smaller the part of the budget that it may use, so huge responses cannot crowd out ordinary ones.
public final class MemoryBudget: Sendable {
    /// The budget of all probes in this process.
    public static let shared = MemoryBudget(bytes: 64 << 20)
    /// The budget of all downloads. Those above 16 MiB have 256 MiB together.
    static let downloads = MemoryBudget(bytes: 512 << 20)
    /// A reservation up to this size always succeeds.
    static let freeBytes = 16 << 10

    private let bytes: Int
    private let used = Mutex(0)

    /// A share of the budget, which returns when the object goes.
    final class Reservation: Sendable {
        private let budget: MemoryBudget
        private let held = Atomic(0)

        init(of budget: MemoryBudget) { self.budget = budget }

        deinit {
            let held = held.load(ordering: .relaxed)
            if held > 0 { budget.used.withLock { $0 -= held } }
        }

        /// - Returns: whether the owner may now hold `size` bytes.
        func grow(to size: Int) -> Bool {
            guard size > max(MemoryBudget.freeBytes, held.load(ordering: .relaxed)) else { return true }
            return budget.used.withLock { used in
                let total = used + size - held.load(ordering: .relaxed)
                guard total <= budget.ceiling(forSize: size) else { return false }
                used = total
                held.store(size, ordering: .relaxed)
                return true
            }
        }
    }

    /// One reservation gets at most half of `bytes`.
    public init(bytes: Int) { self.bytes = bytes }

    private func ceiling(forSize size: Int) -> Int {
        if size <= bytes / 512 { return bytes }
        return size <= bytes / 32 ? bytes / 4 * 3 : bytes / 2
    }
}
