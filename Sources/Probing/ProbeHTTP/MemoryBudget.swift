import Synchronization

/// Bounds the bytes of responses that all probes together keep in memory.
///
/// The larger a response, the smaller the part of the budget that it may use, so huge responses cannot crowd out ordinary ones.
/// The largest size class is counted separately, so that a steady stream of ordinary responses cannot starve it either.
/// Responses of one size class that do not fit together take turns.
public final class MemoryBudget: Sendable {
    /// The budget of all probes in this process.
    public static let shared = MemoryBudget(bytes: 64 << 20)
    /// The budget of all downloads. Downloads above 16 MiB share 256 MiB.
    static let downloads = MemoryBudget(bytes: 512 << 20)
    /// A reservation up to this size always succeeds.
    static let freeBytes = 16 << 10

    private let bytes: Int
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var used: Int = 0
        var usedByLargest: Int = 0
        /// The reservations that are queued for memory, at most one for each probe in flight. `ceiling` identifies the size class.
        var waiting: [ObjectIdentifier: (ceiling: Int, since: ContinuousClock.Instant)] = [:]
    }

    /// A share of the budget. It is given back when this object is released.
    public final class Reservation: Sendable {
        private let budget: MemoryBudget
        private let held = Atomic(0)
        private let hasQueued: Atomic<Bool> = Atomic(false)

        init(of budget: MemoryBudget) { self.budget = budget }

        deinit {
            let held = held.load(ordering: .relaxed)
            if held > 0 { budget.state.withLock { if budget.isLargest(held) { $0.usedByLargest -= held } else { $0.used -= held } } }
            if hasQueued.load(ordering: .relaxed) { leaveQueue() }
        }

        /// Tries to enlarge the reservation to `size` bytes. Returns whether the owner may now hold that many.
        func grow(to size: Int) -> Bool {
            guard size > max(MemoryBudget.freeBytes, held.load(ordering: .relaxed)) else { return true }
            let ceiling: Int = budget.ceiling(forSize: size)
            return budget.state.withLock { state in
                // A reservation normally must not overtake queued ones of its size class. But if it came through the queue itself, it may
                // grow, because the body may be larger than in the previous probe.
                let mustYield: Bool = !hasQueued.load(ordering: .relaxed) && state.waiting.values.contains { $0.ceiling == ceiling }
                return !mustYield && take(size, from: &state)
            }
        }

        /// Tries to reserve memory for a whole body in advance. This fails if memory is short, or if another reservation of the same size
        /// class has waited longer. The reservation is then queued, and the caller should try again.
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
            let former: Int = held.load(ordering: .relaxed)
            var used: Int = state.used
            var usedByLargest: Int = state.usedByLargest
            if budget.isLargest(former) { usedByLargest -= former } else { used -= former }
            if budget.isLargest(size) { usedByLargest += size } else { used += size }
            guard (budget.isLargest(size) ? usedByLargest : used) <= budget.ceiling(forSize: size) else { return false }
            state.used = used
            state.usedByLargest = usedByLargest
            held.store(size, ordering: .relaxed)
            return true
        }
    }

    /// Creates a budget in which ordinary responses share `bytes`. Responses above `bytes / 32` share a separate `bytes / 2`.
    public init(bytes: Int) { self.bytes = bytes }

    /// Whether waiting can help a response of this size: it needs a reservation, and fits once other responses have released theirs.
    func isWorthWaiting(forSize size: Int) -> Bool { size > MemoryBudget.freeBytes && size <= ceiling(forSize: size) }

    private func ceiling(forSize size: Int) -> Int {
        if size <= bytes / 512 { return bytes }
        return isLargest(size) ? bytes / 2 : bytes / 4 * 3
    }

    private func isLargest(_ size: Int) -> Bool { size > bytes / 32 }
}
