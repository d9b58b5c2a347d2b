import RaftCore

/// What a round says about its wall time, if that does not simply continue the previous round's. It tells the history which gaps to correct
/// (`UncertainGaps`). The raw values are stored.
public enum ClockChange: UInt32, CaseIterable, Sendable {
    /// Only the wall clocks can tell how much time has passed since the previous round, as after a restart of all nodes.
    case uncertainGap = 1
    /// The wall clocks were set, or may have been during a gap that a monotonic clock has measured.
    case step = 2
    /// The round's `unwatched` is a gap that ended earlier, and whose length a step of the clocks has revealed.
    case lateGap = 3
}

extension HealthRound {
    /// How far the wall clocks must be set back before the former time counts as possibly right, if they have not jumped ahead before.
    private static let suspectStepMilliseconds: Int64 = -86_400_000

    /// Adds all that follows from the round's wall time. Call it when `unwatched` is set.
    ///
    /// - Parameters:
    ///   - view: the view before the round.
    ///   - isGapMeasured: whether the leader's monotonic clock has measured the time since the previous round.
    public mutating func followWallTime(after view: ClusterHealthView, isGapMeasured: Bool) {
        guard let lastWall = view.wallTime, let lastTime = view.clusterTime else { return }
        let byCluster: Int64 = Int64(clamping: clusterTime.millisecondsSince(lastTime)).packable
        let jump: Int64 = wallTime.milliseconds.packable - lastWall.milliseconds.packable - byCluster
        var dates: MaintenanceDates = view.maintenanceDates
        dates.update(for: self, after: view, jump: jump, hasStopped: !isGapMeasured || unwatched != nil)
        if dates != view.maintenanceDates { maintenanceDates = dates }
        if !isGapMeasured || (jump < Self.suspectStepMilliseconds && view.maintenanceDates.jumpedAt == nil) {
            clockChange = .uncertainGap
        } else if abs(jump) > UptimeHistory.longestLeaderChange || unwatched != nil {
            clockChange = .step
        } else if let late = view.uptime?.untoldGap(before: lastWall) {
            clockChange = .lateGap
            unwatched = late
        }
    }
}
