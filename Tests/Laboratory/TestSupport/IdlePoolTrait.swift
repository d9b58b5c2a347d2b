public import Testing

/// Holds a suite back until Swift's global thread pool has room.
///
/// Plain `swift test` starts all suites in one process, and those that compute fill the pool for minutes. A server under test runs its
/// tasks on that pool, and would miss its own timeouts. The suites that had to wait then take turns, or they would fill it again.
public struct IdlePoolTrait: SuiteTrait, TestScoping {
    /// Ends when the pool has room. Its value is whether the pool was full for long.
    private static let wasFull = Task.detached {
        let began = ContinuousClock.now
        try await waitForPunctualSleeps(5, tolerance: .milliseconds(400), limit: .seconds(7_200))
        guard began.duration(to: .now) > .seconds(120) else { return false }
        // The last tests that compute do so in short steps. Each delays a task only a little, but a node's shutdown awaits many times.
        try await waitForPunctualSleeps(50, tolerance: .milliseconds(30), limit: .seconds(900))
        return true
    }

    private static let turns = Turns(free: 2)

    public func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void) async throws {
        guard try await Self.wasFull.value else { return try await function() }
        await Self.turns.take()
        defer { Task { await Self.turns.passOn() } }
        try await function()
    }

    /// Returns when so many sleeps in a row have ended on time, or after the limit.
    private static func waitForPunctualSleeps(_ count: Int, tolerance: Duration, limit: Duration) async throws {
        let began = ContinuousClock.now
        let length = Duration.milliseconds(100)
        var punctual = 0
        while punctual < count, began.duration(to: .now) < limit {
            let slept = try await ContinuousClock().measure { try await Task.sleep(for: length) }
            punctual = slept < length + tolerance ? punctual + 1 : 0
        }
    }
}

extension Trait where Self == IdlePoolTrait {
    /// For suites that run a node or a server inside the test's process, or that a busy machine would fail. They must not be nested.
    public static var idlePool: IdlePoolTrait { IdlePoolTrait() }
}

private actor Turns {
    private var free: Int
    private var waiting: [CheckedContinuation<Void, Never>] = []

    init(free: Int) { self.free = free }

    func take() async {
        if free > 0 { free -= 1 } else { await withCheckedContinuation { waiting.append($0) } }
    }

    func passOn() {
        if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() }
    }
}
