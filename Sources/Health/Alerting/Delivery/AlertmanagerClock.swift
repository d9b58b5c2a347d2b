public import ClusterHealth
public import RaftCore

/// Stamps alerts by one Alertmanager's clock, as its responses show it.
///
/// By another clock, a heartbeat could arrive expired, a resolve be ignored as not yet due, and a new alert skip `group_wait`.
public struct AlertmanagerClock: Sendable {
    private let date: WallTime
    private let readAt: MonotonicInstant

    static let heartbeatSeconds: Int64 = 20

    /// - Parameter date: of a response that has just arrived, so up to a second early.
    public init(_ date: WallTime, at now: MonotonicInstant) { (self.date, readAt) = (date, now) }

    /// It fires until it expires, unless it is sent again.
    public func firing(_ alert: Alert, at now: MonotonicInstant) -> Posting {
        let seconds: Int64 =
            switch alert.name {
            case .heartbeat: Self.heartbeatSeconds
            case .test: 60
            // A successor of version 0.4 would not resolve it, and it inhibits the heartbeat.
            case .pagesAtRisk: 150
            default: 3_600
            }
        return Posting(alert, startsAt: time(1, from: now), endsAt: time(1 + seconds, from: now))
    }

    /// Dated back, because Alertmanager takes a resolve with a future end for a firing alert.
    ///
    /// - Parameter secondsAhead: from `secondsAhead(of:)`.
    public func resolved(_ alert: Alert, secondsAhead: Int64, at now: MonotonicInstant) -> Posting {
        let end: WallTime = time(-5 - secondsAhead, from: now)
        return Posting(alert, startsAt: end, endsAt: end)
    }

    /// How far the `Date` is ahead of Alertmanager's own clock, because it is a proxy's.
    ///
    /// A leader has set the heartbeat's end by that `Date`, and Alertmanager has noted the arrival by its own clock.
    static func secondsAhead(of heartbeat: ListedAlert) -> Int64? {
        guard let end = heartbeat.endsAt, let arrival = heartbeat.updatedAt else { return nil }
        return max(0, arrival.age(at: end) / 1_000 - heartbeatSeconds - 1)
    }

    func time(_ seconds: Int64, from now: MonotonicInstant) -> WallTime {
        WallTime(milliseconds: date.milliseconds + (now - readAt).wholeNanoseconds / 1_000_000 + seconds * 1_000)
    }
}
