import CMalloc
import Lifecycle

/// Returns freed memory to the system.
///
/// By itself, glibc returns only the free end of a heap. A listing, an edit or a snapshot of a long list frees many small blocks between
/// those that stay, so the node would keep its peak size.
struct MemoryService: Service {
    private static let interval: Duration = .seconds(12)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await repeatUntilCancelled(pause: Self.interval, pausesFirst: true) { malloc_trim(0) }
        }
    }
}
