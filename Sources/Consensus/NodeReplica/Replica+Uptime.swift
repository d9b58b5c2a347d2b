import ClusterHealth
import RaftCore
import WireFormat

extension Replica {
    /// The longest entry that earlier versions propose. The history does not raise the required level, so they must be able to read it.
    private static let maximumUptimeEntryBytes = 4 << 20

    /// For a heartbeat reply: the time of this node's view, if that has no history.
    var withoutUptimeAt: ClusterTime? { view.uptime == nil ? view.clusterTime : nil }

    /// The history that a round installs on all replicas: an empty one at first, and this node's own when a follower has lost it.
    func uptime(for round: HealthRound) -> UptimeHistory? {
        // A change of the list may need the whole entry.
        guard round.roster?.change == nil else { return nil }
        guard let history = view.uptime else { return view.supportsUptime ? UptimeHistory() : nil }
        // A follower that is behind the installing round gets the history from there.
        guard let lostAt = followerWithoutUptimeAt, lostAt > history.installedAt else { return nil }
        let framingBytes = 16
        let entryBytes = min(configuration.raft.limits.entryBytes, Replica.maximumUptimeEntryBytes)
        return history.fitting(entryBytes - HealthRoundCoding.encode(round).count - framingBytes)
    }

    mutating func noteFollower(withoutUptimeAt time: ClusterTime) {
        guard let own = view.clusterTime, time <= own else { return }
        followerWithoutUptimeAt = max(time, followerWithoutUptimeAt ?? time)
    }
}
