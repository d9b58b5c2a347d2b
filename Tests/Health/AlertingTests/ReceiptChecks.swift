import Alerting

/// Each outage that outlasts its hold and the route's waits gives a notification, unless somebody has silenced that outage or the cluster
/// reports the failure. `DeliveryChecks` follows an alert as far as Alertmanager, and these go on from there.
struct ReceiptChecks {
    enum Premise: CaseIterable {
        case targetNotifies, memberNotifies, quorumNotifies, silenced, notifiesAfterSilence, receiverIsReported
    }

    private(set) var violations: [String] = []
    private(set) var reached: Set<Premise> = []
    private(set) var silencedAt: [String: Int64] = [:]
    /// Since when an Alertmanager has an alert about an outage.
    private var storedSince: [String: Int64] = [:]
    private var hasPagerFailed = false

    /// `group_interval`, which is longer than `group_wait`.
    private static let waits: Int64 = 62_000
    private static let reporting: Int64 = 30_000

    mutating func silenced(_ name: String, at now: Int64) { silencedAt[name] = now }

    mutating func look(at world: DeliverySimulation) {
        hasPagerFailed = hasPagerFailed || world.servers.allSatisfy { $0.model.notifier.failing.contains("pager") }
        var stored: [String: Int64] = [:]
        for (position, server) in world.servers.enumerated() where server.condition != .stopped {
            // The warning has the slower route of warnings, and `OwnerChecks` follows it.
            for alert in server.model.firing(at: world.clock(of: position)).map(\.alert) where alert["alertname"] != OwnerChecks.waiting {
                expect(alert.name != .pagesFailing || hasPagerFailed, "pages are said to fail", world)
                let name = alert.name == .noLeader ? alert["alertname"] : alert.who
                let subject = (world.targets + world.members).first { $0.name == name }
                guard let start = alert.name == .noLeader && world.leader == nil ? world.leaderSince : subject?.downSince,
                    alert.name == .noLeader ? world.now - start > 45_000 : world.outage(of: alert) == start
                else { continue }
                // An Alertmanager that has got no post since before this loss of the quorum lists only the alert of an earlier loss.
                let getsNoPosts: Bool = [.redirects, .redirectsAndRefusesReads].contains(server.condition) && server.changedAt < start
                if alert.name == .noLeader, getsNoPosts { continue }
                let key = "\(position) \(name) \(start)"
                stored[key] = storedSince[key] ?? world.now
                let age = world.now - max(stored[key] ?? 0, server.changedAt)
                if age > Self.waits { look(at: alert, named: name, since: start, age: age, position, world) }
            }
        }
        storedSince = stored
    }

    private mutating func look(
        at alert: Alert, named name: String, since start: Int64, age: Int64, _ position: Int, _ world: DeliverySimulation
    ) {
        let server = world.servers[position]
        let recent = server.model.notifier.sent.reversed().prefix { $0.at >= world.clock(of: position) - (world.now - start) }
        if recent.contains(where: { $0.firing.contains { $0.name == alert.name && $0.who == alert.who } }) {
            reached.insert(alert.name == .serverDown ? .targetNotifies : alert.name == .nodeDown ? .memberNotifies : .quorumNotifies)
            if silencedAt[name].map({ $0 < start }) == true { reached.insert(.notifiesAfterSilence) }
        } else if silencedAt[name].map({ $0 >= start }) == true {
            reached.insert(.silenced)
        } else if let brokenAt = world.broken["pager"] {
            // A failure has to span 45 s, so a node needs to see two attempts.
            let span = 2 * Self.waits + Self.reporting
            guard min(age, world.now - brokenAt) > span else { return }
            for node in world.nodes where !node.isCutOff && world.now - node.changedAt > span && server.condition != .loses {
                let report = node.delivery.reports(at: world.instant)[position]
                let isSaid = !report.failingReceivers.isEmpty
                if isSaid { reached.insert(.receiverIsReported) }
                expect(isSaid || !server.condition.isReadable, "the receiver refuses \(name) in silence", world)
            }
        } else if alert["severity"] == "critical" || !server.model.notifier.failing.contains("tickets") {
            // Only a story breaks `tickets` alone.
            expect(
                world.now - world.receiversChangedAt <= Self.waits,
                "nobody is notified of \(name) by Alertmanager \(position), which \(server.condition)", world)
        }
    }

    private mutating func expect(_ holds: Bool, _ violation: @autoclosure () -> String, _ world: DeliverySimulation) {
        if !holds { violations.append("at \(world.now / 1_000) s: \(violation())") }
    }
}
