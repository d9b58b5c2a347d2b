import Dispatch
import EventLoops
import Testing

struct LoopThreadTests {
    /// Dispatch has 255 threads for serial queues. A process of its own keeps these descriptors from other tests.
    @Test func loopsTakeNoThreadFromDispatch() async {
        await #expect(processExitsWith: .success) {
            for _ in 0..<300 { _ = try LoopExecutor(name: "test") }
            precondition(LoopThreadTests.aQueueRuns())
        }
    }

    private static func aQueueRuns() -> Bool {
        let hasRun = DispatchSemaphore(value: 0)
        DispatchQueue(label: "test").async { hasRun.signal() }
        return hasRun.wait(timeout: .now() + 60) == .success
    }
}
