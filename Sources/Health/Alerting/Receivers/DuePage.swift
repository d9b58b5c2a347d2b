import ClusterHealth
import RaftCore

/// A critical alert that Alertmanager has routed to the default pagers (`ReceiverRoles.paging`), and has neither silenced nor inhibited.
struct DuePage: Sendable {
    /// When the page became due, by the leader's wall clock. The time comes from the alert's own annotations or labels. The time of the
    /// post would be wrong, because posting an alert again notifies nobody.
    private let wall: WallTime
    /// When the page became due, on this node's monotonic clock. This is no later than its first notification.
    let dueAt: MonotonicInstant
    let listedAt: MonotonicInstant

    /// The uncertainty of `dueAt`. An alert records its start only to the second, and the last round can be a second old.
    static let precision: Duration = .seconds(2)
    /// How many pages are tracked besides the newest. This is enough for ten minutes with a new page at every read.
    static let maximumKept: Int = 128

    /// Finds the newest page among `listed`. Returns nil unless that page is newer than `former`.
    ///
    /// - Parameter clock: the time of the last round.
    init?(among listed: [ListedAlert], after former: DuePage?, pagers: [String], hold: Duration, clock: WallTime, at now: MonotonicInstant)
    {
        let pages: [Alert] = listed.filter { !$0.isSuppressed && $0.receivers.contains(where: pagers.contains) }.map(\.alert)
        let times: [Int64] = pages.filter { $0.isCritical && $0.name != .pagesFailing }.compactMap { alert in
            if let due = WallTime(alertLabel: alert.annotations["due_since"]) { return due.milliseconds }
            return alert.startWall.map { $0.milliseconds + (alert.name?.isOutage == true ? hold.wholeNanoseconds / 1_000_000 : 0) }
        }
        guard let newest = times.max(), newest > former?.wall.milliseconds ?? .min else { return nil }
        wall = WallTime(milliseconds: newest)
        dueAt = now + .milliseconds(-wall.age(at: clock))
        listedAt = now
    }
}
