import Alerting
import ClusterHealth
import Diagnostics
import ExporterConfiguration
import Exposition
import Findings
import Foundation
import MetricCatalog
import MetricsServer
import NodeReplica
import RaftCore
import ScrapeRendering
import StatusDocuments
import StatusPage
import ViewDocuments
import WebSecurity

/// The node's read-only HTTP routes. The server that runs them knows nothing about the node.
struct WebRoutes: Sendable {
    let driver: NodeDriver
    let facts: NodeFactsSource
    let renderer: ScrapeRenderer
    var documents: Documents
    let telemetry: NodeTelemetry
    let telemetryPath: String
    /// The longest that a scrape waits for a leadership check, even if its own timeout allows more.
    let leadershipCheckBudget: Duration
    let exportsLatency: Bool
    /// The values of `--watch.prometheus`.
    let polledSources: [String]
    let silences: SilenceBoard?
    let holds: PageHolds
    var responseTimes: ResponseTimeSource?
    let latencyNames: TargetLabelCache<TargetLatency.Name> = TargetLabelCache { TargetLatency.Name($0.name) }
    let detailNames: TargetLabelCache<TargetDetail.Name> = TargetLabelCache { TargetDetail.Name($0) }
    let histogramLayouts: TargetLabelCache<TargetHistogram.Layout> = TargetLabelCache { TargetHistogram.Layout($0) }

    var inspection: NodeInspection {
        NodeInspection(driver: driver, facts: facts, startedAt: documents.freshness.startedAt.monotonic, polledSources: polledSources)
    }

    var routes: [Route] { (clusterRoutes + historyRoutes).map(\.catchingErrors) }

    private var clusterRoutes: [Route] {
        [
            Route(.get, telemetryPath, label: telemetryPath, always: .urgent, handler: metrics),
            Route(.get, "/cluster/metrics", always: .urgent, handler: clusterMetrics),
            Route(.get, "/http_sd", always: .urgent, handler: discovery),
            Route(.get, "/-/healthy", admission: .uncounted, always: .urgent) { _ in .text("healthy") },
            Route(.get, "/-/ready", admission: .uncounted, always: .urgent, handler: ready),
            Route(.get, "/api/v1/status", always: .status, handler: status),
            Route(.get, "/api/v1/view", always: .status, handler: view),
            Route(.get, "/api/v1/events", handler: events),
            Route(.get, "/api/v1/targets", workload: workloadOfTargets, handler: targets),
            Route(.get, "/runbooks") { _ in .html(Array(RunbookPage.html.utf8)) },
            Route(.get, "/", handler: page),
        ]
    }

    /// The workload of a request for a list of targets.
    func workloadOfTargets(_ request: WebRequest) -> Workload {
        let limit: Int = request.query.compactMap { $0.name == "limit" ? Int($0.value) : nil }.max() ?? 0
        return Workload(rows: min(limit, driver.snapshot.view.targetSet.targets.count))
    }

    // MARK: Scrapes

    /// Serves the node's own metrics, and those of the view if the node has just passed a leadership check. The status is always 200.
    private func metrics(_ request: WebRequest) async throws -> WebResponse {
        let outcome = await checkLeadership(request)
        let snapshot = picture(outcome)
        let view = viewFacts(outcome)
        let isStale: Bool = documents.freshness.isStale(snapshot, at: SystemClock.moment())
        var node = await facts.facts(snapshot, servesView: view != nil, isStale: isStale)
        node.targetSources = await driver.sources(polled: polledSources).map(\.facts)
        node.targetListRefused = await driver.errors(of: facts.ownList).map { !$0.isEmpty }
        if facts.ownList.isProtected { node.targetListHeld = facts.ownList.isHeld }
        if exportsLatency { node.targetLatencies = facts.watcher.latencies(of: snapshot.view.targetSet, names: latencyNames) }
        node.targetDetails = facts.watcher.details(of: snapshot.view.targetSet, names: detailNames)
        node.targetHistograms = facts.watcher.histograms(layouts: histogramLayouts)
        return try await scrape(node: node, view: view, request)
    }

    /// Serves only the view's metrics, or 503 if the leadership check fails.
    private func clusterMetrics(_ request: WebRequest) async throws -> WebResponse {
        let outcome = await checkLeadership(request)
        guard let view = viewFacts(outcome) else { return try unconfirmed(outcome) }
        return try await scrape(node: nil, view: view, request)
    }

    private func scrape(node: NodeFacts?, view: ViewFacts?, _ request: WebRequest) async throws -> WebResponse {
        let format = request.textFormat
        let coding = request.contentCoding
        let body = try await renderer.body(node: node, view: view, format: format, coding: coding)
        var response = WebResponse(contentType: format.contentType, body: body)
        if coding == .gzip { response.headers.append(("Content-Encoding", "gzip")) }
        return response
    }

    // MARK: Leadership checks

    private func checkLeadership(_ request: WebRequest) async -> LeadershipCheckOutcome {
        // Skip the check on a node that knows that it does not lead. A candidate runs the check, because it may lead in a moment.
        guard [.leader, .candidate].contains(driver.snapshot.status.role) else {
            countFailure(.notLeader)
            return .failed(.notLeader)
        }
        let began = ContinuousClock.now
        let outcome = await driver.checkLeadership(within: request.timeout(atMost: leadershipCheckBudget))
        switch outcome {
        case .confirmed: telemetry.leadershipCheckTook(began.duration(to: .now))
        case .failed(let reason): countFailure(reason)
        }
        return outcome
    }

    /// Counts a failed leadership check. A follower that knows its leader counts nothing, because the leader serves the view instead.
    private func countFailure(_ reason: LeadershipCheckFailure) {
        if reason == .notLeader, driver.snapshot.status.leader != nil { return }
        telemetry.leadershipCheckFailed(reason)
    }

    private func picture(_ outcome: LeadershipCheckOutcome) -> ReplicaSnapshot {
        switch outcome {
        case .confirmed(let snapshot): snapshot
        case .failed: driver.snapshot
        }
    }

    private func viewFacts(_ outcome: LeadershipCheckOutcome) -> ViewFacts? {
        guard case .confirmed(let snapshot) = outcome else { return nil }
        let tracking = ViewFacts.LeaderTracking(
            leader: snapshot.status.id, lastContact: snapshot.lastContact, heartbeats: snapshot.counters.heartbeats,
            heartbeatFailures: snapshot.counters.heartbeatFailures, heartbeatRoundTrip: snapshot.counters.heartbeatRoundTrip,
            progress: snapshot.status.progress)
        let reading: ViewReading = documents.reader.reading(of: snapshot.view)
        var view = ViewFacts(reading, term: snapshot.appliedTerm, index: snapshot.appliedIndex, tracking: tracking)
        view.targetReports = snapshot.targetReports
        view.targetCertificates = facts.watcher.certificates(of: snapshot.view.targetSet)
        view.decisions.holds = holds
        view.decisions.url = facts.ownURL(snapshot)
        let alerting: AlertingFacts? = facts.deliveries?.facts
        view.decisions.delivers = alerting?.delivers ?? false
        view.decisions.sendsWarnings = facts.sendsWarnings ?? false
        view.decisions.dueFindings = facts.findings.tracker.due
        view.decisions.warningFigures = facts.watcher.warningFigures(in: snapshot.view, reports: snapshot.targetReports)
        view.isProbed = facts.watcher.isProbed(in: snapshot.view.targetSet)
        return view
    }

    /// The response to a failed leadership check: 503, with `Retry-After` and, if it is known, the leader's URL.
    private func unconfirmed(_ outcome: LeadershipCheckOutcome) throws -> WebResponse {
        let snapshot = driver.snapshot
        var reason = LeadershipCheckFailure.notLeader
        if case .failed(let failure) = outcome { reason = failure }
        var response = try json(documents.error(reason, snapshot), status: 503)
        response.headers.append(("Retry-After", "1"))
        if let leader = documents.leader(snapshot.status), let url = leader.webURL, WebURL(url) != nil,
            leader.id != documents.own.id.description
        {
            response.headers.append(("X-Quorum-Leader", url))
        }
        return response
    }

    // MARK: Documents

    /// Serves all nodes' web addresses for Prometheus's HTTP service discovery. Responds with 503 until the members are known, because an
    /// empty list would drop every scrape target.
    private func discovery(_ request: WebRequest) async throws -> WebResponse {
        let snapshot = driver.snapshot
        guard let membership = snapshot.status.membership else {
            let error = ErrorDocument(error: "no_membership", message: "the membership is not known yet")
            var response = try json(error, status: 503)
            response.headers.append(("Retry-After", "1"))
            return response
        }
        // If a peer has not announced its metrics path, use this node's path, because nodes usually have the same flags.
        let paths = await facts.peerTelemetryPaths()
        return try json(DiscoveryTarget.all(membership.members, clusterName: documents.clusterName) { paths[$0] ?? telemetryPath })
    }

    private func ready(_ request: WebRequest) async throws -> WebResponse {
        if facts.isReady(driver.snapshot) { return .text("ready") }
        return .text(facts.isStopping.isSet ? "stopping" : "not caught up with the cluster yet", status: 503)
    }

    /// Serves the node's status. The parameter `label` filters the parts about targets, but not the parts about the cluster.
    private func status(_ request: WebRequest) async throws -> WebResponse {
        let question: TargetsQuestion = try TargetsQuestion(request.query.filter { $0.name == "label" })
        let outcome = await checkLeadership(request)
        let snapshot = picture(outcome)
        let scope: TargetScope = TargetScope(question.filter.labels, in: documents.reader.reading(of: snapshot.view))
        let versions = await facts.peerVersions()
        let isServing: Bool = if case .confirmed = outcome { true } else { false }
        var document = documents.status(
            snapshot, versions: versions, isReady: facts.isReady(snapshot), isServing: isServing, scope: scope)
        let waitedFor = await driver.waitedFor()
        if !waitedFor.isEmpty { document.waitingFor = waitedFor }
        document.peers = await driver.diagnose(document.peers)
        document.targets?.obstacle = facts.watcher.obstacle(in: snapshot.view.targetSet, of: facts.member)
        let sources = await driver.sources(polled: polledSources)
        if !sources.isEmpty { document.targetSources = sources }
        if let errors = await driver.errors(of: facts.ownList), !errors.isEmpty { document.targetListErrors = errors.map(\.description) }
        document.targetListHeld = facts.ownList.held?.document
        document.setup = facts.setup.document(snapshot, deliveries: facts.deliveries)
        facts.modules.describe(in: &document, view: snapshot.view)
        facts.windows.describe(in: &document, view: snapshot.view)
        document.alerting = facts.deliveries?.document
        if let summary = silences?.summary, !summary.documents.isEmpty {
            let names: Set<String>? = scope.names
            let silenced: [SilenceDocument] = summary.documents { names?.contains($0) ?? true }
            if !silenced.isEmpty { document.silences = silenced }
        }
        await inspection.run()
        // Make the headline last, because it names the nodes that this one waits for.
        let now = SystemClock.moment()
        document.conclude(
            facts.findings.tracker, view: documents.replicatedView(snapshot, at: now),
            isStarting: documents.freshness.isStarting(snapshot, at: now))
        return try json(document)
    }

    /// Serves the view after a leadership check. With `?proven=false`, serves this node's own copy without the check.
    private func view(_ request: WebRequest) async throws -> WebResponse {
        switch request.queryValue("proven") {
        case nil, "true": break
        case "false": return try json(documents.standing(driver.snapshot, at: SystemClock.moment()).viewWithContacts)
        case let other?: throw HTTPError.badRequest(verbatim: "proven is \"\(other)\"; allowed are true and false")
        }
        let outcome = await checkLeadership(request)
        guard case .confirmed(let snapshot) = outcome else { return try unconfirmed(outcome) }
        return try json(documents.view(snapshot))
    }

    private func events(_ request: WebRequest) async throws -> WebResponse { try json(documents.events(driver.snapshot)) }

    /// Serves the targets from this node's own copy of the view.
    private func targets(_ request: WebRequest) async throws -> WebResponse {
        let question: TargetsQuestion = try TargetsQuestion(request.query)
        let snapshot = driver.snapshot
        let age = documents.freshness.age(of: snapshot, at: SystemClock.moment())
        var document: TargetsDocument = documents.targets(snapshot.view, question, age: age, serveLimit: snapshot.serveLimit)
        let silenced: SilenceSummary? = silences?.summary
        for position in document.targets.indices {
            document.targets[position].silences = silenced?.ids(of: document.targets[position].name)
        }
        return try .json(encoding: document, coding: request.contentCoding)
    }

    private func page(_ request: WebRequest) -> WebResponse {
        var random = SystemRandomNumberGenerator()
        let nonce: String = String(random.next(), radix: 36) + String(random.next(), radix: 36)
        let page = StatusPage(nonce: nonce, telemetryPath: telemetryPath, configuredHeaders: facts.security?.headers ?? [])
        var response = WebResponse.html(page.html)
        response.headers += [("Content-Security-Policy", page.securityPolicy), ("Referrer-Policy", "no-referrer")]
        return response
    }

    func json(_ document: some Encodable, status: Int = 200) throws -> WebResponse { try .json(encoding: document, status: status) }
}

/// One entry of Prometheus's HTTP service discovery.
struct DiscoveryTarget: Encodable, Equatable {
    let targets: [String]
    let labels: [String: String]

    /// One entry for each member, sorted by name. A member with an invalid web URL is left out, because each member chooses its own URL,
    /// and Prometheus would go wherever that points.
    static func all(
        _ members: [Membership.Member], clusterName: String, telemetryPath: (NodeID) -> String = { _ in "/metrics" }
    ) -> [DiscoveryTarget] {
        let urls = members.compactMap { WebURL($0.webURL) }
        return members.sorted { $0.name < $1.name }.compactMap { member in
            guard let url = WebURL(member.webURL) else { return nil }
            var labels = [
                "__scheme__": url.scheme, "__meta_quorum_member": member.name, "__meta_quorum_role": member.role.label,
                "__meta_quorum_cluster": clusterName,
            ]
            // Decode the path, because Prometheus percent-encodes it again. Set no label for the default `/metrics`, because the label
            // would override the job's `metrics_path`.
            let path = (url.path.removingPercentEncoding ?? url.path) + telemetryPath(member.id)
            if path != "/metrics" { labels["__metrics_path__"] = path }
            // Nodes behind one proxy share a host and port. Add the path to `instance`, so that their series do not collide.
            if urls.contains(where: { $0.authority == url.authority && $0.path != url.path }) {
                labels["instance"] = url.authority + url.path
            }
            return DiscoveryTarget(targets: [url.authority], labels: labels)
        }
    }
}
