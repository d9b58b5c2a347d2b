import RaftCore

extension ClusterHealthView {
    /// Whether the target has ever been up. The history follows a target through a rename. The row's counter adds what the history lacks:
    /// the time in maintenance, and the time before the last 90 days.
    public func hasBeenUp(_ target: TargetID) -> Bool {
        if let position = targetSet.position(of: target), targetSet.rows[position].timesUp > 0 { return true }
        return uptime?.targets.totals(of: UInt64(target.rawValue), last: UptimeWindow.quarter.milliseconds).up ?? 0 > 0
    }

    /// Adopts another replica's history if it has more `coverage` than this view's own. Both histories must end at the same round.
    ///
    /// - Returns: whether the history was adopted.
    @discardableResult
    public mutating func offer(_ history: UptimeHistory) -> Bool {
        if let uptime, uptime.coverage >= history.coverage { return false }
        uptime = history
        pageSchedule = PageSchedule()
        return true
    }

    /// Adopts the history of an earlier view of this cluster, if this view has a shorter history or none. The time between the two views
    /// counts as no data.
    ///
    /// - Returns: whether the earlier history was adopted.
    @discardableResult
    public mutating func keepOlderHistory(of earlier: ClusterHealthView) -> Bool {
        // Do not let these two counters fall. This view may come from the snapshot of an old store, which lacks them.
        handovers = max(handovers, earlier.handovers)
        unplannedElections = max(unplannedElections, earlier.unplannedElections)
        guard var history = earlier.uptime, history.nodes.timeline.now > uptime?.nodes.timeline.now ?? -1, let clusterTime, let wallTime
        else { return false }
        history.skip(wallTime.milliseconds &- (earlier.wallTime ?? wallTime).milliseconds)
        history.dropDetails()
        history.record(rows, at: clusterTime, wall: wallTime)
        history.record(targetSet, Succession(), at: clusterTime, wall: wallTime)
        uptime = history
        pageSchedule = PageSchedule()
        return true
    }

    /// Advances the history to the time of `round`, before the round is applied.
    ///
    /// - Returns: whether a new history was installed.
    mutating func advanceUptime(to round: HealthRound) -> Bool {
        let isNew = (round.uptime ?? (uptime == nil ? UptimeHistory() : nil)).map { offer($0) } ?? false
        if isNew { uptime?.installedAt = round.clusterTime }
        keepOutageDetails(round.outages?.holds)
        if let clusterTime, let wallTime { uptime?.advance(to: round, from: clusterTime, wall: wallTime, isBlind: targetSet.isBlind) }
        if round.unwatched != nil || round.targetSet?.isBlind != nil { uptime?.targets.breakRuns() }
        let time: ClusterTime = max(round.clusterTime, clusterTime ?? round.clusterTime)
        if let outages = round.outages { uptime?.take(outages, at: time) }
        return isNew
    }

    /// Records the states after `round` in the history, and decides the pages.
    ///
    /// - Parameter expired: the targets whose maintenance has expired since the previous round.
    mutating func recordUptime(after round: HealthRound, _ succession: Succession, isNew: Bool, expired: [TargetID]) {
        guard let time = clusterTime else { return }
        uptime?.record(rows, at: time, wall: round.wallTime)
        pageSchedule.wake(for: round, expired: expired, in: targetSet)
        let haveTargetsChanged: Bool = round.targetSet != nil || isNew || !expired.isEmpty
        if haveTargetsChanged { uptime?.record(targetSet, succession, at: time, wall: round.wallTime) }
        decidePages(after: round, haveTargetsChanged: haveTargetsChanged)
    }
}
