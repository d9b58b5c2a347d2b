// The rule of version 0.6.0, which goes by the clock where it should wait for a probe. It applies to each round without `restsOnProbes`,
// because a replica of that version may lead next, and must have the same pages.
extension PageRule {
    /// A target that fails later than this after its parent counts as having worked without it.
    static let dependentMilliseconds: UInt64 = 300_000
    /// After another target's alert, the hold outlasts the target's interval by a confirming probe. Longer intervals count as this one.
    private static let confirmationMilliseconds: UInt64 = 5_000
    private static let longestIntervalMilliseconds: UInt64 = 300_000

    /// - Returns: the hold of a target whose hold has begun again.
    func releaseHold(intervalMilliseconds own: UInt32) -> UInt64 {
        min(UInt64(own > 0 ? own : holds.intervalMilliseconds), Self.longestIntervalMilliseconds) + Self.confirmationMilliseconds
    }
}

extension Outage.Details {
    /// Drops what version 0.6.0 does not store.
    mutating func forgetEvidence() {
        inquiry = nil
        isBehind = false
        isIndependent = false
        hasWaitedLong = false
    }
}
