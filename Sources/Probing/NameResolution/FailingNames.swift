import EventLoops

/// Decides when a name whose queries keep failing is *broken*, so that its probes fail instead of using its last addresses. Times are
/// nanoseconds.
///
/// A failed query does not say whether the name's zone or the resolver is at fault. So a name is broken only if all of this holds:
///
/// - Its queries have got SERVFAIL or timed out for two minutes beyond its TTL.
/// - Two `ResolverCheck`s in that time have proved that the resolver works, and none has shown that it fails.
/// - A further lookup of the name has failed after these checks.
/// - No recent `ResolverOutage` explains the failure.
///
/// Each address family is judged alone, because the other one may work, or have no records.
struct FailingNames {
    private var failures: [Key: Failure] = [:]
    var outage: ResolverOutage = ResolverOutage()

    struct Key: Hashable {
        let host: String
        let family: AddressChoice.Family
    }

    /// What a lookup has left in the cache for a family whose query failed.
    struct Report {
        /// The name that was queried, which can be the host with a search domain.
        let name: String
        let reply: Reply
        /// When the TTL of the last good addresses ends. Nil if there are none.
        let validUntil: Int64?
        /// When a response last came from the name's zone, and not from the resolver's cache. Nil if none has.
        let renewedAt: Int64?
    }

    private struct Failure {
        var latest: Report
        /// The first failure, or the end of the TTL if that is later.
        let since: Int64
        var failedAt: Int64
        /// The time between the last two failures, which is long if the name's targets are rarely probed.
        var pause: Int64 = 0
        /// The start of the two minutes. Whatever points to the resolver as the cause moves it forward.
        var suspectSince: Int64
        var proofs: Int = 0

        func isProved(at now: Int64) -> Bool { proofs >= FailingNames.neededProofs && now - suspectSince >= FailingNames.longestGap }

        func needsCheck(at now: Int64) -> Bool {
            latest.reply.mayBeZoneFailure && suspectSince < now && now - failedAt < FailingNames.recentTime
        }

        mutating func restart(at now: Int64) {
            suspectSince = max(since, now)
            proofs = 0
        }
    }

    private static let longestGap: Int64 = 120 * MonotonicClock.second
    /// One proof could come from a resolver that works only for a moment.
    private static let neededProofs: Int = 2
    /// When a name that is still not broken becomes a warning. With a working resolver, the proofs are complete by then.
    private static let warningDelay: Int64 = 180 * MonotonicClock.second
    /// For how long a failure counts without another one. After that, the name's targets have probably left the list.
    private static let recentTime: Int64 = 300 * MonotonicClock.second
    private static let longestPause: Int64 = 3_600 * MonotonicClock.second

    /// Records a failed lookup.
    /// - Returns: whether the name is broken now. It is then forgotten here.
    mutating func add(_ report: Report, for key: Key, at now: Int64) -> Bool {
        let since: Int64 = max(now, report.validUntil ?? now)
        var failure: Failure = failures[key] ?? Failure(latest: report, since: since, failedAt: now, suspectSince: since)
        failure.pause = min(now - failure.failedAt, FailingNames.longestPause)
        let isSameFailure: Bool = report.name == failure.latest.name && failure.pause < FailingNames.recentTime
        if !isSameFailure { failure.restart(at: now) }
        // The time before and after a REFUSED does not count. But it does not restart the two minutes either, because dnsmasq refuses some
        // queries when many are waiting for a zone's dead server.
        let mayBeZone: Bool = report.reply.mayBeZoneFailure && failure.latest.reply.mayBeZoneFailure
        if !mayBeZone, failure.suspectSince < now { failure.suspectSince = min(failure.suspectSince + failure.pause, now) }
        failure.latest = report
        failure.failedAt = now
        let isExcused: Bool = outage.mayExplainFailure(ofNameRenewedAt: report.renewedAt, at: now)
        let isBroken: Bool = mayBeZone && failure.isProved(at: now) && !isExcused
        failures[key] = isBroken ? nil : failure
        return isBroken
    }

    mutating func remove(_ key: Key) { failures[key] = nil }

    mutating func keep(where isKept: (_ host: String) -> Bool) { failures = failures.filter { isKept($0.key.host) } }

    /// Prepares a check of the top-level domains in which names fail. The witness of each is the name that failed last.
    func check(at now: Int64) -> ResolverCheck {
        var witnesses: [String: ResolverCheck.Witness] = [:]
        for (key, failure) in failures.filter({ $0.value.needsCheck(at: now) }).sorted(by: { $0.value.failedAt < $1.value.failedAt }) {
            let name: String = failure.latest.name
            witnesses[ResolverCheck.topLevelDomain(of: name)] = ResolverCheck.Witness(name: name, family: key.family)
        }
        return ResolverCheck(witnesses: witnesses, askedAt: now)
    }

    /// Applies a completed check to the names that had failed before it began.
    /// - Returns: the hosts that are broken if their next lookup fails too, unless a `ResolverOutage` still excuses them.
    mutating func apply(_ check: ResolverCheck, at now: Int64) -> [String] {
        outage.note(check, at: now)
        var proved: [String] = []
        for (key, var failure) in failures where failure.needsCheck(at: check.askedAt) {
            switch check.outcome(for: failure.latest.name) {
            case .resolverWorks: failure.proofs += 1
            case .resolverFails: failure.restart(at: now)
            case .inconclusive: continue
            }
            failures[key] = failure
            if failure.isProved(at: now) { proved.append(key.host) }
        }
        return proved
    }

    /// The hosts that have long been probed at their last addresses, because their lookups fail and no check could blame their zones.
    func staleHosts(at now: Int64) -> [String] {
        let stale: [Key: Failure] = failures.filter { _, failure in
            let isInUse: Bool = now - failure.failedAt < FailingNames.recentTime + failure.pause
            return isInUse && failure.latest.validUntil != nil && failure.failedAt - failure.since >= FailingNames.warningDelay
        }
        return Set(stale.keys.map(\.host)).sorted()
    }
}
