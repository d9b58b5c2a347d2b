public import Testing

/// Holds a suite back until Swift's global thread pool has room.
///
/// Plain `swift test` starts all suites in one process, and those that compute fill the pool for minutes. A server under test runs its
/// tasks on that pool, and would miss its own timeouts.
public struct IdlePoolTrait: SuiteTrait, TestScoping {
    /// Ends when several sleeps in a row have ended on time, or after half an hour.
    private static let idle = Task.detached {
        let end = ContinuousClock.now + .seconds(1_800)
        var punctual = 0
        while punctual < 5, ContinuousClock.now < end {
            let slept = try await ContinuousClock().measure { try await Task.sleep(for: .milliseconds(100)) }
            punctual = slept < .milliseconds(500) ? punctual + 1 : 0
        }
    }

    public func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void) async throws {
        try await IdlePoolTrait.idle.value
        try await function()
    }
}

extension Trait where Self == IdlePoolTrait {
    /// For suites that run a node or a server inside the test's process.
    public static var idlePool: IdlePoolTrait { IdlePoolTrait() }
}
