import Lifecycle
import Synchronization

/// A service that runs a closure.
struct Scripted: Service {
    var isEssential: Bool = false
    let body: @Sendable () async throws -> Void

    func run() async throws { try await body() }
}

/// Makes services, and keeps what happens to them in order.
final class Stage: Sendable {
    private let noted: Mutex<[String]> = Mutex([])

    var events: [String] { noted.withLock { $0 } }

    func note(_ event: String) { noted.withLock { $0.append(event) } }

    /// The suite's time limit cancels it.
    func wait(for event: String) async throws {
        while !events.contains(event) { try await Task.sleep(for: .milliseconds(1)) }
    }

    /// Notes `NAME stops` and `NAME stopped` around its last work, or `NAME cancelled`.
    ///
    /// - Parameter lastWork: by default a pause, in which a service that was stopped too early would show.
    func service(
        _ name: String, lastWork: @escaping @Sendable () async throws -> Void = { try await Task.sleep(for: .milliseconds(5)) }
    ) -> Scripted {
        Scripted { [self] in
            do {
                try await gracefulShutdown()
                note("\(name) stops")
                try await lastWork()
                note("\(name) stopped")
            } catch let error as CancellationError {
                note("\(name) cancelled")
                throw error
            }
        }
    }
}
