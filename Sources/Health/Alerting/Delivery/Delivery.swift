public import ClusterHealth
public import RaftCore
public import StatusDocuments

/// Decides every request that a node sends to its Alertmanagers, except those for silences and for `alerts test`. It reads no clock, so the
/// simulation runs the same code as production.
///
/// The code that owns a `Delivery` has four duties:
///
/// 1. Twice a second, call `observe`. On a leader, also check the leadership, and call `lead` if that passes.
/// 2. After any other call, and several times a second, start all `requests` at once.
/// 3. Call `finish` for each.
/// 4. After `lead`, transfer the leadership to a `successor`, if there is one. Put `describe` into the node's sample.
///
/// If that code may make the Alertmanagers reload their configuration, it also calls `reloads` whenever it calls `requests`.
public struct Delivery: Sendable {
    private var couriers: [Courier]
    private var standing: Standing?
    private var leader: LeaderAlerts?
    /// For each Alertmanager, the alerts that this node posts while it stands in for a missing leader. They are its `QuorumNoLeader` and
    /// the former leader's alerts.
    private var standIns: [[Alert]]
    private var alarm: LeaderlessAlarm = LeaderlessAlarm()
    private var receivers: ReceiverWatch
    /// The recent pages whose delivery is being checked, oldest first. Each page has its own deadline, so that later outages do not
    /// postpone the check of an earlier page.
    private var pages: [DuePage] = []
    private var handover: Handover
    /// Set while this node has a view and believes that it leads, but no leadership check passes. The node posts no alerts meanwhile.
    private var unconfirmed: Trouble?
    /// When this node noticed that it has no view. Nil while it has one.
    private var searchesSince: MonotonicInstant?

    /// What a node knows of its cluster.
    public struct Standing: Sendable {
        public let sender: AlertSender
        /// Whether the node believes that it is the leader. A call of `lead` confirms that.
        public let isLeader: Bool
        public let hasView: Bool
        /// The members that the node does not reach. Nil unless the node has lacked a view for longer than an election or a start takes.
        public let unreachedWithoutView: [String]?
        /// Whether the node reaches a majority of the voters. It can still lack a view then, as when votes are split or disks hang.
        public var reachesMajority: Bool = false
        let healing: HealingDocument?
        /// The wall-clock time of the last round in the node's latest view.
        let lastRound: WallTime?
        let targets: [Target]

        public init(
            sender: AlertSender, isLeader: Bool, hasView: Bool, unreachedWithoutView: [String]?, lastView: ClusterHealthView,
            healing: HealingDocument? = nil
        ) {
            self.healing = healing
            lastRound = lastView.wallTime
            targets = lastView.targetSet.targets
            self.sender = sender
            self.isLeader = isLeader
            self.hasView = hasView
            self.unreachedWithoutView = unreachedWithoutView
        }
    }

    /// How long a passed leadership check is valid. A leader that was deposed or frozen stops posting after this time.
    private static let confirmationLasts: Duration = .seconds(3)
    /// How long a node must lack a view before it pages that there is no leader. A machine that was frozen wakes up with an old view, and
    /// the last heartbeat that it read has expired. It must not page before its peers have had time to reach it again.
    private static let shortestSearch: Duration = .seconds(12)
    /// How long Alertmanager may keep retrying a stale notification. This is the `group_interval` of the bundled routes for pages.
    private static let staleCopiesLast: Duration = .seconds(60)

    public init(alertmanagers: Int, at now: MonotonicInstant) {
        couriers = Array(repeating: Courier(), count: alertmanagers)
        standIns = Array(repeating: [], count: alertmanagers)
        handover = Handover(at: now)
        receivers = ReceiverWatch(alertmanagers: alertmanagers, at: now)
    }

    // MARK: Inputs

    public mutating func observe(_ standing: Standing, at now: MonotonicInstant) {
        self.standing = standing
        searchesSince = standing.hasView ? nil : searchesSince ?? now
        inheritStreaks(standing.sender, at: now)
        let isUnconfirmed: Bool = standing.isLeader && standing.hasView && !isConfirmed(at: now)
        unconfirmed =
            isUnconfirmed ? Trouble("this node's leadership checks fail, so it posts nothing", since: now, after: unconfirmed) : nil
        // A leader that has lacked a view for longer than an election takes acts like any other node without a view.
        let hasLongLackedView: Bool = !standing.hasView && standing.unreachedWithoutView != nil
        let cannotLead: Bool = !standing.isLeader || hasLongLackedView
        if leader != nil, cannotLead {
            leader = nil
            handover.lostLeadership(at: now)
            for position in couriers.indices { couriers[position].begin() }
        }
        let hasFreshView: Bool = standing.hasView && standing.unreachedWithoutView == nil
        if hasFreshView { alarm.sawRound(at: standing.lastRound, listed: listed, now) }
        guard leader == nil else { return alarm.end() }
        let hasLeader: Bool = standing.hasView || couriers.contains { $0.heartbeat.countsUntil.map { now < $0 } ?? false }
        if hasLeader { alarm.end() }
        let hasSearchedLongEnough: Bool = searchesSince.map { now - $0 >= Self.shortestSearch } ?? false
        for position in couriers.indices {
            if hasLeader {
                standDown(at: position, at: now)
            } else if let unreached = standing.unreachedWithoutView, hasSearchedLongEnough {
                standIn(at: position, standing, unreached: unreached, at: now)
            }
        }
    }

    /// Handles a leadership check that has passed.
    ///
    /// - Parameter evaluate: passes the check's view to the rules. It is not called during the pause after a slow evaluation. For a view
    ///   that the rules have already seen, it is called only if a read has found alerts to adopt.
    public mutating func lead(_ check: LeadershipCheck, at now: MonotonicInstant, evaluate: (inout AlertRules) -> Void) {
        guard let standing else { return }
        if leader?.term != check.term {
            leader = LeaderAlerts(term: check.term, sender: standing.sender, alertmanagers: couriers.count, at: now)
            for position in couriers.indices {
                let alarms: [Alert] = couriers[position].poster.outbox.records.map(\.alert).filter { $0.name == .noLeader }
                couriers[position].begin()
                couriers[position].poster.outbox.hold(alarms, haveArrived: true, at: now)
                standIns[position] = []
            }
        }
        let findings: ReceiverFindings = findings(at: now)
        let isBacklogged: Bool = couriers.allSatisfy(\.poster.outbox.isBacklogged)
        guard let decision = leader?.confirm(check, findings, isBacklogged: isBacklogged, at: now, evaluate: evaluate), let leader,
            let firing = leader.firing
        else {
            return
        }
        // An Alertmanager that has been running since an alert ended has received the resolved alert. One Alertmanager is enough to notify
        // the receivers, so the longest uptime counts.
        let uptime: Duration = couriers.compactMap { $0.uptime(at: now) }.max() ?? .zero
        let recalled: [PastOutages.Page] = decision.recalled.filter { $0.earlyEnd.map { $0 > uptime } ?? true }
        for position in couriers.indices {
            for one in decision.found {
                couriers[position].poster.outbox.hold(one.alerts, haveArrived: one.alertmanager == position, at: now)
            }
            if decision.isNews || couriers[position].poster.outbox.hasUndecided {
                couriers[position].poster.outbox.update(firing, at: now, ending: leader.rules.finalResolve)
            }
            if let wall = leader.rules.annotator.reading.view.wallTime { couriers[position].recall(recalled, wall: wall, at: now) }
        }
    }

    /// Call this when `lead` has returned. A slow evaluation is then followed by a pause, which leaves time for the posts.
    public mutating func finishTurn(at now: MonotonicInstant) { leader?.finishTurn(at: now) }

    public mutating func requests(at now: MonotonicInstant) -> [DeliveryRequest] {
        guard let standing else { return [] }
        return couriers.indices.flatMap { position in
            let duty: Courier.Duty = duty(at: position, at: now)
            let mayPost: Bool = leader.map { duty == .lead && $0.firing != nil } ?? true
            return couriers[position].requests(
                to: position, duty, standing.sender, targets: standing.targets, receivers: receivers, mayPost: mayPost, at: now)
        }
    }

    /// The Alertmanagers that should reload their configuration, because they were unreachable and have just received the alerts that they
    /// missed. Each is reported once.
    ///
    /// A notification keeps its own copy of the alerts while it waits for peers or retries, so resolving an alert does not stop it. A
    /// reload cancels the notification, and starts again with the current alerts. No page is lost, because another Alertmanager has had all
    /// alerts meanwhile.
    public mutating func reloads(at now: MonotonicInstant) -> [Int] {
        guard isConfirmed(at: now), leader?.hasJudgedAll == true else { return [] }
        func isAboutOutage(_ alert: Alert) -> Bool { alert.name?.isOutage == true || alert.warning?.standsInForPage == true }
        return couriers.indices.filter { position in
            // In Alertmanager before 0.30, a reload can wrongly close an incident at the pager (`ReceiverSite.reloadsWholeGroups`). So
            // postpone its reload while an alert about an outage fires. The delay is often short, because that alert is often about the
            // Alertmanager's own machine, which has just returned.
            let hasOutage: Bool = couriers[position].poster.outbox.records.contains { $0.isFiring && isAboutOutage($0.alert) }
            let mayCloseIncident: Bool = hasOutage && !receivers.sites[position].reloadsWholeGroups
            guard !mayCloseIncident else { return false }
            guard let absence = couriers[position].takeEndedAbsence(), now - absence.upperBound < Self.staleCopiesLast else { return false }
            // Do not reload while a receiver of pages fails at another Alertmanager. After a reload, a hanging notification may be mistaken
            // for a leftover of the old configuration. The failure would then go unnoticed, and the heartbeat would not be inhibited.
            let others: [ReceiverSite] = couriers.indices.filter { $0 != position }.map { receivers.sites[$0] }
            let doesPagerFailElsewhere: Bool = others.flatMap(\.pagers).contains { $0.acute?.isFailing == true }
            guard !doesPagerFailElsewhere else { return false }
            let hasAnotherWorkedMeanwhile: Bool = couriers.contains { $0.pulse.worked?.contains(absence.lowerBound) == true }
            return hasAnotherWorkedMeanwhile
        }
    }

    /// - Parameter wall: this node's wall clock, which is used if the response has no `Date` header.
    public mutating func finish(_ request: DeliveryRequest, _ outcome: DeliveryOutcome, at now: MonotonicInstant, wall: WallTime) {
        let position: Int = request.alertmanager
        if case .inspect = request.action { return finishInspection(outcome, at: position, now) }
        if case .listed(let alerts) = outcome { notePages(among: alerts, at: position, now) }
        // A leader handles the response as a leader even if its leadership check is late, so that it does not miss a restart of
        // Alertmanager.
        let duty: Courier.Duty = leader == nil ? duty(at: position, at: now) : .lead
        guard let listing = couriers[position].finish(request, outcome, duty, at: now, wall: wall) else { return }
        leader?.take(listing, from: position, at: now)
        // A node that stands in for a missing leader renews the alerts that the last leader left in Alertmanager. It does not check them
        // against its own view, which may be old, because a lack of data must not resolve an alert.
        let standsInWithoutHeartbeat: Bool = duty == .standIn && couriers[position].heartbeat.listed == nil
        guard standsInWithoutHeartbeat, case .found(let left) = listing else { return }
        standIns[position] = LeaderAlerts.distinct(standIns[position] + left)
        couriers[position].poster.outbox.update(standIns[position], at: now) { $0 }
    }

    /// The follower to which this leader should hand over, because no Alertmanager accepts its posts. Call it right after `lead`.
    public mutating func successor(of own: NodeID, in view: ClusterHealthView, at now: MonotonicInstant) -> NodeID? {
        handover.successor(of: own, in: view, acceptedAt: couriers.compactMap(\.acceptedAt).max(), at: now)
    }

    // MARK: What others learn

    /// Fills in the fields of this node's sample that tell the leader whether this node could page in its place.
    public func describe(in sample: inout HealthSample, at now: MonotonicInstant) {
        sample.reachesAlertmanager = couriers.contains { Handover.isSteady($0.pulse.worked, at: now) }
        sample.hasHandedOver = handover.isRecent(at: now)
    }

    public func reports(at now: MonotonicInstant) -> [DeliveryReport] {
        couriers.indices.map { DeliveryReport(couriers[$0], sender: unconfirmed, receivers, position: $0, at: now) }
    }

    /// Whether `inspection` shows that the Alertmanager at `position` has pinged a peer successfully since the last periodic inspection.
    public func hasNewPings(_ inspection: Inspection, at position: Int) -> Bool { receivers.hasNewPings(inspection, at: position) }

    /// Whether pages fail. True if the default pagers (`ReceiverRoles.paging`) fail at every Alertmanager that accepts this node's posts,
    /// and also while `QuorumPagesFailing` still fires.
    public func doPagesFail(at now: MonotonicInstant) -> Bool {
        findings(at: now).doAllPagesFail || listed.contains { $0.name == .pagesFailing }
    }

    /// The cluster's alerts that cannot be derived from a view, as listed by the Alertmanagers that can be read.
    public var listed: [Alert] { couriers.filter { $0.read.trouble == nil }.flatMap(\.watched) }

    /// The Alertmanagers to which this node is posting `QuorumNoLeader`.
    public var alarmed: [Int] { standIns.indices.filter { !standIns[$0].isEmpty } }

    /// Whether this follower sees that the leader posts with different alert settings, or does not post at all.
    public func settingsDiffer(at now: MonotonicInstant) -> Bool {
        guard leader == nil, let sender = standing?.sender else { return false }
        let agreements: [Bool] = couriers.filter { $0.read.trouble == nil }.compactMap { courier in
            if let listed = courier.heartbeat.listed { return sender.hasSettings(of: listed.alert) }
            return courier.heartbeat.missingSince.flatMap { now - $0 > Courier.interval * 4 ? false : nil }
        }
        return !agreements.isEmpty && !agreements.contains(true)
    }

    // MARK: Receivers

    private mutating func inheritStreaks(_ sender: AlertSender, at now: MonotonicInstant) {
        for courier in couriers {
            guard let listed = courier.heartbeat.listed, let posted = courier.heartbeat.newest, let clock = courier.clock else { continue }
            let age: Int64 = posted.wall.age(at: clock.time(1, from: now))
            receivers.inherit(from: listed.alert, postedAt: now + .milliseconds(-age), sender, at: now)
        }
    }

    private mutating func finishInspection(_ outcome: DeliveryOutcome, at position: Int, _ now: MonotonicInstant) {
        couriers[position].finishInspection()
        let inspection: Inspection =
            switch outcome {
            case .inspected(let found): found
            case .failed(let cause): Inspection(counters: .failure(cause))
            case .accepted, .listed: Inspection(counters: .failure(DeliveryFailure(text: "its response has no counters")))
            }
        receivers.take(inspection, from: position, isSteady: Handover.isSteady(couriers[position].pulse.worked, at: now), at: now)
    }

    private mutating func notePages(among listed: [ListedAlert], at position: Int, _ now: MonotonicInstant) {
        guard let standing, standing.hasView, let clock = standing.lastRound, let pagers = receivers.sites[position].roles?.paging else {
            return
        }
        guard let page = DuePage(among: listed, after: pages.last, pagers: pagers, hold: standing.sender.hold, clock: clock, at: now) else {
            return
        }
        pages = pages.suffix(DuePage.maximumKept) + [page]
    }

    private func findings(at now: MonotonicInstant) -> ReceiverFindings {
        receivers.findings(
            among: couriers.indices.filter { couriers[$0].pulse.trouble?.lasting(at: now) == nil }, pages: pages, at: now)
    }

    // MARK: Without a leader

    private func isConfirmed(at now: MonotonicInstant) -> Bool { leader.map { now < $0.confirmedAt + Self.confirmationLasts } ?? false }

    private func duty(at position: Int, at now: MonotonicInstant) -> Courier.Duty {
        if isConfirmed(at: now) { return .lead }
        return !standIns[position].isEmpty ? .standIn : standing?.hasView == true ? .follow : .look
    }

    /// Posts `QuorumNoLeader` to one Alertmanager. If the node cannot read that Alertmanager, it would not see the heartbeat of a leader
    /// elsewhere. It posts the alert even then, because a needless page is better than a lost one.
    private mutating func standIn(at position: Int, _ standing: Standing, unreached: [String], at now: MonotonicInstant) {
        if standIns[position].isEmpty {
            // Wait until Alertmanager has accepted posts for a while, because it may just have restarted. A leader needs one
            // `Courier.interval` to post its heartbeat again, and this node needs one read to see it.
            guard let worked = couriers[position].pulse.worked, now - worked.lowerBound > Courier.interval + .seconds(2) else { return }
            couriers[position].readAgain()
        }
        guard let clock = couriers[position].clock?.time(0, from: now) else { return }
        let since: String = alarm.identity(listed: listed, heartbeats: couriers.compactMap(\.heartbeat.newest), clock: clock, at: now)
        let canRead: Bool = couriers[position].read.trouble == nil
        let own: Alert = standing.sender.noLeader(
            unreached: unreached, reachesMajority: standing.reachesMajority, healing: standing.healing, canRead: canRead
        ).identified(by: since)
        guard !standIns[position].contains(own) else { return }
        standIns[position] = LeaderAlerts.distinct([own] + standIns[position].filter { $0.labels != own.labels })
        couriers[position].poster.outbox.update(standIns[position], at: now) { $0 }
    }

    private mutating func standDown(at position: Int, at now: MonotonicInstant) {
        guard !standIns[position].isEmpty else { return }
        standIns[position] = []
        couriers[position].poster.outbox.forget { $0.name != .noLeader }
        couriers[position].poster.outbox.update([], at: now) { $0 }
    }
}

/// A leadership check (ReadIndex) that has passed, with the log index of the view that it returned.
public struct LeadershipCheck: Sendable {
    let term: Term
    let index: LogIndex
    let startedAt: MonotonicInstant

    public init(term: Term, index: LogIndex, startedAt: MonotonicInstant) {
        self.term = term
        self.index = index
        self.startedAt = startedAt
    }
}
