import RaftCore

/// Measures when a flapping target really recovered, so that the extra confirmations do not lengthen its recorded outage.
///
/// A steady target is lost after two failures in a row, and back after two successes. A flapping target needs more of both. Its recovery is
/// therefore dated back to the second success in a row. The extra failures have also delayed the outage's start, so the same delay is added
/// to the outage's end.
struct RecoveryClock: Sendable {
    private var hasSucceededLast: Bool?
    /// When the current run of successes or failures had its second probe.
    private var repeatedAt: MonotonicInstant?
    private var delayNanoseconds: Int64 = 0

    /// Records the outcome of a probe.
    ///
    /// - Parameter wasLost: whether the target was lost before this probe.
    mutating func record(isSuccess: Bool, wasLost: Bool, at now: MonotonicInstant) {
        repeatedAt = isSuccess == hasSucceededLast ? repeatedAt ?? now : nil
        hasSucceededLast = isSuccess
        if !wasLost { delayNanoseconds = now.nanoseconds - (repeatedAt ?? now).nanoseconds }
    }

    var isRunning: Bool { hasSucceededLast == true && repeatedAt != nil }

    /// The value of `TargetException.recoveryTenths` for a target that is lost.
    func tenths(at now: MonotonicInstant) -> Int32? {
        guard isRunning, let repeatedAt else { return nil }
        return Int32(clamping: (now.nanoseconds - repeatedAt.nanoseconds - delayNanoseconds) / 100_000_000)
    }
}
