/// Groups targets that go down shortly after each other, so that they share a notification and an event.
///
/// An incident is identified by its start time.
enum Incident {
    /// An incident accepts no more targets once this much time has passed since the last target joined it.
    static let quietMilliseconds: UInt64 = 60_000
    /// An incident this old accepts no more targets either. Otherwise a steady trickle of failures could keep it open, and a new outage
    /// would be hidden in an old notification.
    static let longestMilliseconds: Int64 = 300_000

    /// The start of the incident that a target joins if it goes down now. Nil if the target would begin a new incident.
    ///
    /// - Complexity: O(rows)
    static func open(among rows: [TargetRow], at time: ClusterTime, wallTime: WallTime) -> WallTime? {
        guard let latest = rows.lazy.filter({ $0.isUp == false }).max(by: { $0.since < $1.since }), let start = latest.incident,
            time.millisecondsSince(latest.since) <= quietMilliseconds,
            // The incident's age may be negative, because a new leader's wall clock may be behind the former leader's.
            (-longestMilliseconds...longestMilliseconds).contains(wallTime.milliseconds &- start.milliseconds)
        else { return nil }
        return start
    }
}
