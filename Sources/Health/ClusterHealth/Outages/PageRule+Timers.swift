// The page rule for rounds in old stores, which uses timers where the current rule waits for a probe. It applies whenever
// `OutageRound.restsOnProbes` is false. Replaying those rounds must give the pages that were sent at the time.
extension PageRule {
    /// A target that fails more than this long after its parent is assumed to have worked without the parent.
    static let dependentMilliseconds: UInt64 = 300_000
    /// The time allowed for a confirming probe. When the alert of a parent or twin stops holding back a target's page, the minimum hold is
    /// this time plus the target's interval, with the interval capped at `longestIntervalMilliseconds`.
    private static let confirmationMilliseconds: UInt64 = 5_000
    private static let longestIntervalMilliseconds: UInt64 = 300_000

    /// - Returns: a target's minimum hold after its parent or twin has stopped holding back its page (`Outage.Details.isCovered`).
    func releaseHold(intervalMilliseconds own: UInt32) -> UInt64 {
        min(UInt64(own > 0 ? own : holds.intervalMilliseconds), Self.longestIntervalMilliseconds) + Self.confirmationMilliseconds
    }
}

extension Outage.Details {
    /// Clears the fields that the rule with timers does not have.
    mutating func forgetEvidence() {
        inquiry = nil
        isBehind = false
        isIndependent = false
        hasWaitedLong = false
    }
}
