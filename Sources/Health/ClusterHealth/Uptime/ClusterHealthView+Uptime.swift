import RaftCore

extension ClusterHealthView {
    /// Takes a copy of the history as of the last round, if it covers more than this view's own.
    ///
    /// - Returns: whether it has.
    @discardableResult
    public mutating func offer(_ history: UptimeHistory) -> Bool {
        if let uptime, uptime.coverage >= history.coverage { return false }
        uptime = history
        return true
    }

    /// Keeps the history of an earlier view of this cluster, if this one has a younger history or none. The time between has no data.
    ///
    /// - Returns: whether it did.
    @discardableResult
    public mutating func keepOlderHistory(of earlier: ClusterHealthView) -> Bool {
        // A leader of an earlier version leaves these counts out of its snapshots.
        handovers = max(handovers, earlier.handovers)
        unplannedElections = max(unplannedElections, earlier.unplannedElections)
        guard var history = earlier.uptime, history.nodes.timeline.now > uptime?.nodes.timeline.now ?? -1, let clusterTime, let wallTime
        else { return false }
        history.skip(wallTime.milliseconds &- (earlier.wallTime ?? wallTime).milliseconds)
        history.dropDetails()
        history.record(rows, at: clusterTime, wall: wallTime)
        history.record(roster, Succession(), at: clusterTime, wall: wallTime)
        uptime = history
        return true
    }

    /// Books the time up to a round that is not applied yet.
    ///
    /// - Returns: whether the history is a new one.
    mutating func advanceUptime(to round: HealthRound) -> Bool {
        let isNew = (round.uptime ?? (uptime == nil ? UptimeHistory() : nil)).map { offer($0) } ?? false
        if isNew { uptime?.installedAt = round.clusterTime }
        keepOutageDetails(round.outages?.holds)
        if let clusterTime, let wallTime { uptime?.advance(to: round, from: clusterTime, wall: wallTime, isBlind: roster.isBlind) }
        if round.unwatched != nil || round.roster?.isBlind != nil { uptime?.targets.breakRuns() }
        let time: ClusterTime = max(round.clusterTime, clusterTime ?? round.clusterTime)
        if let outages = round.outages { uptime?.take(outages, at: time) }
        return isNew
    }

    /// Takes the states that a round has left.
    ///
    /// - Parameter previous: the time of the round before it.
    mutating func recordUptime(after round: HealthRound, _ succession: Succession, isNew: Bool, previous: ClusterTime?) {
        guard let time = clusterTime else { return }
        uptime?.record(rows, at: time, wall: round.wallTime)
        // No round tells of a maintenance that expires.
        let hasExpiry = roster.maintained.contains { $0.maintenance?.holds(at: previous ?? time) != $0.maintenance?.holds(at: time) }
        let haveTargetsChanged: Bool = round.roster != nil || isNew || hasExpiry
        if haveTargetsChanged { uptime?.record(roster, succession, at: time, wall: round.wallTime) }
        decidePages(after: round, haveTargetsChanged: haveTargetsChanged)
    }
}
