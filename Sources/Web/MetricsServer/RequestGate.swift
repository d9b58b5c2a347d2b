import Synchronization

/// Counts the requests that are in flight, up to a maximum.
final class RequestGate: Sendable {
    private let maximum: Int
    private let inside = Mutex(0)

    init(maximum: Int) { self.maximum = maximum }

    /// Takes a slot for a request. Returns `false` if all slots are taken.
    func enter() -> Bool {
        inside.withLock { count in
            guard count < maximum else { return false }
            count += 1
            return true
        }
    }

    /// Releases a slot that `enter` has taken.
    func leave() { inside.withLock { $0 -= 1 } }
}
