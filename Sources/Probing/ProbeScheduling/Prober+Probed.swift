import ClusterHealth
import RaftCore

extension Prober {
    /// What the schedule holds of one target.
    struct Probed: Sendable {
        var rhythm: ProbeRhythm
        var history = TargetHistory()
        var recovery: RecoveryClock = RecoveryClock()
        /// When the last probe of the normal rhythm began.
        var regular: MonotonicInstant
        /// When the last probe of all began.
        var began: MonotonicInstant
        /// The last answer, or the first probe when there was none.
        var silentSince: MonotonicInstant
        /// When its last disturbance ended.
        var anewSince: MonotonicInstant
        /// It was not probed since then, so `history` is void.
        var isOwed: Bool
        /// Its position in `sights`.
        var sight: Int = 0
        /// When the last probe that succeeded began.
        var succeeded: MonotonicInstant?
        /// Whether `silentSince` is an answer.
        var hasResponded: Bool = false
        var isUnderWay = false
        /// The next probe, or the one under way, was put off to a whole interval after that one.
        var isPutOff = false
        /// The next probe, or the one under way, only confirms the one before it.
        var confirms = false
        /// When to probe it because it is about to page. Any probe that begins sooner serves as well.
        var recheckAt: MonotonicInstant?
        /// The next probe, or the one in flight, has only that reason.
        var isRecheck: Bool = false
        /// The first probe from this time on looks the target's names up afresh. The probes' slots spread these lookups.
        var searchAt: MonotonicInstant = .never
        /// Whether its machine answered the last probe in any way; nil before the first result.
        var isSeen: Bool?
        var failedSlowly = false
        /// Since its last timely success, a probe has been put down to a pause of this process. If another one takes too long, the target
        /// is the likelier cause, so its failure counts.
        var wasExcused: Bool = false
        /// Set while probes end without a result.
        var noResultSince: MonotonicInstant?
        var isInMaintenance: Bool = false
        /// As in `TargetException`.
        var isFromMaintenance: Bool = false
        /// When its last maintenance ended.
        var releasedAt: MonotonicInstant?

        /// A probe that begins so long after its target has entered `ProbeWishes.rechecks` is still confirmed before the page.
        private static let lastChanceNanoseconds: Int64 = 7_500_000_000

        /// Whether it was failing in a maintenance that has ended, and no probe has begun since.
        var hasStaleFailure: Bool { history.stage != .reached && releasedAt.map { began < $0 } == true }

        /// - Returns: whether this probe must look the target's names up afresh.
        mutating func begin(at now: MonotonicInstant) -> Bool {
            began = now
            if !confirms { regular = now }
            isUnderWay = true
            recheckAt = nil
            guard searchAt <= now else { return false }
            searchAt = .never
            return history.stage == .lost && history.isSettled
        }

        /// Prepares for the target's page. At a long interval, that takes an extra probe.
        ///
        /// - Parameter count: how many targets need such an extra probe.
        mutating func planRecheck(among count: Int, wallOffset: Int64, at now: MonotonicInstant) {
            if rhythm.isLong { recheckAt = rhythm.requested(after: now, among: count, wallOffset: wallOffset) }
            planSearch(at: now)
        }

        /// Gives the fresh lookup to the last probe that can prevent the target's page.
        mutating func planSearch(at now: MonotonicInstant) {
            searchAt = rhythm.isLong ? now : now.moved(byNanoseconds: Self.lastChanceNanoseconds - rhythm.interval)
        }

        mutating func record(_ problem: TargetProblem?, at now: MonotonicInstant) {
            if history.stage == .unprobed { silentSince = began }
            hasResponded = problem == nil || hasResponded && history.stage != .unprobed
            recovery.record(isSuccess: problem == nil, wasLost: history.stage == .lost, at: now)
            if let problem {
                history.failed(problem)
                if !isInMaintenance, !hasStaleFailure { isFromMaintenance = false }
                failedSlowly = now.nanoseconds - began.nanoseconds > rhythm.confirmation
            } else {
                if isInMaintenance {
                    history.answeredInMaintenance()
                } else {
                    // After a failure of a lost target, only a recheck or an awaited probe is no regular one.
                    history.answered(mayBeLuck: confirms)
                }
                (silentSince, succeeded) = (now, began)
            }
        }

        /// Puts a recheck or an awaited probe before the one that is due, if either comes sooner.
        ///
        /// An extra probe is no regular one, so a rate limit that refuses it neither raises a warning nor shifts the rhythm.
        mutating func hasten(_ due: MonotonicInstant, awaited: MonotonicInstant, at now: MonotonicInstant) -> MonotonicInstant {
            let recheck: MonotonicInstant = history.stage == .lost ? max(recheckAt ?? .never, now) : .never
            guard min(recheck, awaited) < due else { return due }
            confirms = true
            isRecheck = recheck < awaited
            return min(recheck, awaited)
        }

        /// A target whose failures are excused again and again has no data, and must not stay up.
        mutating func excuseFailure(at now: MonotonicInstant) {
            if wasExcused { noResultSince = noResultSince ?? now }
            wasExcused = true
        }

        mutating func setMaintenance(_ isOn: Bool, at now: MonotonicInstant) {
            guard isOn != isInMaintenance else { return }
            (isInMaintenance, isFromMaintenance) = (isOn, true)
            if isOn { history.maintenanceBegins() } else { releasedAt = now }
        }
    }
}
