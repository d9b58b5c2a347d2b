public import ClusterHealth
import RaftCore

/// Turns one target's probes into this prober's opinion of its warnings. docs/warnings.md has the rules.
///
/// Only regular probes count for `unreliable` and `slow`, because those that confirm a failure would count it twice. After a restart, the
/// prober needs 60 probes of a target before it can vote to clear `unreliable`.
struct TargetQuality: Sendable {
    var thresholds: WarningThresholds = WarningThresholds()
    private(set) var recent: RecentProbes = RecentProbes()
    /// The opinion on all warnings except `partial`, which changes between probes.
    private var settled: WarningOpinion = WarningOpinion()
    /// A bit for each of the last regular probes, the newest lowest: whether the target failed it.
    private var failures: UInt64 = 0
    /// The same bits as `failures`, plus the excused failures, such as those in maintenance. An excused failure does not count against the
    /// target. But if it looked like a success, one outage would be counted as two runs of failures.
    private var misses: UInt64 = 0
    /// How many of the latest bits of `failures` may count towards clearing the warning. An excused failure resets the count.
    private var counted: Int = 0
    private var lostSince: MonotonicInstant?
    private var hasFailedLast: Bool = false
    private(set) var certificate: CertificateMemory = CertificateMemory()

    private static let window: UInt64 = 1 << UInt64(RecentProbes.maximumCount) - 1
    /// The separate runs of failures that `unreliable` needs. A restart of the target causes only one or two.
    private static let fewestRuns: Int = 3
    /// The `slow` warning clears when at most this many recent probes are slow. It is raised only when more than half are slow. The gap
    /// between the two limits keeps the warning from flapping.
    private static let mostSlowWhenClear: Int = 3

    /// Updates the opinion on the warnings with the result of one probe.
    ///
    /// - Parameters:
    ///   - isExcused: maintenance or the prober's own network may be the cause of a failure.
    ///   - isLost: whether `TargetHistory` considers the target lost after this probe.
    mutating func record(_ probe: ProbeFacts, isSuccess: Bool, isRegular: Bool, isExcused: Bool, isLost: Bool, at now: MonotonicInstant) {
        hasFailedLast = !isSuccess
        lostSince = isLost && !isExcused ? lostSince ?? now : nil
        judgeCertificate(probe, isSuccess: isSuccess, at: now)
        if isSuccess { judgeFallback(probe.needsFallback) }
        guard isRegular, !probe.isTrial else { return }
        recent.append(isSuccess: isSuccess, duration: probe.duration)
        failures = (failures << 1 | (isSuccess || isExcused ? 0 : 1)) & TargetQuality.window
        misses = (misses << 1 | (isSuccess ? 0 : 1)) & TargetQuality.window
        counted = isExcused && !isSuccess ? 0 : min(counted + 1, RecentProbes.maximumCount)
        judgeFailures()
        if isSuccess { judgeLatency() }
    }

    mutating func recordWithoutResult(isRegular: Bool) {
        lostSince = nil
        if isRegular { recent.append(isSuccess: nil, duration: .zero) }
    }

    /// Excuses the current run of failures, because the prober has just found that it is isolated.
    mutating func excuseLatestFailures() {
        guard failures & 1 == 1 else { return }
        failures = failures & (failures + 1)
        counted = 0
        lostSince = nil
        judgeFailures()
    }

    /// Returns which of the target's warnings this prober would raise, and which it would clear.
    ///
    /// - Parameter stage: the target's stage in the report; nil for a target that is reached.
    func opinion(stage: TargetException.Stage?, at now: MonotonicInstant) -> WarningOpinion {
        var opinion: WarningOpinion = settled
        var isPartial: Bool = false
        if stage == .lost, hasFailedLast, let lostSince, let limit = thresholds.partialAfter { isPartial = now - lostSince >= limit }
        opinion.set(.partial, raises: isPartial, clears: stage == nil || thresholds.partialAfter == nil)
        return opinion
    }

    private mutating func judgeFailures() {
        guard let limit = thresholds.unreliableFailures else { return settled.set(.unreliable, raises: false, clears: true) }
        // Count the runs by addition: the sum carries one bit out of each run of `misses` that contains a failure.
        let count: Int = failures.nonzeroBitCount
        let runs: Int = ((misses + failures) & ~misses).nonzeroBitCount
        settled.set(
            .unreliable, raises: count >= limit && runs >= TargetQuality.fewestRuns,
            clears: count * 3 < limit && counted == RecentProbes.maximumCount)
    }

    private mutating func judgeLatency() {
        guard let limit = thresholds.slowAbove else { return settled.set(.slow, raises: false, clears: true) }
        let (slower, others): (Int, Int) = recent.successes(above: limit)
        settled.set(
            .slow, raises: 2 * slower > RecentProbes.latencyCount,
            clears: others >= RecentProbes.latencyCount - TargetQuality.mostSlowWhenClear)
    }

    private mutating func judgeCertificate(_ probe: ProbeFacts, isSuccess: Bool, at now: MonotonicInstant) {
        guard probe.certificates != nil || isSuccess || thresholds.certificateWithin == nil else { return }
        certificate.record(probe, thresholds: thresholds, at: now)
        let knowsAll: Bool = probe.knowsAllAddresses && certificate.isSure
        settled.set(.certificate, raises: certificate.isExpiring, clears: knowsAll || thresholds.certificateWithin == nil)
    }

    private mutating func judgeFallback(_ isNeeded: Bool?) {
        guard thresholds.warnsOfFallback else { return settled.set(.fallback, raises: false, clears: true) }
        // An unreliable target gets no fallback warning, because three probes of another address can fail in a row by chance.
        settled.set(.fallback, raises: isNeeded == true && !settled.raises.contains(.unreliable), clears: isNeeded == false)
    }
}

/// What a probe has measured, beside its outcome.
public struct ProbeFacts: Sendable {
    let duration: Duration
    let certificates: ShownCertificates?
    let endedAt: WallTime
    /// Whether the probe began with an address or a compression that the other probes avoid.
    public var isTrial: Bool = false
    /// Whether one of the target's addresses, or gzip, keeps failing; nil when the prober cannot tell yet.
    public var needsFallback: Bool? = false
    /// Whether `certificates` covers all of the target's addresses.
    public var knowsAllAddresses: Bool = true

    public init(duration: Duration, certificates: ShownCertificates? = nil, endedAt: WallTime = WallTime(milliseconds: 0)) {
        self.duration = duration
        self.certificates = certificates
        self.endedAt = endedAt
    }
}
