import Addresses
import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import NodeReplica
import ProbeRuntime
import RaftCore
import TargetProbes
import WatchList
import WireFormat

// Converts the node's options into the settings of the replica, the transport and the probes.
extension Exporter {
    static func ownMember(_ configuration: NodeConfiguration, id: NodeID) -> Membership.Member {
        let cluster = configuration.cluster
        return Membership.Member(
            id: id, name: cluster.member, role: .voter, address: cluster.advertiseAddress.description,
            webURL: configuration.web.externalURL)
    }

    static func hello(_ configuration: NodeConfiguration, own: Membership.Member, clusterID: ClusterID?, boot: BootID) -> Hello {
        var hello = Hello(
            protocolVersion: Hello.protocolVersions.upperBound, clusterName: configuration.cluster.name,
            clusterID: clusterID, memberName: own.name, incarnation: own.id, boot: boot, programVersion: BuildInfo.version,
            listenAddress: own.address, webURL: own.webURL, kind: .node, bootstrapped: clusterID != nil)
        hello.telemetryPath = configuration.web.telemetryPath
        hello.isAddressGuessed = configuration.cluster.isAddressGuessed
        return hello
    }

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
            targetSet: try TargetSetTiming(interval: configuration.watch.interval, timeout: configuration.watch.timeout))
        replica.holds = configuration.holds
        return replica
    }

    static func transportConfiguration(_ configuration: NodeConfiguration, own: Membership.Member) throws -> TransportConfiguration {
        let cluster = configuration.cluster
        let security: TransportSecurity =
            if let tls = cluster.tls {
                .mutualTLS(.init(certificate: tls.certificatePath, key: tls.keyPath, ca: tls.caPath))
            } else {
                .plaintext(beyondLoopback: cluster.allowsPlaintext)
            }
        var timing = TransportConfiguration.Timing()
        let timeout = configuration.health.downAfter / 2
        timing.maximumBackoff = timeout
        timing.ping = min(.milliseconds(200), timeout / 4)
        timing.unacknowledged = timeout
        return try TransportConfiguration(
            listenAddress: cluster.boundAddress.description, advertiseAddress: own.address, security: security, timing: timing)
    }

    static func probeSettings(_ configuration: NodeConfiguration, own: Membership.Member, events: EventInbox?) throws -> ProbeLoop.Settings
    {
        var probing: ProbeLoop.Settings = ProbeLoop.Settings(
            observer: own.id, timing: try TargetSetTiming(interval: configuration.watch.interval, timeout: configuration.watch.timeout),
            userAgent: "quorum-exporter/\(BuildInfo.release)")
        probing.timing.urlInterval = configuration.watch.urlInterval
        probing.probes.followsRedirects = configuration.watch.followsRedirects
        probing.probes.resolverOutagePath = configuration.storagePath + "/resolver-outage"
        probing.countsResults = configuration.watch.exportsDetails
        probing.thresholds = { configuration.watch.thresholds.overridden(by: $0.labels) }
        probing.probes.resets.isOn = configuration.watch.resetsConnections == true
        probing.probes.keepsErrorResponses = configuration.events.isOn && configuration.events.keepsResponses
        if let events {
            probing.causeChanged = { events.add($1, of: $0.name) }
            probing.alternativeChanged = { events.add($2, of: $0.name, by: $1) }
        }
        return probing
    }
}
