public import RaftCore

/// What one Alertmanager has yet to be told: the difference between the alerts that it has and those that fire.
///
/// So nothing piles up while it is away. It is owed the alerts that fire, and a resolve for each that it had.
public struct Outbox: Sendable {
    /// Sorted by identity. `isCurrent` is false for those that are to be sent again.
    private var held: [(alert: Alert, isCurrent: Bool)] = []
    /// Oldest first. Alertmanager loses a resolve if it restarts before the group's next notification.
    private var resolved: [(alert: Alert, at: MonotonicInstant)] = []

    /// Alertmanager's default `group_interval`.
    private static let resolvesLast: Duration = .seconds(300)
    private static let maximumResolved: Int = 20_000

    public struct Posting: Equatable, Sendable {
        public let alert: Alert
        public let isFiring: Bool

        public init(_ alert: Alert, isFiring: Bool) {
            self.alert = alert
            self.isFiring = isFiring
        }
    }

    public init() {}

    /// Takes what Alertmanager lists. An alert that it has lost is sent again, or is still owed its resolve, because its page has left.
    ///
    /// - Returns: the alerts that this outbox has not sent.
    @discardableResult
    public mutating func readBack(_ found: [Alert]) -> [Alert] {
        let listed: [Alert] = found.filter(\.isLasting).sorted { $0.precedes($1) }
        for position in held.indices where listed.position(of: held[position].alert) == nil { held[position].isCurrent = false }
        return hold(listed)
    }

    /// Alertmanager has restarted, so the latest resolves are sent again.
    public mutating func restarted(at now: MonotonicInstant) {
        let recent: [Alert] = resolved.filter { now - $0.at <= Self.resolvesLast }.map(\.alert).sorted { $0.precedes($1) }
        hold(recent.indices.filter { $0 == 0 || recent[$0 - 1].labels != recent[$0].labels }.map { recent[$0] })
        resolved = []
    }

    /// All that fires is sent again, so that it does not expire.
    public mutating func renew() {
        for position in held.indices { held[position].isCurrent = false }
    }

    @discardableResult
    private mutating func hold(_ alerts: [Alert]) -> [Alert] {
        let known: [Alert] = held.map(\.alert)
        let unknown: [Alert] = alerts.filter { known.position(of: $0) == nil }
        held = (held + unknown.map { ($0, false) }).sorted { $0.alert.precedes($1.alert) }
        return unknown
    }

    /// The alerts that fire come first. After a restart, a resolve without them would resolve their whole group.
    ///
    /// - Parameter firing: sorted, as `AlertRules` has them.
    public func postings(for firing: [Alert]) -> [Posting] {
        var (fires, resolves, next): ([Posting], [Posting], Int) = ([], [], 0)
        for alert in firing {
            while next < held.count, held[next].alert.precedes(alert) {
                resolves.append(Posting(held[next].alert, isFiring: false))
                next += 1
            }
            let isHeld: Bool = next < held.count && held[next].alert.labels == alert.labels
            if !isHeld || !held[next].isCurrent || held[next].alert != alert { fires.append(Posting(alert, isFiring: true)) }
            if isHeld { next += 1 }
        }
        return fires + resolves + held[next...].map { Posting($0.alert, isFiring: false) }
    }

    public mutating func accepted(_ postings: some Collection<Posting>, at now: MonotonicInstant) {
        resolved += postings.filter { !$0.isFiring }.map { ($0.alert, now) }
        resolved.removeFirst(max(resolved.count - Self.maximumResolved, resolved.firstPosition { now - $0.at > Self.resolvesLast }))
        guard !postings.isEmpty else { return }
        let sent: [Alert] = postings.map(\.alert).sorted { $0.precedes($1) }
        held.removeAll { sent.position(of: $0.alert) != nil }
        held += postings.filter(\.isFiring).map { ($0.alert, true) }
        held.sort { $0.alert.precedes($1.alert) }
    }
}

extension [Alert] {
    /// Of the alert with the same labels, in a sorted array.
    fileprivate func position(of alert: Alert) -> Int? {
        let position: Int = firstPosition { $0.precedes(alert) }
        return position < count && self[position].labels == alert.labels ? position : nil
    }
}
