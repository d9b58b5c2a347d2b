import Alerting
import ClusterHealth

/// Whatever has been down for 15 minutes has reached its own owner, as a page or a warning. Nothing that another target does excuses that.
/// And what is repaired 12 s before its hold ends does not page.
///
/// It reads the verdicts, the site and what the first Alertmanager has sent. It asks nothing of the decisions about pages.
struct OwnerChecks {
    private(set) var violations: [String] = []
    private var subjects: [String: Subject] = [:]
    private var counted: Int = 0
    private var leaderlessAt: Int64 = .min

    /// A host under all of its names, or a member.
    private struct Subject {
        var downSince: Int64?
        var upSince: Int64 = 0
        /// The alerts that its owner has been notified of in this outage, and has got no resolve for.
        var open: Set<[String]> = []
        /// For how long it has been down without such an alert, and without an excuse.
        var unheard: Int64 = 0
        /// A member's times away add up until it has run for ten minutes.
        var away: Int64 = 0
        /// When it was last anything but plainly healthy or plainly dead, or was edited.
        var unclearAt: Int64 = .min
        var brokenAt: Int64 = .min
        /// When a probe of it would last have failed, and when it or its way last flapped.
        var failingAt: Int64 = .min
        var flappingAt: Int64 = .min
        var host: Site.Host?
    }

    private enum Verdict {
        case up, down, inMaintenance, noData
    }

    static let waiting: String = "QuorumServerWaiting"
    private static let limit: Int64 = 900_000
    /// A shorter absence may end within the hold and the route's waits.
    private static let shortestAbsence: Int64 = 110_000
    /// Alertmanager tries a warning again after its `group_interval`.
    private static let retry: Int64 = 302_000
    /// For a new leader's first read, and a resolve that is posted again.
    private static let settling: Int64 = 90_000

    mutating func look(at site: Site, in world: DeliverySimulation) {
        takeNotifications(site, world)
        guard world.leader != nil else { return leaderlessAt = world.now }
        var verdicts: [String: [Verdict]] = [:]
        let targetSet: TargetSet = world.recorder.targetSet
        for (row, target) in zip(targetSet.rows, targetSet.targets) where !target.name.hasPrefix("z") {
            let isInMaintenance: Bool = targetSet.maintenance(of: row.id, at: world.time(world.now)) != nil
            let hasData: Bool = !targetSet.isBlind && !row.hasNoData && row.isUp != nil
            verdicts[site.host(of: target).name, default: []].append(
                isInMaintenance ? .inMaintenance : !hasData ? .noData : row.isUp == true ? .up : .down)
        }
        for host in site.hosts {
            guard let own = verdicts[host.name] else { continue }
            follow(host, world)
            if site.problem(of: host) != nil { subjects[host.name]?.failingAt = world.now }
            if ([host] + site.ancestors(of: host)).contains(where: { $0.flapping != nil }) { subjects[host.name]?.flappingAt = world.now }
            follow(host.name, [.down, .noData, .up].first(where: own.contains) ?? .inMaintenance, isMember: false, world)
        }
        for member in world.members { follow(member.name, member.downSince == nil ? .up : .down, isMember: true, world) }
        for stored in world.servers[0].model.firing(at: world.clock(of: 0)) { look(at: stored.alert, site, world) }
    }

    private mutating func takeNotifications(_ site: Site, _ world: DeliverySimulation) {
        let sent: [NotifierModel.Notification] = world.servers[0].model.notifier.sent
        for notification in sent[counted...] {
            for alert in notification.resolved { subjects[alert.who]?.open.remove(alert.identity) }
            for alert in notification.firing where subjects[alert.who]?.downSince != nil {
                let isAboutHost: Bool = alert.name == .serverDown || alert["alertname"] == Self.waiting
                guard alert.name == .nodeDown || isAboutHost && notification.group.contains(site[alert.who].team) else { continue }
                subjects[alert.who]?.open.insert(alert.identity)
                if alert.name == .serverDown { checkNeed(of: alert, world) }
            }
        }
        counted = sent.count
    }

    /// A target that responds once and then fails looks like one with a rate limit, which gets no extra probe.
    private mutating func checkNeed(of page: Alert, _ world: DeliverySimulation) {
        guard let subject = subjects[page.who], let since = subject.downSince, world.outage(of: page) ?? -1 >= since - 2_000 else { return }
        let isRepairedInTime: Bool = subject.failingAt < since + Int64(world.holds.usualMilliseconds) - 12_000
        guard isRepairedInTime, max(leaderlessAt, subject.flappingAt) < since else { return }
        report("\(page.who) pages, although it was repaired within its hold", world)
    }

    private mutating func follow(_ name: String, _ verdict: Verdict, isMember: Bool, _ world: DeliverySimulation) {
        var subject: Subject = subjects[name] ?? Subject()
        defer { subjects[name] = subject }
        switch verdict {
        case .noData: return
        case .inMaintenance: subject.unheard = 0
        case .up:
            if subject.downSince != nil { subject.upSince = world.now }
            (subject.downSince, subject.open, subject.unheard) = (nil, [], 0)
            if world.now - subject.upSince > 590_000 { subject.away = 0 }
        case .down:
            let since: Int64 = subject.downSince ?? world.now
            subject.downSince = since
            if isMember { subject.away += 1_000 }
            let isSilenced: Bool = world.story.silenced[name] != nil && world.receipts.silencedAt[name] ?? -1 >= since
            guard subject.open.isEmpty, !isSilenced else { return subject.unheard = 0 }
            guard world.broken["pager"] == nil else { return }
            subject.unheard += 1_000
            let isLong: Bool = subject.unheard >= Self.limit || subject.away >= Self.limit && subject.unheard >= Self.shortestAbsence
            // A restart begins the route's waits again.
            let isSettled: Bool =
                world.now - world.receiversChangedAt > Self.retry && (!isMember || world.now - world.servers[0].changedAt > Self.settling)
            if isLong, isSettled { report("the owner of \(name) has not heard that it is down since \(since / 1_000) s", world) }
        }
    }

    private mutating func follow(_ host: Site.Host, _ world: DeliverySimulation) {
        var subject: Subject = subjects[host.name] ?? Subject()
        let former: Site.Host = subject.host ?? host
        let isEdited: Bool = (former.moves, former.renames) != (host.moves, host.renames) || former.isInMaintenance && !host.isInMaintenance
        let isBrief: Bool = former.fault != host.fault && host.faultChangedAt - former.faultChangedAt < 60_000
        let isPartlyBroken: Bool = host.fault != nil && host.fault != .dead
        if isEdited || isBrief || isPartlyBroken || host.hasSecondName || host.severity != "critical" { subject.unclearAt = world.now }
        if host.fault != nil { subject.brokenAt = world.now }
        subject.host = host
        subjects[host.name] = subject
    }

    /// No alert outlasts its outage, and a host that is only cut off by a dead gateway never pages.
    private mutating func look(at alert: Alert, _ site: Site, _ world: DeliverySimulation) {
        guard alert.name == .serverDown || alert["alertname"] == Self.waiting, let subject = subjects[alert.who] else { return }
        guard let since = subject.downSince else {
            let changedAt: Int64 = max(subject.upSince, world.leaderSince, world.servers[0].changedAt)
            if world.now - changedAt > Self.settling { report("\(alert["alertname"]) outlasts the outage of \(alert.who)", world) }
            return
        }
        guard alert.name == .serverDown, world.outage(of: alert) ?? -1 >= since else { return }
        let chain: [Site.Host] = [site[alert.who]] + site.ancestors(of: site[alert.who])
        let doubts: [Int64] = chain.compactMap { subjects[$0.name]?.unclearAt } + [subject.brokenAt, leaderlessAt]
        if doubts.allSatisfy({ $0 < since - 600_000 }) { report("\(alert.who) pages, although only its way is dead", world) }
    }

    private mutating func report(_ violation: String, _ world: DeliverySimulation) {
        violations.append("at \(world.now / 1_000) s: \(violation)")
    }
}
