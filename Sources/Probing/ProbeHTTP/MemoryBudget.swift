import Synchronization

/// Bounds the bytes of responses that all probes together keep in memory.
///
/// The larger a response, the smaller the part of the budget that it may use, so huge responses cannot crowd out ordinary ones.
/// Responses of one size class that do not fit together take turns.
public final class MemoryBudget: Sendable {
    /// The budget of all probes in this process.
    public static let shared = MemoryBudget(bytes: 64 << 20)
    /// The budget of all downloads. Those above 16 MiB have 256 MiB together.
    static let downloads = MemoryBudget(bytes: 512 << 20)
    /// A reservation up to this size always succeeds.
    static let freeBytes = 16 << 10

    private let bytes: Int
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var used: Int = 0
        /// At most one for each probe in flight.
        var waiting: [ObjectIdentifier: (ceiling: Int, since: ContinuousClock.Instant)] = [:]
    }

    /// A share of the budget, which returns when the object goes.
    public final class Reservation: Sendable {
        private let budget: MemoryBudget
        private let held = Atomic(0)
        private let hasQueued: Atomic<Bool> = Atomic(false)

        init(of budget: MemoryBudget) { self.budget = budget }

        deinit {
            let held = held.load(ordering: .relaxed)
            if held > 0 { budget.state.withLock { $0.used -= held } }
            if hasQueued.load(ordering: .relaxed) { leaveQueue() }
        }

        /// - Returns: whether the owner may now hold `size` bytes.
        func grow(to size: Int) -> Bool {
            guard size > max(MemoryBudget.freeBytes, held.load(ordering: .relaxed)) else { return true }
            let ceiling: Int = budget.ceiling(forSize: size)
            return budget.state.withLock { state in
                // One that has had its turn may grow, because a body is rarely as long as the one before.
                let mustYield: Bool = !hasQueued.load(ordering: .relaxed) && state.waiting.values.contains { $0.ceiling == ceiling }
                return !mustYield && take(size, from: &state)
            }
        }

        /// Reserves a whole body in advance, unless another has waited longer. After a refusal it is in the queue, and should ask again.
        func takeTurn(for size: Int, waitingSince since: ContinuousClock.Instant) -> Bool {
            let ceiling: Int = budget.ceiling(forSize: size)
            hasQueued.store(true, ordering: .relaxed)
            return budget.state.withLock { state in
                let isNext: Bool = !state.waiting.values.contains { $0.ceiling == ceiling && $0.since < since }
                let isGranted: Bool = isNext && take(size, from: &state)
                state.waiting[ObjectIdentifier(self)] = isGranted ? nil : (ceiling, since)
                return isGranted
            }
        }

        func leaveQueue() {
            let key: ObjectIdentifier = ObjectIdentifier(self)
            budget.state.withLock { $0.waiting[key] = nil }
        }

        private func take(_ size: Int, from state: inout State) -> Bool {
            let total: Int = state.used + size - held.load(ordering: .relaxed)
            guard total <= budget.ceiling(forSize: size) else { return false }
            state.used = total
            held.store(size, ordering: .relaxed)
            return true
        }
    }

    /// One reservation gets at most half of `bytes`.
    public init(bytes: Int) { self.bytes = bytes }

    /// Whether it depends on other responses if one of this size fits.
    func isWorthWaiting(forSize size: Int) -> Bool { size > MemoryBudget.freeBytes && size <= ceiling(forSize: size) }

    private func ceiling(forSize size: Int) -> Int {
        if size <= bytes / 512 { return bytes }
        return size <= bytes / 32 ? bytes / 4 * 3 : bytes / 2
    }
}
