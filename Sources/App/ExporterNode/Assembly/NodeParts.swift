import ClusterHealth
import ExporterConfiguration
import Findings
import Logging
import NodeReplica
import RaftCore
import ScrapeRendering
import TargetAudits
import ViewDocuments
import WebSecurity

/// The components that a node's HTTP servers and background services share.
struct NodeParts {
    let configuration: NodeConfiguration
    let core: NodeCore
    let logger: Logger
    let reloader: Reloader
    let ownList: OwnListFiles
    let windows: ActiveWindows
    let findings: FindingBoard
    /// The web port's TLS and passwords. Nil without `--web.config.file`.
    let security: WebSecurity?
    let setup: SetupWatch
    let documents: Documents
    /// Posts the cluster's alerts. Nil without an Alertmanager.
    let alerts: AlertService?
    /// Reads the silences. Nil without an Alertmanager.
    let silences: SilenceService?
    let facts: NodeFactsSource
    let webRoutes: WebRoutes
    let thresholds: ThresholdCheck
    /// Records events for the timeline. Nil if event recording is turned off.
    let record: EventRecorder?
    let timeline: TimelineExchange
    let responseRecorder: ResponseRecorder
    let responseTimes: ResponseTimeSource
    let answers: PeerAnswerService

    init(_ configuration: NodeConfiguration, core: NodeCore, log: NodeLog, reloader: Reloader) throws {
        let driver = core.driver
        let member = core.own.name
        let logger = log.makeLogger()
        self.configuration = configuration
        self.core = core
        self.logger = logger
        self.reloader = reloader

        ownList = OwnListFiles(
            patterns: configuration.watch.files, isProtected: configuration.watch.protectsList, storagePath: configuration.storagePath)
        windows = ActiveWindows(path: configuration.maintenanceFile, logger: logger) { _ in }
        try windows.reload()
        findings = FindingBoard(member: member, hold: configuration.alerts.hold, logger: logger, events: driver.events)
        security = try configuration.web.file.map { try WebSecurity($0) }
        setup = SetupWatch(
            configuration, driver: driver, ownList: ownList, transport: core.transport, security: security, findings: findings)

        documents = Documents(
            own: core.own, clusterName: configuration.cluster.name, version: BuildInfo.version,
            freshness: ViewFreshness(
                startedAt: core.startedAt, staleAfter: configuration.health.downAfter,
                startTimeout: max(.seconds(10), configuration.raft.electionTimeout * 4)),
            explainer: TargetExplainer(modules: core.modules, watcher: core.watcher))
        alerts = AlertService(configuration, driver: driver, documents: documents, watcher: core.watcher, logger: logger)
        silences = alerts.map { [documents] in SilenceService($0, driver: driver, reader: documents.reader, logger: logger) }

        facts = NodeFactsSource(
            clusterName: configuration.cluster.name, webURL: core.own.webURL, prefersStoredHost: configuration.web.prefersStoredHost,
            store: core.store, transport: core.transport,
            security: security, telemetry: NodeTelemetry(), probes: ProbeBoard(), log: log.output, reloader: reloader, member: member,
            isStopping: StopFlag(), watcher: core.watcher, ownList: ownList,
            divergedAt: DivergenceMark.found(in: configuration.storagePath, of: member, logger: logger)?.at, modules: core.modules,
            windows: windows,
            servesProbeRoute: configuration.web.allowsProbe, deliveries: alerts?.board, sendsWarnings: alerts?.settings.sendsWarnings,
            setup: setup, findings: findings)
        let questions: PeerQuestions = PeerQuestions(driver: driver, logger: logger)
        responseRecorder = ResponseRecorder(configuration, tally: core.tally, driver: driver, findings: findings)
        responseTimes = ResponseTimeSource(driver: driver, recorder: responseRecorder, questions: questions)
        webRoutes = WebRoutes(
            driver: driver, facts: facts, renderer: ScrapeRenderer(), documents: documents, telemetry: facts.telemetry,
            telemetryPath: configuration.web.telemetryPath, leadershipCheckBudget: configuration.raft.electionTimeout,
            exportsLatency: configuration.watch.exportsLatency, polledSources: configuration.prometheus.servers,
            silences: silences?.board, holds: configuration.holds, responseTimes: responseTimes)
        thresholds = try ThresholdCheck(configuration)

        record = driver.events.map { [documents, findings] inbox in
            EventRecorder(configuration, inbox: inbox, documents: documents, logger: logger) { problem in
                findings.report([problem.map { Finding(.recordFailing, of: member, cause: $0) }], from: "record")
            }
        }
        timeline = TimelineExchange(driver: driver, recorder: record, questions: questions, logger: logger)
        answers = PeerAnswerService(questions: questions) { [timeline, responseTimes] topic, request in
            switch topic {
            case .events: try await timeline.answer(request)
            case .responseTimes: await responseTimes.answer(request)
            }
        }
    }
}
