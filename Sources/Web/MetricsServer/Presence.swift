import Synchronization

/// Tells the task that handles a request what has become of the request's client.
final class Presence: Sendable {
    /// A stream that finishes when the client has closed the connection, or only its own side of it.
    let untilHangUp: AsyncStream<Never>
    private let continuation: AsyncStream<Never>.Continuation
    private let isClosed: Atomic<Bool> = Atomic(false)

    init() {
        let pair = AsyncStream<Never>.makeStream()
        untilHangUp = pair.stream
        continuation = pair.continuation
    }

    /// Whether no response can reach the client any more.
    var hasLeft: Bool { isClosed.load(ordering: .relaxed) }

    func hungUp() { continuation.finish() }

    func closed() {
        isClosed.store(true, ordering: .relaxed)
        hungUp()
    }
}
