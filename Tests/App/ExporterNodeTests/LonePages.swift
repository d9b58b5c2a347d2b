import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import Foundation
import Logging
import NodeReplica
import RaftCore
import ScrapeRendering
import TargetProbes
import WireFormat

@testable import ExporterNode
@testable import MetricsServer
@testable import ViewDocuments

/// The pages and commands of a node that leads alone, without a server before them.
struct LonePages {
    let routes: [Route]
    let driver: NodeDriver
    let facts: NodeFactsSource
    let isStopping: StopFlag
    let documents: Documents

    static let leadershipCheckBudget = Duration.seconds(120)

    struct UnknownPath: Error { let path: String }

    func answer(
        _ target: String, method: WebMethod = .get, body: String = "", fields: [(String, String)] = []
    ) async throws -> (status: Int, text: String, headers: [String: String]) {
        let target = RequestTarget(target)
        guard let route = routes.first(where: { $0.method == method && $0.path == target.path }) else {
            throw UnknownPath(path: target.path)
        }
        let request = WebRequest(method: method, target: target, fields: HeaderFields(fields), body: Array(body.utf8), remote: "test")
        let answer = try await route.handler(request)
        let headers = Dictionary(answer.headers.map { ($0.name, $0.value) }) { first, _ in first }
        return (answer.status, String(decoding: answer.body, as: UTF8.self), headers)
    }
}

/// Runs a body with the pages of `testedNode`, which is the only voter, once it serves a view.
///
/// - Parameters:
///   - others: further members, which do not run.
///   - status: of the view at the start. With another voter, which does not run, it stays 503.
///   - electionTimeout: as `withDriver` has it.
///   - lines: get the log of the driver.
func withLonePages(
    others: [Membership.Member] = [], once status: Int = 200, electionTimeout: Duration = .milliseconds(100), lines: LogLines = LogLines(),
    _ body: (LonePages) async throws -> Void
) async throws {
    let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: [testedNode] + others)
    let stored = [LogEntry(index: LogIndex(1), term: Term(1), content: .membership(membership))]
    try await withDriver(stored: stored, electionTimeout: electionTimeout, logger: lines.informed) { driver, store in
        let configuration = try NodeConfiguration.load(arguments: [], environment: [:], hostName: "box")
        let (log, telemetry, logger, isStopping) = (NodeLog(configuration.log), NodeTelemetry(), LogLines().logger, StopFlag())
        // It is not started, so it dials nobody.
        let transport = try ClusterTransport(
            configuration: try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false)),
            hello: testedHello, executor: driver.executor, logger: logger, onEvent: { _ in })
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: logger) { _ in }
        let ownList = OwnListFiles(patterns: [])
        let findings = FindingBoard(logger: logger)
        let setup = SetupWatch(configuration, driver: driver, ownList: ownList, transport: transport, security: nil, findings: findings)
        let facts = NodeFactsSource(
            clusterName: "test", webURL: testedNode.webURL, store: store, transport: transport, security: nil, telemetry: telemetry,
            probes: ProbeBoard(), log: log.output,
            reloader: Reloader(
                running: configuration, read: { () throws(ConfigurationErrors) in configuration }, log: log,
                startedAt: SystemClock.wall()), member: testedNode.name, isStopping: isStopping, watcher: watcher,
            ownList: ownList, divergedAt: nil, modules: .withoutFile, windows: .withoutFile, servesProbeRoute: false, deliveries: nil,
            sendsWarnings: nil, setup: setup, findings: findings)
        let documents = Documents(
            own: testedNode, clusterName: "test", version: BuildInfo.version,
            freshness: ViewFreshness(startedAt: SystemClock.moment(), staleAfter: .seconds(30), startTimeout: .seconds(3_600)),
            explainer: nil)
        let pages = WebRoutes(
            driver: driver, facts: facts, renderer: ScrapeRenderer(), documents: documents, telemetry: telemetry,
            telemetryPath: "/metrics", leadershipCheckBudget: LonePages.leadershipCheckBudget)
        await driver.start(transport: transport, watcher: watcher)
        let all = LonePages(
            routes: pages.routes + AdminRoutes(driver: driver, listensForMembers: true).routes, driver: driver, facts: facts,
            isStopping: isStopping, documents: documents)
        while try await all.answer("/api/v1/view").status != status { try await Task.sleep(for: .milliseconds(10)) }
        try await body(all)
        watcher.stop()
    }
}
