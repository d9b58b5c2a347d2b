/// The extra probes that the view requests from each prober.
public struct ExtraProbes: Equatable, Sendable {
    /// The probes that pages wait for, sorted by target.
    public let awaited: [WantedProbe]
    /// The targets whose pages are about to become due, sorted by ID. Each is probed once more when it enters this list, because it may
    /// have been repaired since its last probe. That probe looks its names up afresh. The page does not wait for it.
    public let rechecks: [TargetID]

    /// How long before its page is due a target enters `rechecks`. This leaves time to schedule the probe, confirm its result with a second
    /// probe, report to the leader and commit a round.
    private static let leadMilliseconds: UInt64 = 12_000

    public init(awaited: [WantedProbe] = [], rechecks: [TargetID] = []) {
        self.awaited = awaited
        self.rechecks = rechecks
    }

    /// - Parameter holds: the holds of the last round, which the view does not keep.
    /// - Complexity: as `wantedProbes`.
    public init(of view: ClusterHealthView, holds: PageHolds) {
        self.init(awaited: view.wantedProbes, rechecks: view.targetsThatPage(within: Self.leadMilliseconds, holds: holds))
    }
}

extension ClusterHealthView {
    fileprivate func targetsThatPage(within milliseconds: UInt64, holds: PageHolds) -> [TargetID] {
        guard let ledger = uptime?.targets, !ledger.open.isEmpty, let time = clusterTime else { return [] }
        let later = ClusterTime(milliseconds: time.milliseconds &+ milliseconds)
        let rule = PageRule(holds: holds, restsOnProbes: true, time: later)
        return ledger.open.compactMap { index in
            let id = TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id))
            guard let details = ledger.tracks[index].details, details.page == nil, !details.isCovered, details.wait != .maintenance,
                let position = targetSet.position(of: id)
            else { return nil }
            let situation = PageRule.Situation(
                isInMaintenance: false, hasData: true, isFlapping: targetSet.rows[position].isFlapping(at: later),
                intervalMilliseconds: targetSet.targets[position].intervalMilliseconds,
                ownHoldMilliseconds: targetSet.ownHolds.milliseconds(at: position))
            return rule.mayPageWithoutNewProbe(details, situation) ? id : nil
        }
    }
}
