import ClusterHealth
import RaftCore

extension Prober {
    /// What a probe shortly before a page asks the name servers. Only one of those probes makes the costly whole search.
    public enum FreshLookup: Sendable { case knownRecords, wholeSearch }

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
        /// When the view last announced the target's page; `.never` before that.
        var announcedAt: MonotonicInstant = .never
        /// Whether the whole search for that page is still to come.
        var owesSearch: Bool = false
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

        /// A probe that begins so long after the announcement is surely confirmed before the page.
        private static let lastChanceNanoseconds: Int64 = 7_500_000_000
        /// A probe that begins later than this after the announcement cannot prevent the page.
        private static let windowNanoseconds: Int64 = 11_000_000_000

        /// Whether it was failing in a maintenance that has ended, and no probe has begun since.
        var hasStaleFailure: Bool { history.stage != .reached && releasedAt.map { began < $0 } == true }

        /// - Returns: the lookup that this probe needs, if the target is about to page.
        mutating func begin(at now: MonotonicInstant) -> FreshLookup? {
            began = now
            if !confirms { regular = now }
            isUnderWay = true
            recheckAt = nil
            return history.hasFailedLast && announcedAt != .never ? takeLookup(at: now) : nil
        }

        /// The whole search goes to the last probe that is surely in time. So the probes' slots spread the searches of many targets.
        private mutating func takeLookup(at now: MonotonicInstant) -> FreshLookup? {
            let elapsed: Int64 = now.nanoseconds - announcedAt.nanoseconds
            guard elapsed < Self.windowNanoseconds || owesSearch else { return nil }
            guard owesSearch, elapsed + rhythm.interval >= Self.lastChanceNanoseconds else { return .knownRecords }
            owesSearch = false
            return .wholeSearch
        }

        /// Prepares for the target's page. At a long interval, that takes an extra probe.
        ///
        /// - Parameter count: how many targets need such an extra probe.
        mutating func planRecheck(among count: Int, wallOffset: Int64, at now: MonotonicInstant) {
            if rhythm.isLong { recheckAt = rhythm.requested(after: now, among: count, wallOffset: wallOffset) }
            planLookups(at: now)
        }

        mutating func planLookups(at now: MonotonicInstant) { (announcedAt, owesSearch) = (now, true) }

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
