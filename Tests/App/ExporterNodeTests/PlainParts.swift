import ClusterHealth
import Logging
import RaftCore
import ScrapeRendering
import TargetAudits
import ViewDocuments

@testable import ExporterNode

// The parts of a node without its optional features. Only tests have these defaults, so that forgotten wiring does not compile.

extension SharedFile {
    static var withoutFile: SharedFile { SharedFile(path: nil, logger: .silent) { _ in } }
}

extension OwnListFiles {
    convenience init(patterns: [String]) { self.init(patterns: patterns, isProtected: false, storagePath: nil) }
}

extension FindingBoard {
    convenience init(member: String = "", logger: Logger) { self.init(member: member, hold: .seconds(30), logger: logger, events: nil) }
}

extension AdminRoutes {
    init(driver: NodeDriver, listensForMembers: Bool = true) {
        self.init(
            driver: driver, reader: ViewReader(), clusterName: "", listensForMembers: listensForMembers, provesNames: false,
            thresholds: ThresholdCheck(), modules: .withoutFile, polledSources: [], alerts: nil, silences: nil, servesPublicPage: false,
            ownList: OwnListFiles(patterns: []))
    }
}

extension WebRoutes {
    init(
        driver: NodeDriver, facts: NodeFactsSource, renderer: ScrapeRenderer, documents: Documents, telemetry: NodeTelemetry,
        telemetryPath: String, leadershipCheckBudget: Duration
    ) {
        self.init(
            driver: driver, facts: facts, renderer: renderer, documents: documents, telemetry: telemetry, telemetryPath: telemetryPath,
            leadershipCheckBudget: leadershipCheckBudget, exportsLatency: true, polledSources: [], silences: nil, holds: PageHolds())
    }
}

extension NodeFactsSource {
    func replacing(
        clusterName: String? = nil, webURL: String? = nil, log: LogOutput? = nil, member: String? = nil, watcher: TargetWatcher? = nil,
        divergedAt: WallTime? = nil, findings: FindingBoard? = nil
    ) -> NodeFactsSource {
        NodeFactsSource(
            clusterName: clusterName ?? self.clusterName, webURL: webURL ?? self.webURL, store: store, transport: transport,
            security: security, telemetry: telemetry, probes: probes, log: log ?? self.log, reloader: reloader,
            member: member ?? self.member, isStopping: isStopping, watcher: watcher ?? self.watcher, ownList: ownList,
            divergedAt: divergedAt ?? self.divergedAt, modules: modules, windows: windows, servesProbeRoute: servesProbeRoute,
            deliveries: deliveries, sendsWarnings: sendsWarnings, setup: setup, findings: findings ?? self.findings)
    }
}
