import Foundation
public import Testing

extension Trait where Self == ConditionTrait {
    /// For a long simulation in a target whose other tests are quick. It runs only with `QUORUM_SLOW_TESTS=1`, which `make` sets.
    public static var slow: ConditionTrait {
        .enabled(if: ProcessInfo.processInfo.environment["QUORUM_SLOW_TESTS"] == "1", "only with QUORUM_SLOW_TESTS=1")
    }
}
