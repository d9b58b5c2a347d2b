public import Testing

/// Holds a suite back until Swift's global thread pool has room.
///
/// Plain `swift test` starts all suites in one process, and those that compute fill the pool for minutes. A server under test runs its
/// tasks on that pool, and would miss its own timeouts. The suites that had to wait then take turns, or they would fill it again.
public struct IdlePoolTrait: SuiteTrait, TestScoping {
    /// Ends when several sleeps in a row have ended on time, or after half an hour. Its value is whether the pool was full for long.
    private static let wasFull = Task.detached {
        let began = ContinuousClock.now
        var punctual = 0
        while punctual < 5, began.duration(to: .now) < .seconds(1_800) {
            let slept = try await ContinuousClock().measure { try await Task.sleep(for: .milliseconds(100)) }
            punctual = slept < .milliseconds(500) ? punctual + 1 : 0
        }
        return began.duration(to: .now) > .seconds(120)
    }

    private static let turns = Turns(free: 2)

    public func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void) async throws {
        guard try await Self.wasFull.value else { return try await function() }
        await Self.turns.take()
        defer { Task { await Self.turns.passOn() } }
        try await function()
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
