import ClusterHealth
import ClusterTransport
import EventLoops
import EventRecord
import ExporterConfiguration
import LogStorage
import Logging
import NodeReplica
import ProbeEndpoint
import ProbeRuntime
import RaftCore
import ResponseHistory
import TargetProbes
import WireFormat

/// The core components of a node: its store, the driver of its replica, its connections to other nodes, and its probes.
struct NodeCore {
    let own: Membership.Member
    let startedAt: Moment
    let store: LogStore
    let recorder: FlightRecorder?
    let driver: NodeDriver
    let transport: ClusterTransport
    let watcher: TargetWatcher
    /// The response times of the present hour.
    let tally: ResponseTally = ResponseTally()
    let modules: ActiveModules
    /// The targets that were in the store at startup. Nil if the node does not serve `/probe`, if the store is new or has a bad entry, or
    /// if no target has `quorum_probers`.
    let storedTargets: StoredTargetSet?
    let listensForMembers: Bool

    /// Opens the store, and reads the module file. Nothing is sent or probed before `start`.
    init(_ configuration: NodeConfiguration, executor: LoopExecutor, logger: Logger) throws {
        var random = SystemRandomNumberGenerator()
        let cluster = configuration.cluster
        let (store, recovered) = try LogStore.open(
            path: configuration.storagePath, cluster: cluster.name, member: cluster.member, incarnation: NodeID(random.next()))
        self.store = store
        try Exporter.refuseToOutgrow(cluster, recovered)
        own = Exporter.ownMember(configuration, id: recovered.incarnation)
        listensForMembers = cluster.listensForMembers || (recovered.membership?.members.count ?? 1) > 1
        let startingPoint = Exporter.startingPoint(recovered, cluster, own: own, logger: logger)

        startedAt = SystemClock.moment()
        let head = RecordingHead(
            programVersion: BuildInfo.version, id: recovered.incarnation, configuration: try Exporter.replicaConfiguration(configuration),
            recovered: recovered.state, seed: random.next(), moment: startedAt)
        let replica = try head.replica()
        recorder = try configuration.recordingPath.map { try FlightRecorder(path: $0, head: head, logger: logger) }
        let hello = Exporter.hello(configuration, own: own, clusterID: recovered.clusterID, boot: BootID(random.next()))
        var settings: NodeSettings = NodeSettings(
            own: own, hello: hello, start: startingPoint.start(cluster), firstPeers: startingPoint.peers(cluster),
            newClusterID: ClusterID(high: random.next(), low: random.next()), provesNames: cluster.tls != nil)
        settings.prefersStoredHost = configuration.web.prefersStoredHost
        let node: Node = Node(settings: settings, replica: replica)
        let events: EventInbox? = configuration.events.isOn ? EventInbox(startingFrom: node.published) : nil
        events?.add([RecordedEvent(.node, "started, with version \(BuildInfo.release)", at: SystemClock.wall().milliseconds)])

        // The driver comes first, because it handles the events of the transport and the reports of the probes.
        let driver = NodeDriver(executor: executor, node: node, store: store, recorder: recorder, events: events, logger: logger)
        self.driver = driver
        driver.recallReplacedHistory(in: configuration.storagePath)
        transport = try ClusterTransport(
            configuration: try Exporter.transportConfiguration(configuration, own: own), hello: hello, executor: executor, logger: logger,
            onEvent: { driver.handle($0) })
        var probeSettings = try Exporter.probeSettings(configuration, own: own, events: events)
        probeSettings.hasBeenUp = { driver.snapshot.view.hasBeenUp($0) }
        probeSettings.counted = { [tally] in tally.add($1, of: $0) }
        watcher = TargetWatcher(probeSettings, logger: logger) { report in executor.execute { driver.received(report) } }
        modules = ActiveModules(path: configuration.moduleFile, logger: logger) { [watcher] in watcher.use($0) }
        try modules.reload()
        storedTargets = configuration.web.allowsProbe ? StoredTargetSet(recovered.state) : nil
    }

    func start() async throws {
        await driver.start(transport: transport, watcher: watcher)
        if listensForMembers { _ = try await transport.start() }
    }

    /// Stops all components after a failed startup. After a successful startup, the node's services stop them instead.
    func abandon() async throws {
        await driver.shutDown()
        await onOwnThread(watcher.stop)
        recorder?.finish()
        await transport.shutdown()
        try store.close()
    }
}
