import ClusterHealth
import RaftCore

// The world with a `Site` in place of `targets`: verdicts come from probes, and all holds are those of a new `init`.
extension DeliverySimulation {
    /// - Parameter seed: nil for a world in which only the test changes anything.
    init(_ site: Site, seed: UInt64? = nil) {
        self.init(seed: seed)
        (self.site, targets) = (site, [])
        holds = PageHolds(stopped: .seconds(300))
        for position in servers.indices {
            servers[position].dateAhead = 0
            servers[position].model.notifier.owners = site.hosts.map(\.team)
        }
    }

    mutating func set(_ name: String, fault: Site.Fault?) {
        guard site?[name].fault != fault else { return }
        site?[name].fault = fault
        site?[name].faultChangedAt = now
    }

    /// The member exits by a signal.
    mutating func stop(_ name: String) {
        for position in members.indices where members[position].name == name {
            (members[position].isStopped, members[position].stoppedAt) = (true, now)
        }
        set(name, isDown: true)
    }

    /// Lets a second of flapping and rebooting pass, and of probes.
    mutating func runSite() {
        for host in site?.hosts ?? [] {
            guard let spans = host.flapping else { continue }
            let isDead: Bool = host.fault == .dead
            if now - host.faultChangedAt >= 1_000 * (isDead ? spans.dead : spans.alive) { set(host.name, fault: isDead ? nil : .dead) }
        }
        for member in members {
            guard let spans = member.rebooting else { continue }
            let isAway: Bool = member.downSince != nil
            guard now - member.changedAt >= 1_000 * (isAway ? spans.away : spans.running) else { continue }
            if isAway { set(member.name, isDown: false) } else { stop(member.name) }
        }
        if let site { probers.probe(site, as: recorder, holds: holds, at: instant, wall: wall(now)) }
    }

    /// Commits the operator's edits, and the verdicts.
    mutating func record(_ site: Site) {
        guard leader != nil else { return }
        var change: TargetSetChange = recorder.change(to: site.list, at: time(now)) ?? TargetSetChange()
        if change == TargetSetChange() {
            for (row, target) in zip(recorder.targetSet.rows, recorder.targetSet.targets) {
                let host: Site.Host = site.host(of: target)
                let isWanted: Bool = host.isInMaintenance && target.name == host.firstName
                guard isWanted != (recorder.targetSet.maintenance(of: row.id, at: time(now)) != nil) else { continue }
                change.maintained.append(.init(target: row.id, maintenance: isWanted ? .init(endMilliseconds: 1 << 40, reason: "") : nil))
            }
        }
        let part: TargetSetRound? =
            change == TargetSetChange() ? probers.planner.plan(recorder, time: time(now), at: instant) : TargetSetRound(change: change)
        commit(part, reports: probers.planner.agedReports(at: instant))
        if part != nil { probers.planner.targetSetChanged(at: instant) }
    }

    /// Troubles last long here, and the first Alertmanager only restarts, so that few outages have an excuse.
    mutating func disturbSite() {
        for host in site?.hosts ?? [] where !host.name.hasPrefix("z") { disturb(host) }
        for position in members.indices where chance(once: 900) {
            members[position].rebooting = chance(once: 3) ? nil : (pick([20, 120, 280, 1_000]), pick([30, 200, 560, 700]))
        }
        if chance(once: broken["pager"] == nil ? 6_000 : 200) { set("pager", isBroken: broken["pager"] == nil) }
        if chance(once: 400) {
            let position: Int = pick([0, 1])
            if position == 1 { servers[1].condition = pick([.healthy, .stopped, .loses, .refusesReads]) }
            servers[position].model.restart()
            servers[position].changedAt = now
        }
        if chance(once: 600) { restart(pick([0, 1, 2])) }
        if leader != nil, chance(once: 600) { loseLeader(for: chance(once: 6) ? 130_000 : 1_000) }
    }

    private mutating func disturb(_ host: Site.Host) {
        let name: String = host.name
        let isParent: Bool = site?.hosts.contains { $0.parent == name } == true
        if chance(once: host.fault == nil && host.flapping == nil ? (isParent ? 900 : 1_800) : 1_200) {
            let isHealed: Bool = (host.fault != nil || host.flapping != nil) && !chance(once: 3)
            let spans: (Int64, Int64)? = !isHealed && chance(once: 3) ? (pick([25, 100, 280]), pick([12, 25, 70])) : nil
            site?[name].flapping = spans
            set(name, fault: isHealed ? nil : pick([.dead, .dead, .deaf, .refuses]))
        }
        if host.fault != nil, chance(once: isParent ? 300 : 3_000) { silence(name) }
        if chance(once: 2_000) { unsilence(name) }
        if chance(once: host.isInMaintenance ? 700 : host.fault == nil ? 6_000 : 1_500) { site?[name].isInMaintenance.toggle() }
        if chance(once: host.fault == nil && !host.hasSecondName ? 10_000 : 1_200) { site?[name].hasSecondName.toggle() }
        // A new name and a new address in one edit would be another target.
        guard leader != nil, chance(once: host.fault == nil ? 6_000 : 900) else { return }
        if chance(once: 2) { site?[name].moves += 1 } else { site?[name].renames += 1 }
    }
}
