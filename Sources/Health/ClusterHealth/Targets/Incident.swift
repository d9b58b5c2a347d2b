/// Groups targets that go down shortly after each other, so that they share a notification and an event.
///
/// An incident is identified by its start time.
enum Incident {
    /// An incident takes no more targets after this time without a new one.
    static let quietMilliseconds: UInt64 = 60_000
    /// An incident also takes no more targets at this age, so that a steady trickle of failures does not hide a new outage in an old
    /// notification.
    static let longestMilliseconds: Int64 = 300_000

    /// The start of the incident that a target joins if it goes down now. Nil if the target would begin a new incident.
    ///
    /// - Complexity: O(rows)
    static func open(among rows: [TargetRow], at time: ClusterTime, wallTime: WallTime) -> WallTime? {
        guard let latest = rows.lazy.filter({ $0.isUp == false }).max(by: { $0.since < $1.since }), let start = latest.incident,
            time.millisecondsSince(latest.since) <= quietMilliseconds,
            // Allow a negative age, because a new leader's wall clock may be behind.
            (-longestMilliseconds...longestMilliseconds).contains(wallTime.milliseconds &- start.milliseconds)
        else { return nil }
        return start
    }
}
