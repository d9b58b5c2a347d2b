/// The extra probes that the view requests from each prober.
public struct ExtraProbes: Equatable, Sendable {
    /// The probes that pages wait for, sorted by target.
    public let awaited: [WantedProbe]
    /// The targets whose pages are about to become due, sorted by ID. Each is probed once more when it enters this list, because it may
    /// have been repaired since its last probe. That probe looks its names up afresh. The page does not wait for it.
    public let rechecks: [TargetID]

    /// How long before its page is due a target enters `rechecks`. This leaves time to schedule the probe, confirm its result with a second
    /// probe, report to the leader and commit a round.
    fileprivate static let leadMilliseconds: UInt64 = 12_000

    public init(awaited: [WantedProbe] = [], rechecks: [TargetID] = []) {
        self.awaited = awaited
        self.rechecks = rechecks
    }

    /// - Parameter holds: the holds of the last round, which the view does not keep.
    /// - Complexity: as `wantedProbes`.
    public init(of view: ClusterHealthView, holds: PageHolds) {
        var planner: ExtraProbePlanner = ExtraProbePlanner()
        self = planner.plan(view, holds: holds)
    }
}

/// Works out the `ExtraProbes` of one view after another. It reads the open outages only if an input has changed, or a deadline has passed.
public struct ExtraProbePlanner: Sendable {
    private var rest: Rest?

    private struct Rest {
        var inputs: OutageInputs
        let holds: PageHolds
        let lastRepeat: ClusterTime?
        let deadlines: Deadlines
        let probes: ExtraProbes
    }

    public init() {}

    public mutating func plan(_ view: ClusterHealthView, holds: PageHolds) -> ExtraProbes {
        guard let time = view.clusterTime else { return ExtraProbes() }
        let later: ClusterTime = ClusterTime(milliseconds: time.milliseconds &+ ExtraProbes.leadMilliseconds)
        let inputs: OutageInputs? = OutageInputs(view)
        if let inputs, let known = rest, known.holds == holds, known.lastRepeat == view.lastRepeat, known.deadlines.lasts(until: later),
            known.inputs == inputs
        {
            rest?.inputs = inputs
            return known.probes
        }
        var deadlines: Deadlines = Deadlines(at: later)
        let probes: ExtraProbes = ExtraProbes(awaited: view.wantedProbes, rechecks: view.targetsThatPage(by: &deadlines, holds: holds))
        rest = inputs.map { Rest(inputs: $0, holds: holds, lastRepeat: view.lastRepeat, deadlines: deadlines, probes: probes) }
        return probes
    }
}

extension ClusterHealthView {
    /// The targets whose pages may be due at the time of `deadlines`.
    fileprivate func targetsThatPage(by deadlines: inout Deadlines, holds: PageHolds) -> [TargetID] {
        guard let ledger = uptime?.targets else { return [] }
        let rule = PageRule(holds: holds, restsOnProbes: true, time: deadlines.time)
        return ledger.open.compactMap { index in
            let id = TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id))
            guard let details = ledger.tracks[index].details, details.page == nil, !details.isCovered, details.wait != .maintenance,
                let position = targetSet.position(of: id)
            else { return nil }
            let row: TargetRow = targetSet.rows[position]
            let situation = PageRule.Situation(
                isInMaintenance: false, hasData: true, isFlapping: deadlines.isWithin(row.flappingMilliseconds, of: row.storedChanges.at),
                intervalMilliseconds: targetSet.targets[position].intervalMilliseconds,
                ownHoldMilliseconds: targetSet.ownHolds.milliseconds(at: position))
            return rule.mayPageWithoutNewProbe(details, situation, &deadlines) ? id : nil
        }
    }
}
