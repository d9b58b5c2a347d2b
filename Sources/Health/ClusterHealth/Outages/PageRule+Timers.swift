// The page rule of version 0.6.0, which uses timers where the current rule waits for a probe. It applies to each round without
// `restsOnProbes`, because a replica of that version may become leader, and must have the same pages.
extension PageRule {
    /// A target that fails more than this long after its parent is assumed to have worked without the parent.
    static let dependentMilliseconds: UInt64 = 300_000
    /// When another target's alert stops covering a target, the hold is the target's interval plus this time for a confirming probe. The
    /// interval is capped at `longestIntervalMilliseconds`.
    private static let confirmationMilliseconds: UInt64 = 5_000
    private static let longestIntervalMilliseconds: UInt64 = 300_000

    /// - Returns: the minimum hold of a target after a parent or twin has stopped covering it.
    func releaseHold(intervalMilliseconds own: UInt32) -> UInt64 {
        min(UInt64(own > 0 ? own : holds.intervalMilliseconds), Self.longestIntervalMilliseconds) + Self.confirmationMilliseconds
    }
}

extension Outage.Details {
    /// Clears the fields that version 0.6.0 does not store.
    mutating func forgetEvidence() {
        inquiry = nil
        isBehind = false
        isIndependent = false
        hasWaitedLong = false
    }
}
