public import ClusterHealth
public import RaftCore

/// Sets the times of alerts by one Alertmanager's clock, as the `Date` header of its responses shows it.
///
/// With any other clock, a heartbeat could arrive already expired, a resolved alert could count as still firing, and a new alert could skip
/// `group_wait`.
public struct AlertmanagerClock: Sendable {
    private let date: WallTime
    private let readAt: MonotonicInstant

    static let heartbeatSeconds: Int64 = 20

    /// - Parameter date: the `Date` header of a response that has just arrived. It has whole seconds, so it is up to a second early.
    public init(_ date: WallTime, at now: MonotonicInstant) {
        self.date = date
        readAt = now
    }

    /// Sets the times of a firing alert. The alert expires unless it is posted again.
    public func firing(_ alert: Alert, at now: MonotonicInstant) -> Posting {
        let seconds: Int64 =
            switch alert.name {
            case .heartbeat: Self.heartbeatSeconds
            case .test: 60
            // Let this alert expire soon, because it inhibits the heartbeat.
            case .pagesAtRisk: 150
            default: 3_600
            }
        return Posting(alert, startsAt: time(1, from: now), endsAt: time(1 + seconds, from: now))
    }

    /// Sets the times of a resolved alert. Its end lies in the past, because Alertmanager treats an alert with a future end as firing.
    ///
    /// - Parameter secondsAhead: the result of `secondsAhead(of:)`.
    public func resolved(_ alert: Alert, secondsAhead: Int64, at now: MonotonicInstant) -> Posting {
        let end: WallTime = time(-5 - secondsAhead, from: now)
        return Posting(alert, startsAt: end, endsAt: end)
    }

    /// How many seconds the `Date` header is ahead of Alertmanager's own clock, which happens when a proxy sets the header.
    ///
    /// This compares two times of the heartbeat. A leader computed `endsAt` from the `Date` header, whereas Alertmanager set `updatedAt` by
    /// its own clock.
    static func secondsAhead(of heartbeat: ListedAlert) -> Int64? {
        guard let end = heartbeat.endsAt, let arrival = heartbeat.updatedAt else { return nil }
        return max(0, arrival.age(at: end) / 1_000 - heartbeatSeconds - 1)
    }

    func time(_ seconds: Int64, from now: MonotonicInstant) -> WallTime {
        WallTime(milliseconds: date.milliseconds + (now - readAt).wholeNanoseconds / 1_000_000 + seconds * 1_000)
    }
}
