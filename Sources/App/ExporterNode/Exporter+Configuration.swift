import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import NodeReplica
import RaftCore

// The options, as the replica and the transport take them.
extension Exporter {
    static func replicaConfiguration(_ configuration: NodeConfiguration) throws -> ReplicaConfiguration {
        let raft = configuration.raft
        let health = configuration.health
        var limits = RaftConfiguration.Limits()
        limits.compactEntries = raft.snapshotEntries
        limits.tailEntries = raft.snapshotEntries / 5
        var replica: ReplicaConfiguration = ReplicaConfiguration(
            raft: try RaftConfiguration(
                heartbeatInterval: raft.heartbeatInterval, electionTimeout: raft.electionTimeout, limits: limits),
            observer: try ObserverConfiguration(downAfter: health.downAfter, refusalDelay: min(.seconds(1), raft.electionTimeout)),
            rounds: try RoundPlanner.Configuration(
                interval: health.interval, reportFreshness: max(.milliseconds(500), min(raft.electionTimeout * 3 / 2, health.downAfter))),
            verdict: VerdictSettings(upAfterMilliseconds: UInt32(clamping: health.upAfter.wholeNanoseconds / 1_000_000)),
            roster: try RosterTiming(interval: configuration.watch.interval, timeout: configuration.watch.timeout))
        replica.holds = configuration.holds
        return replica
    }

    static func transportConfiguration(_ configuration: NodeConfiguration, own: Membership.Member) throws -> TransportConfiguration {
        let cluster = configuration.cluster
        let security: TransportSecurity =
            if let tls = cluster.tls {
                .mutualTLS(.init(certificate: tls.certificatePath, key: tls.keyPath, authority: tls.authorityPath))
            } else {
                .plaintext(beyondLoopback: cluster.allowsPlaintext)
            }
        var timing = TransportConfiguration.Timing()
        let patience = configuration.health.downAfter / 2
        timing.maximumBackoff = patience
        timing.ping = min(.milliseconds(200), patience / 4)
        timing.unacknowledged = patience
        let listen = cluster.listenAddress
        return try TransportConfiguration(
            listenAddress: listen.host.isEmpty ? "0.0.0.0:\(listen.port)" : listen.description, advertiseAddress: own.address,
            security: security, timing: timing)
    }
}
