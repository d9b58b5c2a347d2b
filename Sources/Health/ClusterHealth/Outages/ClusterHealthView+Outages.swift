public import RaftCore

extension ClusterHealthView {
    /// Whether the uptime history keeps `Outage.Details`. It does if the last round had an `OutageRound`.
    public var keepsOutageDetails: Bool { uptime?.keepsDetails ?? false }

    /// The open outage of a target, or nil. An outage stays open if the down target enters maintenance or has no data.
    public func outage(ofTargetAt position: Int) -> Outage.Details? {
        let row: TargetRow = targetSet.rows[position]
        guard row.isUp != true else { return nil }
        let id: UInt64 = UInt64(row.id.rawValue)
        guard !keepsOutageDetails else { return uptime?.targets.track(of: id)?.details }
        return assumed(id, in: uptime?.targets, isDown: row.isUp == false, Outage.Details(row, since: row.sinceWall, heldSince: row.since))
    }

    /// The outage of a member that is down, or that was down before its current maintenance.
    public func outage(ofMember id: NodeID) -> Outage.Details? {
        guard let row = rows[id], row.isUp != true else { return nil }
        guard !keepsOutageDetails else { return uptime?.nodes.track(of: id.rawValue)?.details }
        return assumed(id.rawValue, in: uptime?.nodes, isDown: row.state == .down, Outage.Details(row))
    }

    /// The latest outages of a target, newest first.
    public func outages(ofTargetAt position: Int) -> [Outage] {
        uptime?.targets.outages(of: UInt64(targetSet.rows[position].id.rawValue)) ?? []
    }

    /// Whether an outage of the target has ended after `time`. Also true if the view has no uptime history to rule that out.
    func hasRecovered(targetAt position: Int, after time: WallTime) -> Bool {
        uptime == nil || outages(ofTargetAt: position).contains { $0.end ?? time > time }
    }

    // MARK: Applying

    /// Call this before applying a round. It starts keeping outage details if the round has an `OutageRound`, and otherwise drops them.
    /// `holds` comes from the `OutageRound`, and is nil without one. All replicas switch at the same round, so they reconstruct the same
    /// details from their rows.
    mutating func keepOutageDetails(_ holds: PageHolds?) {
        if holds == nil, keepsOutageDetails { uptime?.dropDetails() }
        guard let holds, !keepsOutageDetails else { return }
        let members: [ClosedPage] = closedPagesOfMembers(holds: holds)
        let targets: [ClosedPage] = closedPagesOfTargets(holds: holds)
        uptime?.nodes.closedPages = members.sorted { $0.closedAt < $1.closedAt }
        uptime?.targets.closedPages = targets.sorted { $0.closedAt < $1.closedAt }
        store(OpenOutages(undecided: self))
    }

    /// Decides which pages are due. Call this after the history has recorded the round's states.
    ///
    /// - Parameter haveTargetsChanged: whether the state of any target may have changed in this round.
    mutating func decidePages(after round: HealthRound, haveTargetsChanged: Bool) {
        guard let outages = round.outages, let time = clusterTime else { return }
        uptime?.forgetClosedPages(at: time)
        let due: OpenOutages? = takeDueOutages(outages, isForced: haveTargetsChanged || !outages.responded.isEmpty, at: time)
        var open: OpenOutages = due ?? OpenOutages(membersOf: self)
        open.masksPages = outages.masksPages
        open.keepsMembers = outages.keepsMembers
        let paged: Int = open.targets.count { $0.details.page != nil }
        if round.targetSet?.change?.changesTargets == true { open.followEdit(of: targetSet, wall: round.wallTime) }
        let ownHolds: OwnHolds = outages.appliesOwnHolds ? targetSet.ownHolds : OwnHolds([])
        let rests: [(position: Int, until: UInt64)] = open.decide(self, outages.holds, ownHolds, restsOnProbes: outages.restsOnProbes)
        store(open)
        guard due != nil else { return }
        pageSchedule.record(rests, in: targetSet, at: time)
        guard haveTargetsChanged || open.targets.count(where: { $0.details.page != nil }) != paged else { return }
        let alerting: [PagingOutage] = open.paging(in: self)
        let mass: MassFailure? =
            alerting.isEmpty
            ? nil : MassFailure(TargetSetOverview(targetSet, at: time), alerting: alerting, after: uptime?.massFailure?.incident)
        uptime?.record(mass, at: time)
    }

    /// The outages for which the rule has to run. Nil if the round decides no target, because it is not forced to, and no page waits.
    private mutating func takeDueOutages(_ round: OutageRound, isForced: Bool, at time: ClusterTime) -> OpenOutages? {
        guard isForced || !pageSchedule.isIdle(at: time), let ledger = uptime?.targets else { return nil }
        let due: OpenOutages = OpenOutages(of: self, dueIn: pageSchedule, at: time)
        // A page that waits is usually among the due ones, so look there first.
        func waits(_ item: OpenOutages.Item) -> Bool {
            ledger.track(of: UInt64(targetSet.rows[item.position].id.rawValue))?.hasWaitingPage(restsOnProbes: round.restsOnProbes) == true
        }
        if isForced || due.targets.contains(where: waits) || ledger.hasWaitingPages(restsOnProbes: round.restsOnProbes) { return due }
        pageSchedule.idle()
        return nil
    }

    private mutating func store(_ open: OpenOutages) {
        guard let time = clusterTime else { return }
        for (id, details) in open.members { uptime?.nodes.set(details, of: id.rawValue, at: time) }
        for item in open.targets { uptime?.targets.set(item.details, of: UInt64(targetSet.rows[item.position].id.rawValue), at: time) }
    }
}

extension Outage.Details {
    init(_ row: TargetRow, since: WallTime, heldSince: ClusterTime) {
        let reason: String = (row.problem ?? .silent).label
        self.init(
            since: since, reason: reason, incident: row.incident ?? row.sinceWall, verdictAt: row.since, verdictWall: row.sinceWall,
            heldSince: heldSince, lastReason: reason)
    }

    init(_ row: MemberRow) {
        self.init(
            since: row.sinceWall, reason: row.downReason?.label ?? "", incident: row.sinceWall, verdictAt: row.since,
            verdictWall: row.sinceWall, heldSince: row.since)
    }
}
