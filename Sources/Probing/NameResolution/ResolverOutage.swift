import EventLoops

/// Remembers when the resolver last had no uplink, because some of its failures outlast that. Times are nanoseconds.
///
/// Unbound stops asking a name server that has timed out for minutes, and tries it again up to 15 minutes later. Meanwhile it fails for
/// that server's zones, although its uplink is back and `com`, with its many servers, responds. Source: unbound.conf(5), `infra-host-ttl`.
struct ResolverOutage {
    /// When the latest `ResolverCheck` ended, if it did not reach `com`.
    private var lastFailure: Int64?
    /// When the latest check ended that was at least the second in a row not to reach `com`. One alone may be a lost query.
    private(set) var lastSeen: Int64?

    /// Unbound's 15 minutes, and one for the time between the last failed check and the return of the uplink.
    static let aftermath: Int64 = 960 * MonotonicClock.second

    mutating func note(_ check: ResolverCheck, at now: Int64) {
        // Checks run only while names fail, so the former one can be days old.
        let followsFailure: Bool = lastFailure.map { now - $0 < ResolverCheck.period * 3 / 2 } ?? false
        if check.showsLostUplink, followsFailure { lastSeen = now }
        lastFailure = check.showsLostUplink ? now : nil
    }

    /// Takes over an outage that an earlier process has seen.
    mutating func recall(seenAt time: Int64) { lastSeen = lastSeen ?? time }

    /// Whether the outage may be why a name fails now. That includes a name whose TTL has ended only after the outage.
    /// - Parameter renewedAt: when the resolver last reached the name's zone, if ever.
    func mayExplainFailure(ofNameRenewedAt renewedAt: Int64?, at now: Int64) -> Bool {
        guard let lastSeen, now - lastSeen < ResolverOutage.aftermath else { return false }
        return renewedAt.map { $0 <= lastSeen } ?? true
    }
}
