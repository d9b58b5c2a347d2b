import ClusterHealth
import RaftCore

extension Prober {
    /// The DNS lookup that a probe makes when its failing target is about to page or has just left maintenance. `knownRecords` asks only
    /// for records that the name has or recently had. `wholeSearch` tries all search domains and both address families, which is costly, so
    /// only one probe does it.
    public enum FreshLookup: Sendable { case knownRecords, wholeSearch }

    /// The scheduling state of one target.
    struct Probed: Sendable {
        var rhythm: ProbeRhythm
        var history = TargetHistory()
        var recovery: RecoveryClock = RecoveryClock()
        /// When the last probe of the normal rhythm began.
        var regular: MonotonicInstant
        /// When the last probe began, whether regular or not.
        var began: MonotonicInstant
        /// When the target last responded, or when its first probe began if it has not responded yet.
        var silentSince: MonotonicInstant
        /// When the last disturbance that affected this target ended, such as a pause of the process. `Prober` lists the disturbances.
        var anewSince: MonotonicInstant
        /// Whether the target has not been probed since `anewSince`, so that `history` is void.
        var isOwed: Bool
        /// The index of the target's prober set in `reachability`.
        var setIndex: Int = 0
        /// When the last probe that succeeded began.
        var succeeded: MonotonicInstant?
        /// Whether `silentSince` is the time of a response.
        var hasResponded: Bool = false
        var isInFlight = false
        /// Whether the next probe, or the one in flight, was postponed to a whole interval after `succeeded`.
        var isPutOff = false
        /// Whether the next probe, or the one in flight, only confirms the one before it.
        var confirms = false
        /// When to recheck the target because it is about to page. Any probe that begins sooner serves as well.
        var recheckAt: MonotonicInstant?
        /// Whether the next probe, or the one in flight, is sent only because of `recheckAt`.
        var isRecheck: Bool = false
        /// When the view last announced that the target is about to page; `.never` if it has not.
        var announcedAt: MonotonicInstant = .never
        /// Whether the announced page still needs its one lookup through all search domains (`FreshLookup.wholeSearch`).
        var owesSearch: Bool = false
        /// Whether the target's machine responded to the last probe, even with an error; nil before the first result.
        var isSeen: Bool?
        var failedSlowly = false
        /// Whether a pause of this process has been blamed for a probe since the target's last timely success. If another probe takes too
        /// long, the target is the likelier cause, so that failure counts.
        var wasExcused: Bool = false
        /// Set while probes end without a result.
        var noResultSince: MonotonicInstant?
        var isInMaintenance: Bool = false
        /// The value for `TargetException.isFromMaintenance`.
        var isFromMaintenance: Bool = false
        /// When the target's last maintenance ended.
        var releasedAt: MonotonicInstant?

        /// A probe that begins within this time after `announcedAt` leaves enough time to confirm its result before the target pages.
        private static let lastChanceNanoseconds: Int64 = 7_500_000_000
        /// A probe that begins more than this time after `announcedAt` is too late to prevent the page.
        private static let windowNanoseconds: Int64 = 11_000_000_000

        /// Whether the target was failing during a maintenance that has ended, and no probe has begun since.
        var hasStaleFailure: Bool { history.stage != .reached && releasedAt.map { began < $0 } == true }

        /// Whether the latest probe has taken so long that the process was probably paused.
        func isOverlong(at now: MonotonicInstant, defaultInterval: Int64) -> Bool {
            // A lookup, a first address and the other addresses may each take a timeout.
            now.nanoseconds - began.nanoseconds > max(defaultInterval, 3 * rhythm.timeout + defaultInterval / 2)
        }

        /// Records the start of a probe.
        ///
        /// - Returns: the lookup that this probe needs, if a failing target is about to page or has just left maintenance.
        mutating func begin(at now: MonotonicInstant) -> FreshLookup? {
            // If the first probe after a maintenance fails, a short hold can end before the next probe.
            let afterMaintenance: FreshLookup? = history.hasFailedLast && hasStaleFailure ? .knownRecords : nil
            began = now
            if !confirms { regular = now }
            isInFlight = true
            recheckAt = nil
            let beforePage: FreshLookup? = history.hasFailedLast && announcedAt != .never ? takeLookup(at: now) : nil
            return beforePage ?? afterMaintenance
        }

        /// Chooses the DNS lookup for a probe that begins after the target's page was announced; nil if the probe needs no extra lookup.
        ///
        /// The costly search through all domains is left to the last probe that is sure to be in time to prevent the page. Targets are
        /// probed at different times, so this spreads out the searches when many targets fail together.
        private mutating func takeLookup(at now: MonotonicInstant) -> FreshLookup? {
            let elapsed: Int64 = now.nanoseconds - announcedAt.nanoseconds
            guard elapsed < Self.windowNanoseconds || owesSearch else { return nil }
            guard owesSearch, elapsed + rhythm.interval >= Self.lastChanceNanoseconds else { return .knownRecords }
            owesSearch = false
            return .wholeSearch
        }

        /// Plans fresh DNS lookups for a target that is about to page. A target with a long interval also gets an extra probe.
        ///
        /// - Parameter count: how many targets need such an extra probe.
        mutating func planRecheck(among count: Int, wallOffset: Int64, at now: MonotonicInstant) {
            if rhythm.isLong { recheckAt = rhythm.requested(after: now, among: count, wallOffset: wallOffset) }
            announcedAt = now
            owesSearch = true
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
                    history.respondedInMaintenance()
                } else {
                    // After a failure of a lost target, `confirms` is set only for an extra probe: a recheck, or a
                    // probe that the view awaits.
                    history.responded(mayBeLuck: confirms)
                }
                silentSince = now
                succeeded = began
            }
        }

        /// Returns when to probe next: at `due`, or earlier for an extra probe, which is a recheck or a probe that the view awaits.
        ///
        /// An extra probe does not count as regular, so a rate limit that refuses it neither raises a warning nor shifts the rhythm.
        mutating func hasten(_ due: MonotonicInstant, awaited: MonotonicInstant, at now: MonotonicInstant) -> MonotonicInstant {
            let recheck: MonotonicInstant = history.stage == .lost ? max(recheckAt ?? .never, now) : .never
            guard min(recheck, awaited) < due else { return due }
            confirms = true
            isRecheck = recheck < awaited
            return min(recheck, awaited)
        }

        /// Records a failure that does not count, because the prober itself was disturbed. If that happens repeatedly, the target is marked
        /// as having no result. Otherwise a dead target could stay up.
        mutating func excuseFailure(at now: MonotonicInstant) {
            if wasExcused { noResultSince = noResultSince ?? now }
            wasExcused = true
        }

        mutating func setMaintenance(_ isOn: Bool, at now: MonotonicInstant) {
            guard isOn != isInMaintenance else { return }
            isInMaintenance = isOn
            isFromMaintenance = true
            if isOn { history.maintenanceBegins() } else { releasedAt = now }
        }
    }
}
