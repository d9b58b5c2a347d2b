import Alerting
import ClusterHealth

/// What Alertmanager does with the alerts that it stores, under the bundled routes: groups, silences, the notification log and the
/// receivers. `AlertmanagerModelTests` compares it with the real one. Times are milliseconds of its own clock.
struct NotifierModel {
    /// Faults that the cluster has had. The model then sees the labels that it sent.
    enum PlantedBug: CaseIterable {
        /// All outages of a member have the same labels.
        case membersLackSince
        /// So have the outages of a target within one incident.
        case sinceIsTheIncidents
    }

    struct Notification: Equatable {
        let receiver: String
        let group: [String]
        let firing: [Alert]
        let resolved: [Alert]
        let at: Int64
    }

    private struct Route {
        let receiver: String
        var key: [String]
        let wait: Int64
        var interval: Int64 = 60_000
        var repeats: Int64 = 14_400_000
    }

    private struct Group {
        let route: Route
        var alerts: [AlertmanagerModel.Stored] = []
        var flushAt: Int64
        var hasFlushed = false
    }

    var bug: PlantedBug?
    var version: String?
    /// The integration of each receiver.
    var integrations = ["pager": "slack", "tickets": "slack", "heartbeat": "webhook"]
    /// The teams that have routes of their own.
    var owners: [String] = []
    /// The receivers that respond with status 404.
    var failing: Set<String> = []
    private(set) var silences: [Silence] = []
    private var filters: [LabelFilter] = []
    private(set) var sent: [Notification] = []
    private(set) var counts: [String: (requests: Int, failures: Int)] = [:]
    private var groups: [Group] = []
    private var log: [[String]: (firing: Set<[String]>, resolved: Set<[String]>, at: Int64)] = [:]
    private var (starts, lastID) = (0, 0)

    /// What the cluster reads from `/metrics` and the status.
    var inspection: Inspection {
        var lines = ["process_start_time_seconds \(starts)", "alertmanager_config_hash 1"]
        for (name, count) in counts.sorted(by: { $0.key < $1.key }) {
            lines += [
                ("s", count.requests), ("_requests", count.requests), ("_requests_failed", count.failures), ("s_failed", count.failures),
            ].map {
                #"alertmanager_notification\#($0)_total{integration="\#(name)"} \#($1)"#
            }
        }
        let counters = NotificationCounters(metrics: Array(lines.joined(separator: "\n").utf8))
        let receivers = integrations.sorted { $0.key < $1.key }.map { Routing.Receiver(name: $0, integrations: [$1]) }
        var inspection: Inspection = Inspection(
            counters: counters.map { .success($0) } ?? .failure(DeliveryFailure(text: "no counters")),
            roles: ReceiverRoles(
                all: receivers, paging: ["pager"], owners: [], switches: ["heartbeat"], pageWait: .seconds(5), pageInterval: .seconds(60)))
        inspection.version = version
        return inspection
    }

    func firing(at now: Int64) -> [Alert] { groups.flatMap(\.alerts).filter { $0.endsAt > now }.map(\.alert) }

    /// With its receiver, and whether it is silenced.
    func routed(_ alert: ListedAlert) -> ListedAlert {
        var listed: ListedAlert = alert
        listed.receivers = [Self.route(of: alert.alert).receiver]
        listed.isSuppressed = filters.contains { $0.matches(alert.alert.labels) }
        return listed
    }

    mutating func take(_ posted: AlertmanagerModel.Stored, at now: Int64) {
        var stored = posted
        stored.alert = planted(posted.alert)
        var route = Self.route(of: stored.alert)
        if owners.contains(stored.alert["team"]) { route.key.append(stored.alert["team"]) }
        if !groups.contains(where: { $0.route.key == route.key }) { groups.append(Group(route: route, flushAt: now + route.wait)) }
        guard let position = groups.firstIndex(where: { $0.route.key == route.key }) else { return }
        groups[position].alerts = groups[position].alerts.filter { $0.alert.labels != stored.alert.labels } + [stored]
        if !groups[position].hasFlushed, stored.startsAt + route.wait < now { groups[position].flushAt = now }
    }

    /// - Parameter isAllDue: whether no group waits for its time.
    mutating func flush(at now: Int64, isAllDue: Bool = false) {
        for position in groups.indices where isAllDue || groups[position].flushAt <= now {
            (groups[position].flushAt, groups[position].hasFlushed) = (now + groups[position].route.interval, true)
            if notify(groups[position], at: now) { groups[position].alerts.removeAll { $0.endsAt <= now } }
        }
        groups.removeAll { $0.alerts.isEmpty }
    }

    mutating func change(_ plan: SilencePlan) {
        for var silence in plan.creations {
            lastID += 1
            silence.id = "s\(lastID)"
            silences.append(silence)
        }
        silences.removeAll { plan.endings.contains($0.id) }
        filters = silences.map { LabelFilter($0.matchers) { _ in nil } }
    }

    /// Silences and the log are on its disk.
    mutating func restart() { (groups, counts, starts) = ([], [:], starts + 1) }

    /// - Returns: false if the receiver has failed.
    private mutating func notify(_ group: Group, at now: Int64) -> Bool {
        let isInhibited =
            group.route.receiver == "heartbeat" && firing(at: now).contains { $0.name == .pagesFailing || $0.name == .pagesAtRisk }
        let heard = group.alerts.filter { one in !isInhibited && !filters.contains { $0.matches(one.alert.labels) } }
        guard !heard.isEmpty else { return true }
        let (firing, resolved) = (heard.filter { $0.endsAt > now }.map(\.alert), heard.filter { $0.endsAt <= now }.map(\.alert))
        let new = (firing: Set(firing.map(\.identity)), resolved: Set(resolved.map(\.identity)), at: now)
        let isNews =
            log[group.route.key].map { old in
                !new.firing.isSubset(of: old.firing)
                    || (firing.isEmpty
                        ? !old.firing.isEmpty : !new.resolved.isSubset(of: old.resolved) || old.at < now - group.route.repeats)
            } ?? !firing.isEmpty
        guard isNews, let integration = integrations[group.route.receiver] else { return true }
        counts[integration, default: (0, 0)].requests += 1
        guard !failing.contains(group.route.receiver) else {
            counts[integration]?.failures += 1
            return false
        }
        log[group.route.key] = new
        sent.append(Notification(receiver: group.route.receiver, group: group.route.key, firing: firing, resolved: resolved, at: now))
        return true
    }

    private static func route(of alert: Alert) -> Route {
        let isCritical = alert["severity"] == "critical"
        return switch alert.name {
        case .serverDown, .mostServersDown:
            Route(receiver: isCritical ? "pager" : "tickets", key: [alert["incident"], "\(isCritical)"], wait: 7_000)
        case .pagesAtRisk: Route(receiver: "nobody", key: [alert["alertname"]], wait: 60_000)
        case .heartbeat: Route(receiver: "heartbeat", key: [], wait: 0, interval: 30_000, repeats: 45_000)
        case _ where isCritical: Route(receiver: "pager", key: [alert["alertname"], alert["member"]], wait: 5_000)
        default: Route(receiver: "tickets", key: [alert["alertname"]], wait: 60_000, interval: 300_000, repeats: 86_400_000)
        }
    }

    private func planted(_ alert: Alert) -> Alert {
        guard let bug, alert.name == (bug == .membersLackSince ? .nodeDown : .serverDown) else { return alert }
        let since = Target.Label(name: "since", value: alert["incident"])
        return Alert(labels: alert.labels.filter { $0.name != "since" } + [since], annotations: alert.annotations)
    }
}
