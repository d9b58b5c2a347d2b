import RaftCore

extension OutageRound {
    /// A new estimate of a recovery's time is ignored unless it is later by more than this, because reports are about a second old.
    private static let recoveryPrecisionMilliseconds: Int64 = 2_000

    /// Plans the `OutageRound` of the leader's next round.
    ///
    /// - Parameters:
    ///   - reports: the probers' fresh reports.
    ///   - time: the cluster time of the round.
    /// - Complexity: O(open outages × reports × log targets)
    public init(after view: ClusterHealthView, holds: PageHolds, reports: [TargetReport], at time: ClusterTime) {
        self.init(holds: holds)
        examine(nil, after: view, reports: reports, at: time)
    }

    /// Adds what the reports say about open outages.
    ///
    /// - Parameter chosen: the targets to examine, ascending. Nil for all.
    /// - Returns: the targets whose result depends on the time, or on more than the reports' `outline`, ascending.
    @discardableResult
    mutating func examine(_ chosen: [TargetID]?, after view: ClusterHealthView, reports: [TargetReport], at time: ClusterTime) -> [TargetID]
    {
        masksPages = true
        keepsMembers = view.member(below: FeatureLevel.lineage) == nil
        guard let ledger = view.uptime?.targets, !ledger.open.isEmpty, !view.targetSet.isBlind else { return [] }
        let all: ProberSet = ProberSet(names: nil, in: view.membership)
        let ready: [TargetReport] = reports.filter { $0.isReady && all.voters.contains($0.observer) }
        let items: [OpenOutages.Item]? = chosen?.compactMap { id in
            ledger.details(of: id).flatMap { details in
                view.targetSet.position(of: id).map { OpenOutages.Item(position: $0, details: details) }
            }
        }
        let weighed: [TargetID] = weigh(ready, for: items ?? OpenOutages(undecided: view).targets, after: view, all: all, at: time)
        var recovering: [TargetID] = []
        let open: [Int] = chosen?.compactMap { ledger.tracks.position(of: UInt64($0.rawValue), by: \.id) } ?? ledger.open
        let now: Int64 = ledger.timeline.now + Int64(clamping: time.millisecondsSince(view.clusterTime ?? time)).packable
        for index in open where notes.count < Self.maximumNotes && ledger.tracks[index].isDown {
            let id: TargetID = TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id))
            guard let details = ledger.tracks[index].details, let position = view.targetSet.position(of: id) else { continue }
            let set: ProberSet = view.targetSet.proberNames(at: position).map { ProberSet(names: $0, in: view.membership) } ?? all
            guard let observation = Observation(of: id, details, in: ready, set) else { continue }
            if case .responds = observation { recovering.append(id) }
            let isNews: Bool =
                switch observation {
                case .fails(let reason): details.isUnconfirmed || details.respondsAgain || reason != details.lastReason
                case .responds(let tenths):
                    details.recoveredAt.map { now - 100 * Int64(tenths) > $0 + Self.recoveryPrecisionMilliseconds } ?? true
                }
            if isNews { notes.append(Note(id, observation)) }
        }
        return weighed.merging(recovering)
    }
}

extension OutageRound.Observation {
    /// What most probers see of a target that is down. Nil if too few probers can tell, or if the verdict "up" is about to follow.
    fileprivate init?(of target: TargetID, _ details: Outage.Details, in reports: [TargetReport], _ set: ProberSet) {
        var reaching: Int = 0
        var outdated: Int = 0
        var recoveries: [Int32] = []
        var problems: [TargetProblem] = []
        for report in reports where report.covers(target) {
            guard let exception = report.exception(for: target) else {
                reaching += 1
                continue
            }
            guard exception.stage != .unprobed else { continue }
            if let tenths = exception.recoveryTenths {
                recoveries.append(tenths)
            } else if exception.isFromMaintenance {
                outdated += 1
            } else {
                problems.append(exception.problem)
            }
        }
        let voting: Int = reaching + outdated + recoveries.count + problems.count
        let needed: Int = set.needed(voting: voting)
        guard voting >= needed, reaching < needed else { return nil }
        if reaching + recoveries.count >= needed {
            self = .responds(recoveryTenths: recoveries.sorted(by: >)[needed - reaching - 1])
            return
        }
        guard voting - problems.count < needed else { return nil }
        // The cause changes only if most probers report the same new one.
        let common: TargetProblem? = problems.first { one in problems.count { $0 == one } >= needed }
        self = .fails(reason: common?.label ?? details.lastReason ?? details.reason)
    }
}
