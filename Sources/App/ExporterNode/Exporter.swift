import ClusterHealth
import ClusterTransport
import EventLoops
import EventRecord
public import ExporterConfiguration
import Findings
import Glibc
import HealthProbes
import Lifecycle
import LogStorage
import Logging
import MetricsServer
import NodeReplica
import ProbeEndpoint
import ProbeRuntime
import RaftCore
import ScrapeRendering
import TargetAudits
import TargetProbes
import ViewDocuments
import WatchList
import WebSecurity
import WireFormat

/// Puts a node together and runs it.
public enum Exporter {
    /// Runs a node until SIGTERM or SIGINT, or until it can no longer go on. From its first line on, the log tells about every failure.
    ///
    /// - Parameter read: reads the configuration; called again at each reload.
    /// - Returns: the exit status of the process.
    /// - Throws: the mistakes that keep the node from starting. There is no log yet.
    public static func run(
        _ read: @escaping @Sendable () throws(ConfigurationMistakes) -> NodeConfiguration
    ) async throws(ConfigurationMistakes) -> Int32 {
        try checkSystem()
        let startedAt = SystemClock.wall()
        let configuration = try read()
        let log = NodeLog(configuration.log)
        let logger = log.makeLogger()
        // Until the end: without it, SIGHUP ends the process.
        let hangUps = await SignalTrap([SIGHUP])
        announceStart(configuration, logger)
        if let warning = descriptorWarning { logger.warning("\(warning)") }
        var exitStatus: Int32 = 0
        do {
            let reloader = Reloader(running: configuration, read: read, log: log, startedAt: startedAt)
            let node = try await assemble(
                configuration, executor: try consensusLoop.get(), log: log, reload: ReloadService(reloader: reloader, hangUps: hangUps))
            try await node.run()
            logger.info("stopped")
        } catch {
            let failure = ReportedFailure(error, logger)
            DivergenceMark.leave(after: failure.cause, in: configuration.storagePath, logger: logger)
            let mayPass = ServiceManager.isPresent && failure.cause is ConfigurationMistakes && lacksAnAddress(configuration)
            exitStatus = mayPass ? ServiceManager.retryExitStatus : failure.exitStatus
        }
        // The last lines say why the process ends.
        log.output.flush(within: logPatience)
        withExtendedLifetime(hangUps) {}
        return exitStatus
    }

    /// The event loop of the driver and the transport. No web port runs on it, so no client delays a heartbeat.
    static let consensusLoop: Result<LoopExecutor, any Error> = Result { try LoopExecutor(name: "consensus") }

    /// How long the end of the process may wait for a log that is read slowly.
    private static let logPatience = Duration.seconds(1)

    private static func announceStart(_ configuration: NodeConfiguration, _ logger: Logger) {
        let cluster = configuration.cluster
        logger.info(
            "quorum-exporter \(BuildInfo.version) starts",
            metadata: [
                "cluster": "\(cluster.name)", "member": "\(cluster.member)", "storage": "\(configuration.storagePath)",
                "cluster_tls": cluster.tls == nil ? "off" : "on",
            ])
    }

    /// - Parameter signals: those that stop the node in order.
    static func assemble(
        _ configuration: NodeConfiguration, executor: LoopExecutor, log: NodeLog, reload: ReloadService,
        signals: [Int32] = [SIGTERM, SIGINT], stopLimit: Duration = maximumStop
    ) async throws -> ServiceGroup {
        let logger = log.makeLogger()
        try checkAtStart(configuration)
        var random = SystemRandomNumberGenerator()
        let cluster = configuration.cluster
        let (store, recovered) = try LogStore.open(
            path: configuration.storagePath, cluster: cluster.name, member: cluster.member, incarnation: NodeID(random.next()))
        try refuseToOutgrow(cluster, recovered)
        let own = ownMember(configuration, id: recovered.incarnation)
        let startingPoint = startingPoint(recovered, cluster, own: own, logger: logger)
        let head = RecordingHead(
            programVersion: BuildInfo.version, id: recovered.incarnation, configuration: try replicaConfiguration(configuration),
            recovered: recovered.state, seed: random.next(), moment: SystemClock.moment())
        let replica = try head.replica()
        let recorder = try configuration.recordingPath.map { try FlightRecorder(path: $0, head: head, logger: logger) }
        let hello = hello(configuration, own: own, clusterID: recovered.clusterID, boot: BootID(random.next()))
        var settings: NodeSettings = NodeSettings(
            own: own, hello: hello, start: startingPoint.start(cluster), firstPeers: startingPoint.peers(cluster),
            newClusterID: ClusterID(high: random.next(), low: random.next()), provesNames: cluster.tls != nil)
        settings.protectsList = configuration.watch.protectsList
        let node: Node = Node(settings: settings, replica: replica)
        let events: EventInbox? = configuration.events.isOn ? EventInbox(startingFrom: node.published) : nil
        events?.add([RecordedEvent(.node, "started, with version \(BuildInfo.release)", at: SystemClock.wall().milliseconds)])
        let driver = NodeDriver(
            executor: executor, node: node, store: store, recorder: recorder, events: events, logger: logger)
        let transport = try ClusterTransport(
            configuration: try transportConfiguration(configuration, own: own), hello: hello, executor: executor, logger: logger,
            onEvent: { driver.handle($0) })
        var probing: ProbeLoop.Settings = ProbeLoop.Settings(
            observer: own.id, timing: try RosterTiming(interval: configuration.watch.interval, timeout: configuration.watch.timeout),
            userAgent: "quorum-exporter/\(BuildInfo.release)")
        probing.timing.urlInterval = configuration.watch.urlInterval
        probing.probes.followsRedirects = configuration.watch.followsRedirects
        probing.thresholds = { configuration.watch.thresholds.overridden(by: $0.labels) }
        probing.probes.keepsErrorResponses = configuration.events.isOn && configuration.events.keepsResponses
        if let events {
            probing.causeChanged = { events.add($1, of: $0.name) }
            probing.wayChanged = { events.add($2, of: $0.name, by: $1) }
        }
        // The driver first, because it answers the transport's events.
        let watcher = TargetWatcher(probing, logger: logger) { report in executor.execute { driver.received(report) } }
        let modules = ActiveModules(path: configuration.moduleFile, logger: logger) { watcher.use($0) }
        try modules.reload()
        let stored: StoredRoster? = configuration.web.allowsProbe ? StoredRoster(recovered.state) : nil
        await driver.start(transport: transport, watcher: watcher)
        do {
            let listensForMembers = cluster.listensForMembers || (recovered.membership?.members.count ?? 1) > 1
            if listensForMembers { _ = try await transport.start() }
            return try services(
                configuration, own: own, driver: driver, transport: transport, watcher: watcher, store: store, recorder: recorder,
                startedAt: head.moment, listensForMembers: listensForMembers, log: log, reload: reload, signals: signals,
                stopLimit: stopLimit, modules: modules, stored: stored)
        } catch {
            // No service will end what has begun.
            await driver.shutDown()
            await onOwnThread(watcher.stop)
            recorder?.finish()
            await transport.shutdown()
            try store.close()
            throw error
        }
    }

    // MARK: Parts of the configuration

    fileprivate static func initialNames(_ cluster: NodeConfiguration.Cluster) -> [String] {
        cluster.initialMembers.isEmpty ? [cluster.member] : cluster.initialMembers.map(\.name)
    }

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

    /// A node that founded a cluster of its own does not become part of another by a flag: its log and theirs would contradict.
    ///
    /// A cluster that has shrunk to this one member may start with its old flags. The log tells the two apart, while it is whole. Later the
    /// node starts, and warns.
    static func refuseToOutgrow(_ cluster: NodeConfiguration.Cluster, _ recovered: RecoveredStore) throws {
        guard let last = recovered.membership, last.members.count == 1, cluster.initialMembers.count > 1 else { return }
        let wasAlwaysAlone = recovered.entries.allSatisfy { entry in
            if case .membership(let membership) = entry.content { membership.members.count == 1 } else { true }
        }
        guard recovered.entries.first?.index.rawValue == 1, wasAlwaysAlone else { return }
        throw ConfigurationMistakes(lines: [
            """
            --cluster.initial-members: \(cluster.member) has been a cluster of its own since its first start, and cannot become a member \
            of another one with its old data. Delete everything in the storage path, or choose another --storage.path. If the other \
            members run already, also use --cluster.join
            """
        ])
    }

    /// Says whether the store or the flags tell who the members are.
    private static func startingPoint(
        _ recovered: RecoveredStore, _ cluster: NodeConfiguration.Cluster, own: Membership.Member, logger: Logger
    ) -> StartingPoint {
        guard let clusterID = recovered.clusterID else { return cluster.initialMembers.isEmpty ? .joining : .founding }
        let names = recovered.membership?.members.map(\.name).sorted().joined(separator: ", ") ?? "unknown members"
        logger.info("returns to the cluster of \(names)", metadata: ["cluster_id": "\(clusterID)"])
        if recovered.membership?.members.count == 1, cluster.initialMembers.count > 1 {
            logger.warning(
                """
                this node is the only member of its cluster, and --cluster.initial-members is ignored. To make it a member of another \
                cluster, empty its storage path first
                """)
        }
        let start = NodeSettings.Start.returning(own.id, to: recovered.membership, mayJoin: !cluster.joinAddresses.isEmpty)
        if start == .joining { return .joining }
        if recovered.membership?.member(own.id)?.role == .learner {
            logger.info("this node is a learner and has no vote. To give it one: quorum-exporter members promote \(own.name)")
        }
        return .member
    }

    enum StartingPoint {
        case founding, joining, member

        func start(_ cluster: NodeConfiguration.Cluster) -> NodeSettings.Start {
            switch self {
            case .founding: .founding(initialNames: initialNames(cluster), mayJoin: !cluster.joinAddresses.isEmpty)
            case .joining: .joining
            case .member: .member
            }
        }

        /// The endpoints to dial before a membership is known.
        func peers(_ cluster: NodeConfiguration.Cluster) -> [PeerEndpoint] {
            guard self != .member else { return [] }
            let founders = cluster.initialMembers.filter { $0.name != cluster.member }
            // Both lists may name the same nodes.
            let others = cluster.joinAddresses.filter { address in !cluster.initialMembers.contains { $0.address == address } }
            return founders.map { PeerEndpoint(name: $0.name, address: $0.address.description) }
                + others.map { PeerEndpoint(name: nil, address: $0.description) }
        }
    }

    // MARK: Services

    /// In order of their start; they stop in reverse: leadership first, then the web, the connections, and the driver last.
    private static func services(
        _ configuration: NodeConfiguration, own: Membership.Member, driver: NodeDriver, transport: ClusterTransport, watcher: TargetWatcher,
        store: LogStore, recorder: FlightRecorder?, startedAt: Moment, listensForMembers: Bool, log: NodeLog, reload: ReloadService,
        signals: [Int32], stopLimit: Duration, modules: ActiveModules, stored: StoredRoster?
    ) throws -> ServiceGroup {
        let logger = log.makeLogger()
        let telemetry = NodeTelemetry()
        let ownList = OwnListFiles(
            patterns: configuration.watch.files, isProtected: configuration.watch.protectsList, storagePath: configuration.storagePath)
        let windows: ActiveWindows = ActiveWindows(path: configuration.maintenanceFile, logger: logger) { _ in }
        try windows.reload()
        let board = ProbeBoard()
        let findings: FindingBoard = FindingBoard(member: own.name, hold: configuration.alerts.hold, logger: logger, events: driver.events)
        let isStopping = StopFlag()
        let security = try configuration.web.file.map { try WebSecurity($0) }
        let setup: SetupWatch = SetupWatch(
            configuration, driver: driver, ownList: ownList, transport: transport, security: security, findings: findings)
        let documents = Documents(
            own: own, clusterName: configuration.cluster.name, version: BuildInfo.version,
            freshness: ViewFreshness(
                startedAt: startedAt, staleAfter: configuration.health.downAfter,
                startPatience: max(.seconds(10), configuration.raft.electionTimeout * 4)),
            explainer: TargetExplainer(modules: modules, watcher: watcher))
        let alerts: AlertService? = AlertService(configuration, driver: driver, documents: documents, watcher: watcher, logger: logger)
        let silences: SilenceService? = alerts.map { SilenceService($0, driver: driver, titles: documents.titleCache, logger: logger) }
        let facts = NodeFactsSource(
            clusterName: configuration.cluster.name, webURL: own.webURL, store: store, transport: transport, security: security,
            telemetry: telemetry, probes: board, log: log.output, reloader: reload.reloader, member: own.name, isStopping: isStopping,
            watcher: watcher, ownList: ownList, divergedAt: DivergenceMark.found(in: configuration.storagePath, logger: logger)?.at,
            modules: modules, windows: windows, servesProbeRoute: configuration.web.allowsProbe, deliveries: alerts?.board,
            sendsWarnings: alerts?.settings.sendsWarnings, setup: setup, findings: findings)
        let routes = WebRoutes(
            driver: driver, facts: facts, renderer: ScrapeRenderer(), documents: documents, telemetry: telemetry,
            telemetryPath: configuration.web.telemetryPath, proofBudget: configuration.raft.electionTimeout,
            exportsLatency: configuration.watch.exportsLatency,
            polledSources: configuration.prometheus.servers, silences: silences?.board, holds: configuration.holds)
        let operations: AdminRoutes = AdminRoutes(
            driver: driver, clusterName: configuration.cluster.name, listensForMembers: listensForMembers,
            provesNames: configuration.cluster.tls != nil, thresholds: try ThresholdCheck(configuration.watch),
            modules: modules, polledSources: configuration.prometheus.servers, alerts: alerts, silences: silences,
            servesPublicPage: configuration.web.publicAddress != nil, ownList: ownList
        )
        let record: EventRecorder? = driver.events.map { inbox in
            EventRecorder(configuration, inbox: inbox, logger: logger) { problem in
                findings.report([problem.map { Finding(.recordFailing, of: own.name, cause: $0) }], from: "record")
            }
        }
        let timeline: TimelineRoute = TimelineRoute(
            web: routes, exchange: TimelineExchange(driver: driver, recorder: record, logger: logger),
            keepsResponses: configuration.events.keepsResponses)
        let commands: CommandEvents = CommandEvents(admin: operations, member: own.name)
        let adminOnly: [Route] =
            (operations.routes + [reload.reloader.route(isAllowed: true)]).map { commands.recording($0) } + [
                timeline.adminRoute, ListedProbeRoute(admin: operations, settings: watcher.settings).route,
            ]
        let webReload: Route = commands.recording(reload.reloader.route(isAllowed: configuration.web.allowsReload), isTrusted: false)
        var limits = WebLimits()
        limits.requests = configuration.web.maximumRequests
        let probe =
            configuration.web.allowsProbe
            ? [ProbeRoute(driver: driver, documents: documents, watcher: watcher, modules: modules, stored: stored)] : []
        let probeRoutes = probe.isEmpty && configuration.web.telemetryPath != "/probe" ? [ProbeRoute.disabled] : probe.map(\.route)
        if !probe.isEmpty { limits.slowRequests = ProbeRoute.maximumProbes }
        let ports = PortCount(configuration.web.publicAddress == nil ? 2 : 3) {
            ServiceManager.reportReady(logger: logger)
            Task { await driver.perform(.portsOpened) }
        }
        let followed = [
            .memberCertificates(transport, try transportConfiguration(configuration, own: own)), security.map { .web($0) },
        ].compactMap { (files: FollowedFiles?) in files }
        for files in followed { reload.reloader.add(ReloadStep(name: files.name) { _ = try files.reload() }) }
        for line in configuration.warnings { logger.warning("\(line)") }
        // A file without users and TLS protects nothing either.
        let isOpen = configuration.web.file.map { $0.users.isEmpty && $0.tls == nil } ?? true
        if isOpen, !configuration.web.listenAddresses.allSatisfy(\.isLoopback) {
            logger.info("the web port has no password: anyone who reaches it can read it. --web.config.file turns on TLS and passwords")
        }
        if let warning = configuration.web.certificateWarning { logger.warning("\(warning)") }
        let web = try MetricsServer(
            listenAddresses: configuration.web.listenAddresses.map(\.description),
            routes: routes.routes + [webReload, timeline.route] + probeRoutes, limits: limits,
            security: security, logger: logger,
            onListening: { addresses in
                let url = configuration.web.externalURL(boundPort: addresses.first?.port ?? 0)
                logger.info(
                    "serves metrics and pages at \(url)",
                    metadata: ["listen": "\(addresses.map(\.description).joined(separator: ","))"])
                ports.opened()
            },
            onRequest: { telemetry.requestAnswered($0) })
        let admin = try MetricsServer(
            socketPath: configuration.adminSocketPath,
            routes: routes.routes + adminOnly + [timeline.route], limits: AdminRoutes.limits, logger: logger,
            onListening: {
                logger.debug("takes the commands of operators at \(configuration.adminSocketPath)")
                ports.opened()
            })
        let sampling = SamplingService(
            driver: driver, runner: ProbeRunner(folder: configuration.storagePath), board: board,
            storage: StorageWatch(store, logger: logger), interval: configuration.health.interval,
            measuresResources: configuration.health.reportsResources, modules: modules, windows: windows, deliveries: alerts?.board,
            setup: setup, inspection: routes.inspection, limits: configuration.health.limits)
        var all: [any Service] = [
            DriverService(driver: driver, store: store, recorder: recorder), TransportService(transport: transport),
            WatcherService(watcher: watcher), WaitingService(driver: driver, logger: logger), sampling, web, admin, reload, setup,
        ]
        // Only the driver stops later, so the record has the last events of all others.
        if let record { all.insert(record, at: 1) }
        all.append(timeline.exchange)
        if !configuration.watch.files.isEmpty {
            all.append(OwnListService(driver: driver, files: ownList, modules: modules, findings: findings, logger: logger))
        }
        if configuration.moduleFile != nil {
            reload.reloader.add(ReloadStep(name: "the module file") { try modules.reload() })
            all.append(SharedFileService(file: modules, findings: findings))
        }
        if configuration.maintenanceFile != nil {
            reload.reloader.add(ReloadStep(name: "the maintenance file") { try windows.reload() })
            all.append(SharedFileService(file: windows, findings: findings))
        }
        all.append(WindowService(file: windows, driver: driver, findings: findings))
        let thresholds: ThresholdCheck = try ThresholdCheck(configuration.watch)
        all.append(
            AuditService(driver: driver, modules: modules, windows: windows, watcher: watcher, thresholds: thresholds, findings: findings))
        let pools: PoolBoard = PoolBoard()
        all += try configuration.prometheus.servers.map {
            try PrometheusService(
                server: $0, options: configuration.prometheus, driver: driver, modules: modules, findings: findings, pools: pools,
                logger: logger)
        }
        all += followed.map { FileFollower(files: $0, findings: findings, logger: logger) }
        all += probe
        if let address = configuration.web.publicAddress {
            let site: PublicSite = PublicSite(driver: driver, documents: documents, look: configuration.web.publicLook, logger: logger)
            all.append(try site.server(at: "\(address)") { ports.opened() })
        }
        if let alerts { all.append(alerts) }
        if let silences { all.append(silences) }
        all.append(HandoverService(driver: driver, isStopping: isStopping, logger: logger))
        return ServiceGroup(services: all.map { ReportingService(service: $0, logger: logger) }, signals: signals, stopLimit: stopLimit)
    }

    /// Hand-over and last requests together take less; whatever hangs longer is cut off.
    private static let maximumStop = Duration.seconds(15)
}
