import ClusterHarness
public import Testing

/// Runs tests on threads of their own, a number of them at the same time.
public struct OwnThreadsTrait: TestTrait, SuiteTrait, TestScoping {
    let places: Places?

    public var isRecursive: Bool { true }

    public func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void) async throws {
        await places?.enter()
        // Swift Testing's own figure includes the wait for a place. `Tests/run` collects these lines.
        let began = ContinuousClock.now
        defer { if places != nil { print("⏱ \(began.duration(to: .now).components.seconds) s \(test.name)") } }
        do {
            try await withTaskExecutorPreference(OwnThreads.shared) { try await function() }
        } catch {
            await places?.leave()
            throw error
        }
        await places?.leave()
    }

    /// Lets a number of callers in. The others wait in the order in which they came.
    actor Places {
        private var free: Int
        private var waiting: [CheckedContinuation<Void, Never>] = []

        init(_ count: Int) { free = count }

        func enter() async {
            guard free == 0 else {
                free -= 1
                return
            }
            await withCheckedContinuation { waiting.append($0) }
        }

        func leave() {
            if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() }
        }
    }
}

extension Trait where Self == OwnThreadsTrait {
    /// For tests with deadlines: other tests of the process may compute for seconds, and these go on all the same.
    ///
    ///     @Suite(.ownThreads) struct LossTests { … }
    public static var ownThreads: OwnThreadsTrait { OwnThreadsTrait(places: nil) }

    /// As `ownThreads`, and at most `count` tests of this suite and the suites in it run at the same time.
    public static func ownThreads(atOnce count: Int) -> OwnThreadsTrait { OwnThreadsTrait(places: OwnThreadsTrait.Places(count)) }
}
