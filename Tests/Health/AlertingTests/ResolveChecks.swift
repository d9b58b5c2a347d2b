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

    /// For a read of all alerts, a resolve that is posted again, and `group_interval`.
    private static let settling: Int64 = 160_000

    mutating func look(at world: DeliverySimulation) {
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
            let isInterrupted: Bool = subject.interruptedAt >= start
            let tellsOfInterruption: Bool = isInterrupted && !["recovered", "removed"].contains(alert.annotations["outcome"])
            if !isTrue, !tellsOfInterruption {
                violations.append("at \(world.now / 1_000) s: a false resolve: \(alert.annotations["resolution"])")
            }
            // A leader that cannot know whether a resolve has left posts it again, because a lost one would be worse.
            let server: DeliverySimulation.Server = world.servers[position]
            let isSteady: Bool = server.condition == .healthy && server.changedAt < start
            if isSteady, world.leaderSince < start { reached.insert(.resolvedWithoutDoubt) }
            if let former = resolvedAt[position].updateValue(world.now, forKey: alert.identity), isSteady, world.leaderSince < former,
                !isInterrupted
            {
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
        guard subject.downSince != start, !subject.awaitsPage, world.receipts.silencedAt[subject.name] ?? -1 < start else { return false }
        return world.now - max(subject.changedAt, subject.page?.dueAt ?? 0, notifiedAt) > Self.settling
    }
}

extension DeliverySimulation {
    func subject(of alert: Alert) -> Subject? {
        alert.name == .serverDown || alert.name == .nodeDown ? (targets + members).first { $0.name == alert.who } : nil
    }
}
