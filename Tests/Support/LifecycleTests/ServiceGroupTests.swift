import Lifecycle
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(2))) struct ServiceGroupTests {
    private enum Broken: Error { case first, second }

    private let stage: Stage = Stage()
    private let inOrder: [String] = ["b stops", "b stopped", "a stops", "a stopped"]

    /// Runs services whose shutdown has been requested already.
    private func stop(_ services: any Service..., within limit: Duration? = nil) async throws {
        let group: ServiceGroup = ServiceGroup(services: services, stopLimit: limit)
        group.beginShutdown()
        try await group.run()
    }

    @Test func `services start together, and the limit does not count while they run`() async throws {
        let first: Scripted = Scripted {
            try await stage.wait(for: "second runs")
            try await Task.sleep(for: .milliseconds(20))
            throw Broken.first
        }
        let second: Scripted = Scripted {
            stage.note("second runs")
            try await gracefulShutdown()
        }
        await #expect(throws: Broken.first) { try await ServiceGroup(services: [first, second], stopLimit: .zero).run() }
    }

    @Test func `they stop in reverse, one after the other and uncancelled`() async throws {
        try await stop(stage.service("a"), stage.service("b"), within: .seconds(3_600))
        #expect(stage.events == inOrder)
    }

    @Test func `a stop beyond its limit cancels the rest`() async {
        await #expect(throws: ServiceGroup.Failure.stopTimedOut) {
            try await stop(stage.service("a"), Scripted { try await stage.wait(for: "never") }, within: .milliseconds(1))
        }
        #expect(stage.events == ["a cancelled"])
    }

    @Test func `a failure stops the others in order`() async {
        let group: ServiceGroup = ServiceGroup(services: [stage.service("a"), Scripted { throw Broken.first }, stage.service("b")])
        await #expect(throws: Broken.first) { try await group.run() }
        #expect(stage.events == inOrder)
    }

    @Test func `a service knows whether a failure stops it`() async throws {
        let witness: Scripted = Scripted {
            try await gracefulShutdown()
            stage.note(isStoppingAfterFailure ? "failure" : "signal")
        }
        try await stop(witness)
        await #expect(throws: Broken.first) { try await ServiceGroup(services: [witness, Scripted { throw Broken.first }]).run() }
        #expect(stage.events == ["signal", "failure"])
    }

    @Test func `the limit also holds after a failure, which stays the error`() async {
        let services: [Scripted] = [Scripted { try await stage.wait(for: "never") }, Scripted { throw Broken.first }]
        await #expect(throws: Broken.first) { try await ServiceGroup(services: services, stopLimit: .milliseconds(1)).run() }
    }

    @Test func `the first error wins, and the stop goes on`() async {
        await #expect(throws: Broken.first) {
            try await stop(stage.service("a"), stage.service("b") { throw Broken.second }, stage.service("c") { throw Broken.first })
        }
        #expect(stage.events == ["c stops", "b stops", "a stops", "a stopped"])
    }

    @Test func `the failure of an essential service cancels all`() async {
        let group: ServiceGroup = ServiceGroup(services: [Scripted(isEssential: true) { throw Broken.first }, stage.service("a")])
        await #expect(throws: Broken.first) { try await group.run() }
        #expect(stage.events == ["a cancelled"])
    }

    @Test func `an early return cancels all`() async {
        let group: ServiceGroup = ServiceGroup(services: [stage.service("a"), Scripted {}])
        await #expect(throws: ServiceGroup.Failure.returnedEarly) { try await group.run() }
        #expect(stage.events == ["a cancelled"])
    }

    @Test(arguments: [true, false]) func `both also cut a stop short`(fails: Bool) async {
        let early: Scripted = Scripted(isEssential: true) {
            try await stage.wait(for: "a stops")
            if fails { throw Broken.first }
        }
        let error: (any Error)? = await #expect(throws: (any Error).self) {
            try await stop(early, stage.service("a") { try await stage.wait(for: "never") })
        }
        #expect(fails ? error as? Broken == .first : error as? ServiceGroup.Failure == .returnedEarly)
        #expect(stage.events == ["a stops", "a cancelled"])
    }

    @Test func `cancelling the group is no graceful shutdown`() async {
        let task: Task<Void, any Error> = Task { try await ServiceGroup(services: [stage.service("a"), stage.service("b")]).run() }
        task.cancel()
        await #expect(throws: CancellationError.self) { try await task.value }
        #expect(stage.events.sorted() == ["a cancelled", "b cancelled"])
    }

    @Test func `work is cancelled in its service's turn, and the service goes on`() async throws {
        let worker: Scripted = Scripted {
            await cancelWhenGracefulShutdown {
                do { try await stage.wait(for: "never") } catch { stage.note("a stops") }
            }
            try await gracefulShutdown()
            stage.note("a stopped")
        }
        try await stop(worker, stage.service("b"))
        #expect(stage.events == inOrder)
    }

    @Test func `work that ends by itself waits for no shutdown`() async {
        let worker: Scripted = Scripted { await cancelWhenGracefulShutdown { stage.note("done") } }
        await #expect(throws: ServiceGroup.Failure.returnedEarly) { try await ServiceGroup(services: [worker]).run() }
        #expect(stage.events == ["done"])
    }
}
