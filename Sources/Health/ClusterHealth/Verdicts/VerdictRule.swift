public import RaftCore

/// Decides the state of each member, from the view before a round and the round's evidence.
///
/// The rule is pure, and the same on every node. The leader commits its decisions with their evidence, and replicas of the same version
/// derive them again and compare. A majority always means a majority of the voters in `view.membership`.
///
/// - Nothing changes until a majority has reported, because a new leader has too little evidence until then.
/// - A member is `down` if a majority has lost it. If its latest sample says that it is stopping, one observer is enough.
/// - The reason is `stopped` if the latest sample says so, and otherwise the reason that most observers give (see `Evidence.reason`).
/// - A member leaves `down` once it has not counted as lost for `up-after`, while at least one other observer was in contact.
/// - A member is `unknown` if it is not down and has not sent a sample yet.
/// - A member is `suspect` if a minority has lost it, or if no observer is in contact with it for the second round in a row. The latter
///   happens after all nodes have started, before the observers have waited long enough to call the member lost.
/// - Any other member is `degraded` if it reports itself so, and otherwise `up`.
/// - A member is in `maintenance` while an operator's maintenance runs. Whether it is really up is still decided as usual.
/// - A member is `flapping` after more than `flapLimit` changes between up and down within the window. Each further change doubles
///   `up-after`, up to a factor of `VerdictSettings.maximumStretch`.
///
/// A member that has never sent a sample but is lost by a majority is `down`, not `unknown`. The observers have waited `down-after` for it,
/// and somebody should be paged for a machine that died after the bootstrap, or was added and never started. If it regains contact without
/// a sample, it is `unknown` again. The only voter of a cluster is `up` from its first sample on.
///
/// Apart from entering and leaving `maintenance`, these transitions are legal:
/// - from `unknown` to any state;
/// - from `up`, `suspect` and `degraded` to each other, and to `down`;
/// - from `down` to `up`, `suspect` or `degraded`, or to `unknown` for a member without a sample.
public enum VerdictRule {
    /// The rule's version. Increase it with every change to what `decide` returns.
    public static let version: UInt32 = 2

    /// The decisions that differ from the view.
    ///
    /// - Parameters:
    ///   - view: the view, with every log entry before the round applied.
    ///   - clusterTime: the round's time. If it is earlier than the view's time, the view's time is used.
    ///   - reports: the round's reports, by observer.
    ///   - samples: the round's samples. For a member without one, the view's sample is used.
    /// - Returns: one decision for each member whose state, reason or flapping changes.
    /// - Complexity: O(members × voters × log members).
    public static func decide(
        view: ClusterHealthView, clusterTime: ClusterTime, settings: VerdictSettings, reports: NodeMap<ObserverReport>,
        samples: NodeMap<HealthSample>
    ) -> NodeMap<HealthRound.Decision> {
        var decisions = NodeMap<HealthRound.Decision>()
        guard let voters = view.membership?.voters, Evidence.isConclusive(reports, voters: voters) else { return decisions }
        let time = max(clusterTime, view.clusterTime ?? clusterTime)
        for (member, row) in view.rows {
            let evidence = Evidence(of: member, voters: voters, reports: reports)
            let decision = decide(row, sample: samples[member] ?? row.sample, evidence: evidence, at: time, settings: settings)
            if decision != row.standing { decisions[member] = decision }
        }
        return decisions
    }

    private static func decide(
        _ row: MemberRow, sample: HealthSample?, evidence: Evidence, at time: ClusterTime, settings: VerdictSettings
    ) -> HealthRound.Decision {
        let changes = row.changes(within: settings.flapWindowMilliseconds, before: time)
        let reason = downReason(row, sample: sample, evidence: evidence, at: time, upAfter: settings.upAfter(changes: changes))
        let isChange = row.isUp != nil && row.isUp != isUp(reason: reason, sample: sample)
        let isInMaintenance = row.maintenance?.holds(at: time) ?? false
        return HealthRound.Decision(
            state: isInMaintenance ? .maintenance : reason == nil ? aliveState(row, sample, evidence) : .down,
            downReason: reason,
            flapping: changes + (isChange ? 1 : 0) > settings.effectiveFlapLimit)
    }

    /// Why the member is down after the round; nil when it is not.
    private static func downReason(
        _ row: MemberRow, sample: HealthSample?, evidence: Evidence, at time: ClusterTime, upAfter: UInt64
    ) -> DownReason? {
        let stopping = sample?.stopping ?? false
        if evidence.hasLost(stopping: stopping) { return stopping ? .stopped : evidence.reason(given: row.downReason) }
        guard row.isUp == false else { return nil }
        let reason = row.downReason ?? .silent
        guard evidence.isReachable(stopping: stopping) else { return reason }
        return time.millisecondsSince(row.reachableSince ?? time) >= upAfter ? nil : reason
    }

    private static func aliveState(_ row: MemberRow, _ sample: HealthSample?, _ evidence: Evidence) -> MemberState {
        guard let sample else { return .unknown }
        if evidence.someoneHasLost || (!evidence.someoneVouches && row.reachableSince == nil) { return .suspect }
        return sample.degradedReasons.isEmpty ? .up : .degraded
    }

    private static func isUp(reason: DownReason?, sample: HealthSample?) -> Bool? {
        reason != nil ? false : sample == nil ? nil : true
    }
}
