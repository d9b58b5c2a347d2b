import Alerting
import Certificates
import ClusterHealth
import ClusterTransport
import Exposition
import Findings
import HostCollectors
import LogStorage
import MetricCatalog
import NameResolution
import NodeReplica
import RaftCore
import Synchronization
import TargetProbes
import WebSecurity

/// Gathers what a node exports of itself, at the moment of a scrape.
struct NodeFactsSource: Sendable {
    let clusterName: String
    let webURL: String
    var prefersStoredHost: Bool = false
    let store: LogStore
    let transport: ClusterTransport
    /// The web port's TLS and passwords. Nil without `--web.config.file`.
    let security: WebSecurity?
    let telemetry: NodeTelemetry
    let probes: ProbeBoard
    let log: LogOutput
    let reloader: Reloader
    /// This node's own name.
    let member: String
    let isStopping: StopFlag
    let watcher: TargetWatcher
    let ownList: OwnListFiles
    /// When an earlier process stopped because its replica differed.
    let divergedAt: WallTime?
    let startTime: WallTime? = ProcessMetrics.measure().startTime
    let modules: ActiveModules
    let windows: ActiveWindows
    let servesProbeRoute: Bool
    let deliveries: DeliveryBoard?
    /// `--alert.warnings`; nil without an Alertmanager.
    let sendsWarnings: Bool?
    let setup: SetupWatch
    let findings: FindingBoard

    /// Whether the node has caught up with the cluster and is not stopping. `/-/ready`, the documents and the metrics all use this.
    func isReady(_ snapshot: ReplicaSnapshot) -> Bool { snapshot.caughtUp && !isStopping.isSet }

    func ownURL(_ snapshot: ReplicaSnapshot) -> String { snapshot.status.ownURL(configured: webURL, prefersStoredHost: prefersStoredHost) }

    /// Collects the current values of this node's own metrics.
    ///
    /// - Parameter isStale: whether the snapshot's view is too old to tell the other nodes' findings.
    func facts(_ snapshot: ReplicaSnapshot, servesView: Bool, isStale: Bool = false) async -> NodeFacts {
        var facts = NodeFacts(
            version: BuildInfo.version, swiftVersion: BuildInfo.swiftVersion, member: member, isReady: isReady(snapshot),
            clusterName: clusterName, status: snapshot.status, appliedIndex: snapshot.appliedIndex,
            membership: snapshot.view.membership ?? snapshot.status.membership, roundTime: snapshot.view.wallTime, servesView: servesView)
        facts.divergedTime = divergedAt
        facts.process = process()
        facts.webURL = ownURL(snapshot)
        facts.leadershipCheckFailures = telemetry.leadershipCheckFailures
        facts.leadershipCheckDuration = telemetry.leadershipCheckDuration
        facts.commitDuration = histogram(snapshot.counters.commitDuration)
        facts.syncDuration = histogram(snapshot.counters.syncDuration)
        let sizes = store.sizes()
        facts.storage = NodeFacts.StorageFacts(
            logEntries: sizes.logEntries, logSizeBytes: sizes.fileBytes, snapshotSizeBytes: sizes.snapshotBytes,
            snapshotTime: snapshot.snapshotTakenAt)
        let statistics = await transport.statistics()
        facts.links = links(snapshot, statistics)
        facts.rejectedConnections = RejectionCause.allCases.map {
            NodeFacts.LabelledCount(label: $0.rawValue, count: statistics.rejectedConnections[$0] ?? 0)
        }
        facts.probes = probes.latest.map { NodeFacts.ProbeFacts(name: $0.name, success: $0.success, duration: $0.duration) }
        facts.observerTimeoutFactorThousandths = snapshot.timeoutFactorThousandths
        facts.httpRequests = telemetry.requests
        facts.droppedLogLines = log.droppedLines
        facts.configReload = reloader.state
        facts.certificateExpiry = transport.certificateExpirySeconds.map { WallTime(milliseconds: $0 * 1_000) }
        facts.certificateWarningTime = transport.certificateTerm.map { WallTime(milliseconds: $0.warningTime * 1_000) }
        facts.webCertificateWarningTime = security?.certificateTerm.map { WallTime(milliseconds: $0.warningTime * 1_000) }
        facts.webCertificateExpiry = security?.certificateExpirySeconds.map { WallTime(milliseconds: $0 * 1_000) }
        facts.targetProbes = watcher.facts
        facts.proberHealth = ProberHealthFacts(
            isModuleFileRefused: !modules.errors.isEmpty, modulesDiffer: !modules.differingVoters(in: snapshot.view, own: member).isEmpty,
            isResolverFailing: watcher.resolverHealth?.isFailing, overloaded: watcher.statistics?.overloaded)
        facts.proberHealth.servesProbeRoute = servesProbeRoute
        if facts.targetProbes != nil || servesProbeRoute { facts.proberHealth.probeBytes = watcher.probeBytes }
        if windows.content != nil {
            facts.proberHealth.isMaintenanceFileRefused = !windows.errors.isEmpty
            facts.proberHealth.maintenanceFilesDiffer = !windows.differingVoters(in: snapshot.view, own: member).isEmpty
        }
        facts.alerting = deliveries?.facts
        facts.postsWarnings = sendsWarnings
        let tracker: FindingTracker = findings.tracker
        facts.findings = isStale ? tracker.shownWithoutView : tracker.shown
        facts.dueFindings = tracker.due
        facts.targetListDiffers = ownList.differ(from: snapshot.view.targetSet.list?.digest)
        return facts
    }

    /// The program versions of the peers that this node is connected to.
    func peerVersions() async -> [NodeID: String] {
        let pairs = await transport.statistics().peers.compactMap { peer in
            peer.endpoint.id.flatMap { id in peer.programVersion.map { (id, $0) } }
        }
        return Dictionary(pairs) { first, _ in first }
    }

    /// The paths of the metrics that peers have announced since this process started.
    func peerTelemetryPaths() async -> [NodeID: String] {
        await transport.statistics().peers.reduce(into: [:]) { paths, peer in
            if let id = peer.endpoint.id, let path = peer.telemetryPath { paths[id] = path }
        }
    }

    func links(_ snapshot: ReplicaSnapshot, _ statistics: TransportStatistics) -> NodeMap<NodeFacts.LinkFacts> {
        var links = NodeMap<NodeFacts.LinkFacts>()
        for member in snapshot.status.membership?.members ?? [] where member.id != snapshot.status.id {
            let link = snapshot.peers[member.id]
            // A member that has moved is dialled at two addresses. Prefer the statistics of the link that is open.
            let dialled: [TransportStatistics.Peer] = statistics.peers.filter { $0.endpoint.id == member.id }
            let traffic: TransportStatistics.Peer? = dialled.first(where: \.outboundOpen) ?? dialled.first
            links[member.id] = NodeFacts.LinkFacts(
                isUp: link?.isUp ?? false, roundTrip: link?.roundTrip, sentBytes: traffic?.sentBytes ?? 0,
                receivedBytes: traffic?.receivedBytes ?? 0, droppedMessages: traffic?.droppedFrames ?? 0)
        }
        return links
    }

    private func histogram(_ latency: LatencyHistogram) -> Histogram? {
        Histogram(.latency, counts: latency.counts, sumNanoseconds: latency.sumNanoseconds)
    }

    private func process() -> NodeFacts.ProcessFacts {
        let measured = ProcessMetrics.measure(startTime: startTime)
        var facts = NodeFacts.ProcessFacts()
        facts.cpuTime = measured.cpuTime
        facts.residentBytes = measured.residentBytes
        facts.virtualBytes = measured.virtualBytes
        facts.openFileDescriptors = measured.openFileDescriptors
        facts.maximumFileDescriptors = measured.maximumFileDescriptors
        facts.startTime = measured.startTime
        facts.threads = measured.threads
        return facts
    }
}

/// The latest results of the host collectors, for scrapes to read.
final class ProbeBoard: Sendable {
    private let results = Mutex<[ProbeResult]>([])

    var latest: [ProbeResult] { results.withLock { $0 } }

    func post(_ round: ProbeRound) { results.withLock { $0 = round.results } }
}

/// Set once the process was told to stop.
final class StopFlag: Sendable {
    private let flag = Mutex(false)

    var isSet: Bool { flag.withLock { $0 } }

    func set() { flag.withLock { $0 = true } }
}
