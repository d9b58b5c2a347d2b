import Dispatch
import MetricsServer
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(5))) struct WorkloadTests {
    /// The handler blocks its thread, as a long computation does.
    @Test(arguments: [Workload.largeDocument, .document])
    func `a flood of documents is built one at a time, and delays no other kind`(flooded: Workload) async throws {
        let (begun, release) = (Signal(), DispatchSemaphore(value: 0))
        @Sendable func compute() {
            begun.fire()
            release.wait()
        }
        let slow = Route(.get, "/slow", always: flooded) { _ in
            compute()
            return .text("done")
        }
        let scrape = Route(.get, "/metrics", always: .urgent) { _ in .text("scraped") }
        let other = Route(.get, "/other", always: flooded == .document ? .largeDocument : .document) { _ in .text("other") }
        let status = Route(.get, "/status", always: .status) { _ in .text("status") }
        let admitted = 40
        try await withServer([slow, scrape, other, status]) { server async throws in
            try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0..<50 { group.addTask { try await server.get("/slow").status } }
                await begun.wait()
                for _ in admitted..<50 { #expect(try await group.next() == 503) }
                #expect(try await server.get("/metrics").text == "scraped\n")
                #expect(try await server.get("/other").text == "other\n")
                #expect(try await server.get("/status").text == "status\n")
                #expect(begun.count == 1)
                for _ in 0..<admitted { release.signal() }
                for try await status in group { #expect(status == 200) }
            }
        }
    }
}
