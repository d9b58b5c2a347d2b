import Alerting
import ClusterHealth

/// Tracks Alertmanager's notification groups, to tell whether an alert ended before its group's first notification. In doubt, it assumes
/// that the group has notified.
///
/// Source: Alertmanager, `aggrGroup` in dispatch/dispatch.go. All times are milliseconds since 1970.
struct GroupWaits: Sendable {
    private var groups: [String: State] = [:]

    private struct State {
        /// When the group's `group_wait` began.
        var start: Int64
        var joined: Int = 0
        var firing: Int = 0
        var changedAt: Int64
    }

    /// If `group_wait` is at least this long, a group with several alerts is sure to wait for all of it. Alertmanager notifies at once when
    /// it gets an alert that is older than `group_wait`, and the cluster dates a resolved alert back by up to six seconds. So with a
    /// shorter `group_wait`, resolving one alert may make the whole group notify early.
    private static let shortestSteadyWait: Duration = .seconds(7)

    mutating func join(_ own: [Routing.Group], with alert: Alert, at now: Int64) {
        // Count the group's wait from when the alert became due, because a former leader may have posted the alert at that time.
        let start: Int64 = min(now, alert.dueSince.map { $0.milliseconds + 1_000 } ?? now)
        for group in own {
            var state: State = groups[group.key] ?? State(start: start, changedAt: now)
            let hasVanished: Bool = state.firing == 0 && .milliseconds(now - state.changedAt) > max(group.wait, group.interval)
            if hasVanished { state = State(start: start, changedAt: now) }
            state.start = min(state.start, start)
            state.changedAt = now
            state.joined += 1
            state.firing += 1
            groups[group.key] = state
        }
    }

    /// - Returns: true if none of these groups can have sent a notification about the alert.
    mutating func leave(_ own: [Routing.Group], with alert: Alert, at now: Int64) -> Bool {
        let areWaiting: Bool = own.allSatisfy { group in
            guard let state = groups[group.key] else { return false }
            return .milliseconds(now - state.start) < group.wait && (state.joined == 1 || group.wait >= Self.shortestSteadyWait)
        }
        for group in own {
            groups[group.key]?.firing -= 1
            groups[group.key]?.changedAt = now
        }
        return areWaiting && !own.isEmpty && alert.dueSince != nil
    }

    mutating func keep(only keys: Set<String>) { groups = groups.filter { keys.contains($0.key) } }
}
