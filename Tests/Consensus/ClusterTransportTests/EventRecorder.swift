import ClusterTransport
import Dispatch
import Synchronization
import WireFormat

/// Keeps a transport's events and lets a test await the next one of a kind, within a bound.
final class EventRecorder: Sendable {
    private let state = Mutex(State())

    private struct State {
        var events: [TestEvent] = []
        var waiters: [Waiter] = []
        var nextWaiter = 0
    }

    private struct Waiter {
        let id: Int
        let from: Int
        let matches: @Sendable (TestEvent) -> Bool
        let continuation: CheckedContinuation<Int, any Error>
    }

    struct NotSeen: Error, CustomStringConvertible {
        let what: String
        let seen: [TestEvent]
        var description: String { "not seen in time: \(what); seen: \(seen.map(NotSeen.words(for:)).joined(separator: "\n"))" }

        /// To write a large frame out takes minutes.
        private static func words(for event: TestEvent) -> String {
            if case .frame(let sender, let frame) = event, RawPeer.framed(frame).count > 1_000 { return "a large frame from \(sender)" }
            return String("\(event)".prefix(400))
        }
    }

    var count: Int { state.withLock { $0.events.count } }

    var all: [TestEvent] { state.withLock { $0.events } }

    var frames: [Frame] { all.compactMap { if case .frame(_, let frame) = $0 { frame } else { nil } } }

    func record(_ event: TestEvent) {
        let ready = state.withLock { state -> [(Waiter, Int)] in
            state.events.append(event)
            let position = state.events.count - 1
            let ready = state.waiters.filter { position >= $0.from && $0.matches(event) }
            state.waiters.removeAll { waiter in ready.contains { $0.id == waiter.id } }
            return ready.map { ($0, position) }
        }
        for (waiter, position) in ready { waiter.continuation.resume(returning: position + 1) }
    }

    /// Awaits an event.
    ///
    /// - Parameters:
    ///   - from: how many events from the beginning are passed over.
    ///   - within: the bound.
    /// - Returns: the position after it, to look on from.
    /// - Throws: `NotSeen`.
    @discardableResult
    func await(
        _ what: String, from: Int = 0, within: Duration = .seconds(120), where matches: @escaping @Sendable (TestEvent) -> Bool
    ) async throws -> Int {
        try await withCheckedThrowingContinuation { continuation in
            let (found, waiter) = state.withLock { state -> (Int?, Int) in
                if let position = state.events.indices.first(where: { $0 >= from && matches(state.events[$0]) }) { return (position, 0) }
                state.nextWaiter += 1
                state.waiters.append(Waiter(id: state.nextWaiter, from: from, matches: matches, continuation: continuation))
                return (nil, state.nextWaiter)
            }
            if let found { return continuation.resume(returning: found + 1) }
            DispatchQueue.global().asyncAfter(deadline: .now() + within / .seconds(1)) { self.expire(waiter, what) }
        }
    }

    private func expire(_ id: Int, _ what: String) {
        let (waiter, seen) = state.withLock { state -> (Waiter?, [TestEvent]) in
            guard let position = state.waiters.firstIndex(where: { $0.id == id }) else { return (nil, []) }
            return (state.waiters.remove(at: position), state.events)
        }
        waiter?.continuation.resume(throwing: NotSeen(what: what, seen: seen))
    }
}
