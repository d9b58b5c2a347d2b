import EventLoops
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(3))) struct LoopExecutorTests {
    private actor Notes {
        let executor: LoopExecutor
        var numbers: [Int] = []

        init() throws { executor = try LoopExecutor(name: "test") }

        nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe executor.asUnownedSerialExecutor() }
        var isOnLoop: Bool { executor.isCurrent }
    }

    @Test func anActorRunsOnItsLoopAndItsCallerDoesNot() async throws {
        let notes = try Notes()
        #expect(await notes.isOnLoop)
        #expect(!notes.executor.isCurrent)
    }

    @Test func callsKeepTheirOrderAndMayTouchTheActor() async throws {
        let notes = try Notes()
        for number in 0..<1_000 { notes.executor.execute { notes.assumeIsolated { $0.numbers.append(number) } } }
        #expect(await notes.numbers == Array(0..<1_000))
    }

    @Test func aTimerMayTouchTheActor() async throws {
        let notes = try Notes()
        await withCheckedContinuation { fired in
            notes.executor.execute {
                notes.executor.loop.schedule(after: .milliseconds(1)) {
                    notes.assumeIsolated { $0.numbers = [7] }
                    fired.resume()
                }
            }
        }
        #expect(await notes.numbers == [7])
    }

    @Test func aDelayOfAnyLengthCanBeScheduled() throws {
        let loop = try IOLoop()
        #expect(MonotonicClock.nanoseconds(.milliseconds(1_500)) == 1_500_000_000)
        #expect(loop.schedule(after: .seconds(Int64.max)) {}.deadline > loop.now + 1_000_000_000 * MonotonicClock.second)
    }
}
