import RaftCore

extension FeatureLevel {
    /// Nodes keep an `UptimeHistory`. It is never required, because earlier versions skip the history without harm.
    public static let uptime: UInt32 = 2
}

extension ClusterHealthView {
    /// Whether the leader may start the history. It does not wait for a member that is down and has never reported.
    public var supportsUptime: Bool {
        rows.allSatisfy { _, row in row.sample.map { $0.featureLevel >= FeatureLevel.uptime } ?? (row.isUp == false) }
    }

    /// Books the time up to a round that is not applied yet.
    mutating func advanceUptime(to round: HealthRound) {
        if let installed = round.uptime {
            uptime = installed
            uptime?.installedAt = round.clusterTime
        }
        if let clusterTime, let wallTime { uptime?.advance(to: round, from: clusterTime, wall: wallTime, isBlind: roster.isBlind) }
    }

    /// Takes the states that a round has left.
    ///
    /// - Parameter previous: the time of the round before it.
    mutating func recordUptime(after round: HealthRound, previous: ClusterTime?) {
        guard uptime != nil, let time = clusterTime else { return }
        uptime?.record(rows, wall: round.wallTime)
        // No round tells of a maintenance that expires.
        let hasExpiry = roster.maintained.contains { $0.maintenance?.holds(at: previous ?? time) != $0.maintenance?.holds(at: time) }
        if round.roster != nil || round.uptime != nil || hasExpiry { uptime?.record(roster, at: time, wall: round.wallTime) }
    }
}
