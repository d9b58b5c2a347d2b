public import RaftCore

/// The ongoing outages, each with the decision about its page.
///
///     for item in OpenOutages(view, holds: holds).targets where item.details.page != nil { … }
public struct OpenOutages: Equatable, Sendable {
    /// The outages of targets, sorted by position in the target set.
    public private(set) var targets: [Item] = []
    public private(set) var members: NodeMap<Outage.Details> = NodeMap()
    /// Whether `targets` has only the outages that `PageSchedule` has found due. The history has the others.
    private var isPartial: Bool = false
    /// The round's `OutageRound.masksPages`.
    var masksPages: Bool = false
    /// The round's `OutageRound.keepsMembers`.
    var keepsMembers: Bool = false

    public struct Item: Equatable, Sendable {
        /// The target's position in the target set.
        public let position: Int
        public var details: Outage.Details
    }

    /// - Parameter holds: this node's hold times. They are used only if the history keeps no outage details. The history then has no
    ///   decisions about pages either, so this initializer makes them.
    /// - Complexity: O(open outages × log targets), and O(targets) without details.
    public init(_ view: ClusterHealthView, holds: PageHolds) {
        self.init(undecided: view)
        if !view.keepsOutageDetails { decide(view, holds, OwnHolds([]), restsOnProbes: false) }
    }

    /// Collects the outages with the decisions that the history has stored, without running `PageRule`.
    public init(undecided view: ClusterHealthView) {
        self.init(membersOf: view)
        guard view.keepsOutageDetails, let ledger = view.uptime?.targets else {
            targets = view.targetSet.rows.indices.compactMap { position in
                view.outage(ofTargetAt: position).map { Item(position: position, details: $0) }
            }
            return
        }
        targets = Self.items(of: ledger, in: view.targetSet) { _ in true }
    }

    /// Collects the members' outages, and those of the targets that `schedule` finds due. The history must keep details.
    init(of view: ClusterHealthView, dueIn schedule: PageSchedule, at time: ClusterTime) {
        self.init(membersOf: view)
        let targetSet: TargetSet = view.targetSet
        isPartial = true
        targets = view.uptime.map { Self.items(of: $0.targets, in: targetSet) { schedule.isDue($0, in: targetSet, at: time) } } ?? []
    }

    private static func items(of ledger: UptimeLedger, in targetSet: TargetSet, where isIncluded: (_ position: Int) -> Bool) -> [Item] {
        var items: [Item] = []
        ledger.forEachOpen(in: targetSet) { index, position in
            if isIncluded(position), let details = ledger.tracks[index].details { items.append(Item(position: position, details: details)) }
        }
        return items
    }

    init(membersOf view: ClusterHealthView) { for (id, _) in view.rows { members[id] = view.outage(ofMember: id) } }

    /// Replaces the members' outages by those of `view`, whose history must keep details.
    public mutating func followMembers(of view: ClusterHealthView) { members = OpenOutages(membersOf: view).members }

    public func index(of position: Int) -> Int? { targets.position(of: position, by: \.position) }

    public func details(at position: Int) -> Outage.Details? { index(of: position).map { targets[$0].details } }

    /// Like `details(at:)`, but also finds an outage that is not due.
    func details(at position: Int, in view: ClusterHealthView) -> Outage.Details? {
        details(at: position) ?? (isPartial ? view.uptime?.targets.details(of: view.targetSet.rows[position].id) : nil)
    }

    /// Runs the `PageRule` for each outage, as of the view's last round.
    ///
    /// - Returns: for `PageSchedule`, the position of each target, and the time until which the rule would leave its outage as it is.
    @discardableResult
    mutating func decide(
        _ view: ClusterHealthView, _ holds: PageHolds, _ ownHolds: OwnHolds, restsOnProbes: Bool
    ) -> [(position: Int, until: UInt64)] {
        guard let time = view.clusterTime, let wall = view.wallTime else { return [] }
        let rule: PageRule = PageRule(holds: holds, restsOnProbes: restsOnProbes, time: time)
        let masksPages: Bool = self.masksPages
        var deadlines: Deadlines = Deadlines(at: time)
        func decide(_ outage: inout Outage.Details, _ situation: PageRule.Situation, of subject: Target, since: () -> WallTime) {
            rule.decide(&outage, situation, &deadlines)
            guard outage.wait == nil else { return outage.page = nil }
            guard outage.page == nil else { return }
            let overdue: UInt64 = outage.isAssumed ? time.millisecondsSince(outage.heldSince) - rule.hold(of: outage, situation) : 0
            let dueAt: WallTime = WallTime(milliseconds: wall.milliseconds &- Int64(clamping: overdue))
            outage.page = Outage.Page(of: subject, since: since(), dueAt: dueAt, isMasked: masksPages, level: view.targetSet.requiredLevel)
            outage.isUnconfirmed = false
        }
        for (id, row) in view.rows {
            guard var outage = members[id] else { continue }
            outage.lastReason = row.downReason?.label ?? outage.lastReason
            var situation: PageRule.Situation = PageRule.Situation(isInMaintenance: row.state == .maintenance, hasData: row.isUp == false)
            if row.downReason == .stopped {
                let whole: UInt64 = UInt64(holds.stoppedMilliseconds)
                situation.excusedMilliseconds =
                    restsOnProbes ? outage.excuse(of: whole, after: view.uptime?.nodes.outages(of: id.rawValue)) : whole
            }
            decide(&outage, situation, of: Target(name: row.name, address: row.address)) { [since = outage.since] in since }
            members[id] = outage
        }
        var isMost: Bool?
        var pageMembers: PageMembers?
        var rests: [(position: Int, until: UInt64)] = []
        for index in parentsFirst(in: view.targetSet) {
            let item: Item = targets[index]
            var outage: Outage.Details = item.details
            deadlines = Deadlines(at: time)
            let situation: PageRule.Situation = situation(of: item, in: view, rule, ownHolds, &deadlines)
            decide(&outage, situation, of: view.targetSet.targets[item.position]) {
                isMost = isMost ?? TargetSetOverview(view.targetSet, at: time).isMostDown(alerting: paging(in: view))
                // Choose the value of the alert's label `since`. In a mass failure, it is the incident's start. But if the target has
                // recovered and failed again within the incident, use the new outage's start, so that the second alert differs from the
                // first.
                let sharesStart: Bool = isMost == true && !view.hasRecovered(targetAt: item.position, after: item.details.incident)
                return sharesStart ? item.details.incident : item.details.since
            }
            if keepsMembers, item.details.page == nil, outage.page != nil {
                let members: PageMembers = pageMembers ?? PageMembers(view)
                pageMembers = members
                let id: TargetID = view.targetSet.rows[item.position].id
                let member: String = members.member(of: view.targetSet.targets[item.position], id: id, incident: outage.incident)
                outage.page?.subject.name = member
            }
            targets[index].details = outage
            rests.append((item.position, outage == item.details ? deadlines.next : 0))
        }
        return rests
    }

    /// All outages of targets whose pages are due, in no particular order.
    func paging(in view: ClusterHealthView) -> [PagingOutage] {
        var all: [PagingOutage] = targets.compactMap { $0.details.page == nil ? nil : PagingOutage($0) }
        guard isPartial, let ledger = view.uptime?.targets else { return all }
        var next: Int = 0
        ledger.forEachOpen(in: view.targetSet) { index, position in
            while next < targets.count, targets[next].position < position { next += 1 }
            guard next == targets.count || targets[next].position != position else { return }
            if let outage = ledger.tracks[index].paging(at: position) { all.append(outage) }
        }
        return all
    }

    /// Updates the pages with the current labels of their targets. A renamed target's page keeps the former name. Only without
    /// `keepsMembers` does it give that name up when another target takes it.
    ///
    /// - Complexity: O(targets × log renamed)
    mutating func followEdit(of targetSet: TargetSet, wall: WallTime) {
        let formerNames: [String] = targets.compactMap { item in
            item.details.page.flatMap { $0.subject.name == targetSet.targets[item.position].name ? nil : $0.subject.name }
        }.sorted()
        let taken: [String] =
            formerNames.isEmpty || keepsMembers
            ? [] : targetSet.targets.map(\.name).filter { formerNames.position(of: $0) != nil }.sorted()
        for index in targets.indices {
            guard var page = targets[index].details.page else { continue }
            let target: Target = targetSet.targets[targets[index].position]
            let former: Target = page.subject
            if taken.position(of: former.name) != nil { page.subject.name = target.name }
            if !isRoutedAlike(target, former) {
                page.subject.labels = (target.routingLabels + former.labels.filter(\.isSetting)).sorted { $0.name < $1.name }
            }
            if page.subject != former { page.dueAt = wall }
            targets[index].details.page = page
        }
    }

    private func isRoutedAlike(_ target: Target, _ paged: Target) -> Bool {
        masksPages ? target.hasRoutingLabels(maskedFrom: paged) : target.routingLabels == paged.routingLabels
    }

    private func situation(
        of item: Item, in view: ClusterHealthView, _ rule: PageRule, _ ownHolds: OwnHolds, _ deadlines: inout Deadlines
    ) -> PageRule.Situation {
        let targetSet: TargetSet = view.targetSet
        let time: ClusterTime = rule.time
        let row: TargetRow = targetSet.rows[item.position]
        var situation: PageRule.Situation = PageRule.Situation(
            isInMaintenance: targetSet.maintenance(of: row.id, at: time) != nil, hasData: targetSet.isDown(at: item.position),
            isFlapping: deadlines.isWithin(row.flappingMilliseconds, of: row.storedChanges.at),
            intervalMilliseconds: targetSet.targets[item.position].intervalMilliseconds,
            ownHoldMilliseconds: ownHolds.milliseconds(at: item.position))
        if let twin = item.details.twin.flatMap({ targetSet.position(of: TargetID(UInt32(truncatingIfNeeded: $0))) }) {
            situation.doesTwinAlert =
                targetSet.targets[twin].hasSameProbe(as: targetSet.targets[item.position])
                && details(at: twin, in: view)?.page.map { isRoutedAlike(targetSet.targets[item.position], $0.subject) } == true
            // The schedule does not follow twins. A page that is due no longer depends on its twin.
            if item.details.page == nil { deadlines.expire() }
        }
        situation.parent = parent(of: item, in: view, rule, ownHolds)
        if item.details.followsMaintenance, situation.parent.isDown, let ledger = view.uptime?.targets {
            situation.wasLatelyInMaintenance =
                ledger.totals(of: UInt64(row.id.rawValue), last: Int64(PageRule.warningMilliseconds)).maintenance > 0
            if situation.wasLatelyInMaintenance { deadlines.expire() }
        }
        return situation
    }
}
