/// A part of a program that runs until its `ServiceGroup` stops it.
///
///     func run() async throws {
///         try await gracefulShutdown()
///         await finishRequests()
///     }
///
/// A graceful shutdown leaves the task uncancelled, so the service can still wait for its last work. Cancellation means "return now".
public protocol Service: Sendable {
    /// Whether a failure cancels the other services. By default it does not, and they stop in order.
    var isEssential: Bool { get }

    /// Runs the service. Returning before a graceful shutdown or cancellation is a failure of the whole group.
    func run() async throws
}

extension Service {
    public var isEssential: Bool { false }
}
