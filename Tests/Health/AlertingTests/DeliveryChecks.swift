import Alerting
import ClusterHealth

/// The promises of docs/delivery.md, judged by what the Alertmanagers have and by the simulated world.
struct DeliveryChecks {
    /// What a batch of runs has to reach.
    enum Premise: CaseIterable {
        case pageArrives, pageArrivesUnread, failureIsReported, resolveArrives, resolveArrivesUnread, leaderCouldRead, leaderCouldNotRead
        case handover, noLeader, allIsWell
    }

    private(set) var violations: [String] = []
    private(set) var reached: Set<Premise> = []
    /// The labels of all alerts that have been sent, with the last term that each Alertmanager got them in.
    private var sent: [[String]: [Int: UInt64]] = [:]
    /// What each Alertmanager had when the leader was elected.
    private var inherited: [[Alert]] = [[], []]
    /// Since when an Alertmanager lacks a target's alert while the leader says nothing.
    private var silentSince: [String: Int64] = [:]
    private var lastHandover: (at: Int64, node: Int)?

    /// After a change, a renewal or the pause after a slow read may have to pass, and a request to time out.
    private static let settling: Int64 = 75_000
    /// For a leader's first read, and a second attempt.
    private static let election: Int64 = 16_000
    private static let prompt: Int64 = 4_000

    mutating func restarted(_ node: Int) { if lastHandover?.node == node { lastHandover = nil } }

    mutating func elected(in world: DeliverySimulation) {
        inherited = world.servers.indices.map { world.servers[$0].model.firing(at: world.clock(of: $0)).map(\.alert) }
    }

    mutating func handedOver(by node: Int, in world: DeliverySimulation) {
        reached.insert(.handover)
        expect(lastHandover.map { world.now - $0.at >= 600_000 } ?? true, "a second handover within ten minutes", world)
        let isServed = world.servers.contains { $0.condition == .healthy && world.now - $0.changedAt > 15_000 }
        expect(!isServed || world.nodes[node].isCutOff || world.now - world.nodes[node].changedAt < 15_000, "a needless handover", world)
        lastHandover = (world.now, node)
    }

    /// A new leader that can read causes no second page. A leader that could not read may still post in the moment of its handover.
    mutating func started(_ request: DeliveryRequest, by node: Int, in world: DeliverySimulation) {
        guard case .post(let postings) = request.action else { return }
        for alert in postings.map(\.alert)
        where alert.name == .serverDown && alert.annotations["outcome"].isEmpty && sent[alert.labels.map(\.value)] == nil {
            sent[alert.labels.map(\.value)] = [:]
            guard let leader = world.leader, leader == node else { continue }
            for (server, left) in zip(world.servers, inherited)
            where left.contains(where: { $0.who == alert.who && $0.annotations["due_since"] == alert.annotations["due_since"] }) {
                expect(!canRead(server, leader, in: world), "a second page for \(alert["member"])", world)
            }
        }
    }

    /// Nothing is resolved during its outage.
    mutating func arrived(_ postings: [Posting], at server: Int, term: UInt64, in world: DeliverySimulation) {
        for posting in postings where posting.alert.name == .serverDown {
            let isResolve = posting.endsAt == posting.startsAt || posting.endsAt.milliseconds <= world.clock(of: server)
            // After a maintenance, the next page has the same labels.
            let isOfEarlierPage = world.targets.contains {
                $0.name == posting.alert.who && $0.interruptedAt > world.time(in: posting.alert.annotations["due_since"]) ?? .max
            }
            expect(
                !isResolve || isOfEarlierPage || !isOngoing(posting.alert, in: world),
                "\(posting.alert["member"]) is resolved during its outage", world)
            guard !isResolve else { continue }
            sent[posting.alert.labels.map(\.value), default: [:]][server] = term
            if let leader = world.leader, inherited[server].contains(where: { $0.labels == posting.alert.labels }) {
                reached.insert(world.servers.contains { canRead($0, leader, in: world) } ? .leaderCouldRead : .leaderCouldNotRead)
            }
        }
    }

    mutating func look(at world: DeliverySimulation) {
        guard let leader = world.leader else { return lookWithoutLeader(at: world) }
        let (node, reports) = (world.nodes[leader], world.nodes[leader].delivery.reports(at: world.instant))
        for (position, server) in world.servers.enumerated() {
            let firing = server.model.firing(at: world.clock(of: position)).filter { $0.alert.name == .serverDown }
            let isSettled = world.now >= max(max(server.changedAt, node.changedAt) + Self.settling, world.leaderSince + Self.election)
            for target in world.targets {
                let own = firing.filter { $0.alert.who == target.name }
                let accepts = isSettled && !node.isCutOff && server.condition.accepts(target.name)
                let ongoing = own.filter { isOngoing($0.alert, in: world) }
                lookAtPage(of: target, ongoing, position, reports[position], accepts: accepts, isSettled: isSettled, world)
                if accepts { lookAtResolves(of: target, own.map(\.alert).filter { !isOngoing($0, in: world) }, position, world) }
            }
            for member in world.members where isSettled && !node.isCutOff && server.condition.accepts(member.name) {
                let hold: UInt32 = member.stoppedAt == member.downSince ? world.holds.stoppedMilliseconds : world.holds.usualMilliseconds
                guard let since = member.downSince, world.now - since > Int64(hold) + Self.prompt else { continue }
                let alerts = server.model.list(only: [.nodeDown], at: world.clock(of: position)).map(\.alert)
                expect(alerts.contains { world.outage(of: $0) == since }, "\(member.name) does not reach Alertmanager \(position)", world)
            }
            if isSettled, !node.isCutOff, server.condition == .healthy, server.dateAhead < 5_000 {
                reached.insert(.allIsWell)
                expect(reports[position].error == nil && reports[position].warning == nil, "a false report: \(reports[position])", world)
            }
        }
        // Whoever can page, does.
        guard node.isCutOff, world.now - max(node.changedAt, world.leaderSince) > 30_000 else { return }
        let isServed = world.servers.contains { $0.condition == .healthy && world.now - $0.changedAt > 30_000 }
        let isAnyAble = world.nodes.contains { !$0.isCutOff && world.now - $0.changedAt > 30_000 }
        expect(!isServed || !isAnyAble || lastHandover.map { world.now - $0.at < 602_000 } ?? false, "no handover", world)
    }

    /// An alert that is due reaches every Alertmanager that would accept it, or the cluster says that it did not.
    private mutating func lookAtPage(
        of target: DeliverySimulation.Subject, _ alerts: [AlertmanagerModel.Stored], _ position: Int, _ report: DeliveryReport,
        accepts: Bool, isSettled: Bool, _ world: DeliverySimulation
    ) {
        let (key, condition) = ("\(position) \(target.name)", world.servers[position].condition)
        guard let page = target.page, case let late = world.now - page.dueAt, late > Self.prompt else {
            return silentSince[key] = nil
        }
        if accepts {
            reached.insert(condition.isReadable ? .pageArrives : .pageArrivesUnread)
            expect(!alerts.isEmpty, "\(target.name) does not reach Alertmanager \(position), which \(condition)", world)
            // A twin that this leader cannot read is not renewed.
            let expiry = alerts.map(\.endsAt).max() ?? .max
            expect(expiry > world.clock(of: position) + 3_450_000, "\(target.name) is not renewed", world)
        }
        guard alerts.isEmpty else { return silentSince[key] = nil }
        let isSaid = report.error != nil || report.warning != nil && (!target.isCritical || !condition.isReadable || !isSettled)
        if isSaid { reached.insert(.failureIsReported) }
        silentSince[key] = isSaid ? nil : silentSince[key] ?? world.now
        // Each change starts the evidence again. Slow responses bring it slowly.
        let start = max(silentSince[key] ?? .max, world.leaderSince, world.servers[position].changedAt)
        let limit: Int64 = isSettled && condition != .loses && condition != .delays && late < 60_000 ? 35_000 : 130_000
        expect(
            isSaid || world.now - start < limit, "\(target.name) is lost in silence at Alertmanager \(position), which \(condition)", world)
    }

    /// Each Alertmanager that lists an alert and accepts posts gets its resolve.
    private mutating func lookAtResolves(
        of target: DeliverySimulation.Subject, _ over: [Alert], _ position: Int, _ world: DeliverySimulation
    ) {
        let server = world.servers[position]
        let isDateRight = server.dateAhead < 5_000
        guard !target.awaitsPage || target.isInMaintenance else { return }
        let dueAt: Int64 = max(target.changedAt, target.interruptedAt, target.page?.dueAt ?? 0)
        guard world.now - dueAt > (isDateRight ? Self.prompt : 30_000), world.now - world.leaderSince > Self.settling else {
            return
        }
        if target.downSince == nil { reached.insert(server.condition.isReadable ? .resolveArrives : .resolveArrivesUnread) }
        for alert in over {
            // Without a list, a leader knows only its own alerts, and cannot see that a resolve was ignored. A delayed post can undo one.
            let isOwn = sent[alert.labels.map(\.value)]?[position] == world.term && target.changedAt > server.changedAt + 15_000
            let isLatest = target.downSince == nil && (world.outage(of: alert) ?? 0) > server.changedAt
            expect(!server.condition.isReadable && !(isOwn && isLatest && isDateRight), "\(target.name) gets no resolve", world)
        }
    }

    private mutating func lookWithoutLeader(at world: DeliverySimulation) {
        silentSince = [:]
        let isAnyAble = world.nodes.contains { !$0.isCutOff && world.now - $0.changedAt > 30_000 }
        // A heartbeat that was stamped ahead lasts longer.
        let isSettled = world.servers.allSatisfy {
            world.now - $0.changedAt > Self.settling && $0.condition != .delays && $0.dateAhead < 5_000
        }
        guard isAnyAble, isSettled, world.now - world.leaderSince > 45_000 else { return }
        for (position, server) in world.servers.enumerated() where server.condition.accepts("") {
            reached.insert(.noLeader)
            expect(
                !server.model.list(only: [.noLeader], at: world.clock(of: position)).isEmpty, "nobody says that there is no leader", world)
        }
    }

    private func canRead(_ server: DeliverySimulation.Server, _ leader: Int, in world: DeliverySimulation) -> Bool {
        server.condition.isReadable && !world.nodes[leader].isCutOff
            && max(server.changedAt, world.nodes[leader].changedAt) < world.leaderSince
    }

    private func isOngoing(_ alert: Alert, in world: DeliverySimulation) -> Bool {
        world.targets.contains { $0.page?.member == alert["member"] && $0.team == alert["team"] && $0.downSince == world.outage(of: alert) }
    }

    private mutating func expect(_ holds: Bool, _ violation: @autoclosure () -> String, _ world: DeliverySimulation) {
        if !holds { violations.append("at \(world.now / 1_000) s: \(violation())") }
    }
}
