import Alerting
import ClusterHealth

/// An outage that has paged ends with one true resolve, judged by what the receivers got.
struct ResolveChecks {
    enum Premise: CaseIterable {
        case resolvedAfterReboot, resolvedAfterCrashLoop, resolvedWithoutDoubt
    }

    private(set) var violations: [String] = []
    private(set) var reached: Set<Premise> = []
    /// For each Alertmanager and group: the outages of its last notification, and when that left.
    private var open: [[[String]: (alerts: [Alert], at: Int64)]] = [[:], [:]]
    private var counted: [Int] = [0, 0]
    /// For each Alertmanager: when it last resolved each alert, unless it has paged for that alert since.
    private var resolvedAt: [[[String]: Int64]] = [[:], [:]]
    /// When a target was last off the list, which is a stated limit.
    private var removedAt: [String: Int64] = [:]
    /// For each target: the incident of each outage, by the outage's start.
    private var incidents: [String: [Int64: Int64]] = [:]

    /// For a read of all alerts, a resolve that is posted again, and `group_interval`.
    private static let settling: Int64 = 160_000

    mutating func look(at world: DeliverySimulation) {
        for target in world.targets where !target.isListed { removedAt[target.name] = world.now }
        for target in world.targets {
            if let start = target.downSince { incidents[target.name, default: [:]][start] = target.incident }
        }
        for (position, server) in world.servers.enumerated() {
            for notification in server.model.notifier.sent[counted[position]...] { take(notification, from: position, world) }
            counted[position] = server.model.notifier.sent.count
            guard let node = world.leader.map({ world.nodes[$0] }), !node.isCutOff, server.condition == .healthy,
                server.model.notifier.failing.isEmpty,
                world.now - max(server.changedAt, node.changedAt, world.leaderSince, world.receiversChangedAt) > Self.settling
            else { continue }
            for (group, last) in open[position] where last.alerts.allSatisfy({ isOwed($0, notifiedAt: last.at, world) }) {
                violations.append(
                    "at \(world.now / 1_000) s: Alertmanager \(position) never resolves \(last.alerts.map { $0["member"] }) of \(group)")
            }
        }
    }

    private mutating func take(_ notification: NotifierModel.Notification, from position: Int, _ world: DeliverySimulation) {
        for alert in notification.resolved {
            guard let subject = world.subject(of: alert), let start = world.outage(of: alert) else { continue }
            // Only a later page may follow a resolve that says "down".
            let isTrue: Bool = alert.annotations["outcome"] == "down" ? subject.lastPagedOutage > start : subject.downSince != start
            if !isTrue { violations.append("at \(world.now / 1_000) s: a false resolve: \(alert.annotations["resolution"])") }
            // A leader that cannot know whether a resolve has left posts it again, because a lost one would be worse.
            let server: DeliverySimulation.Server = world.servers[position]
            let isSteady: Bool = server.condition == .healthy && server.changedAt < start
            if isSteady, world.leaderSince < start { reached.insert(.resolvedWithoutDoubt) }
            if let former = resolvedAt[position].updateValue(world.now, forKey: alert.identity), isSteady, world.leaderSince < former {
                violations.append("at \(world.now / 1_000) s: Alertmanager \(position) resolves \(subject.name) again")
            }
            if subject.changedAt == world.rebootedAt { reached.insert(.resolvedAfterReboot) }
            if subject.crashedAt > start, alert.annotations["outcome"] == "recovered" { reached.insert(.resolvedAfterCrashLoop) }
        }
        let outages: [Alert] = notification.firing.filter { world.subject(of: $0) != nil }
        for alert in outages { resolvedAt[position][alert.identity] = nil }
        open[position][notification.group] = outages.isEmpty ? nil : (outages, world.now)
    }

    private func isOwed(_ alert: Alert, notifiedAt: Int64, _ world: DeliverySimulation) -> Bool {
        guard let subject = world.subject(of: alert), let start = world.outage(of: alert) else { return false }
        let isExcused: Bool = [removedAt, world.receipts.silencedAt].contains { $0[subject.name] ?? -1 >= start }
        let isDue: Bool = subject.downSince != start && world.now - max(subject.changedAt, notifiedAt) > Self.settling
        return isDue && !isExcused && !mayHaveLostIncident(of: subject.name, start: start, world)
    }

    /// A stated limit: after a reboot, the history cannot tell the incident of a second outage without the target that was removed.
    private func mayHaveLostIncident(of name: String, start: Int64, _ world: DeliverySimulation) -> Bool {
        guard let own = incidents[name], let incident = own[start], world.rebootedAt ?? -1 >= start else { return false }
        let hasFailedTwice: Bool = own.keys.contains { $0 < start && start - $0 <= 300_000 }
        let hasLostNeighbour: Bool = removedAt.contains { $0.value >= incident && incidents[$0.key]?.values.contains(incident) == true }
        return hasFailedTwice && hasLostNeighbour
    }
}

extension DeliverySimulation {
    fileprivate func subject(of alert: Alert) -> Subject? {
        alert.name == .serverDown || alert.name == .nodeDown ? (targets + members).first { $0.name == alert["member"] } : nil
    }
}
