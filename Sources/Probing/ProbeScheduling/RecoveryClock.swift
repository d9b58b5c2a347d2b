import RaftCore

/// Measures the time by which the prober's own caution would lengthen the outage of an unsteady target.
///
/// A steady target is lost after two failures in a row, and back after two successes. An unsteady target needs more of both. So its outage
/// ends at the second success of an unbroken run, plus the time by which the extra failures delayed the outage's start.
struct RecoveryClock: Sendable {
    private var hasSucceededLast: Bool?
    /// When the current run of successes or failures had its second probe.
    private var repeatedAt: MonotonicInstant?
    private var delayNanoseconds: Int64 = 0

    /// - Parameter wasLost: whether the target was lost before this probe.
    mutating func record(isSuccess: Bool, wasLost: Bool, at now: MonotonicInstant) {
        (repeatedAt, hasSucceededLast) = (isSuccess == hasSucceededLast ? repeatedAt ?? now : nil, isSuccess)
        if !wasLost { delayNanoseconds = now.nanoseconds - (repeatedAt ?? now).nanoseconds }
    }

    var isRunning: Bool { hasSucceededLast == true && repeatedAt != nil }

    /// The value of `TargetException.recoveryTenths` for a target that is lost.
    func tenths(at now: MonotonicInstant) -> Int32? {
        guard isRunning, let repeatedAt else { return nil }
        return Int32(clamping: (now.nanoseconds - repeatedAt.nanoseconds - delayNanoseconds) / 100_000_000)
    }
}
