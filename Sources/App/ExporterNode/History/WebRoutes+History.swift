import Alerting
import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import ResponseHistory
import StatusDocuments
import ViewDocuments
import WatchList

extension WebRoutes {
    /// How long a request waits for the other probers.
    private static let measurementTimeout = Duration.seconds(1)

    /// The routes for a target's details, its response times, and uptime. Every node serves them from its own copy of the view.
    var historyRoutes: [Route] {
        [
            Route(.get, "/api/v1/target", handler: detail),
            Route(.get, "/api/v1/response-times", handler: chart),
            Route(.get, "/api/v1/uptime", workload: workloadOfTargets, handler: filtered(uptime)),
            Route(.get, "/api/v1/grid", handler: filtered(grid)),
        ]
    }

    private func detail(_ request: WebRequest) async throws -> WebResponse {
        guard let name = request.queryValue("name") else { throw HTTPError.badRequest(verbatim: "name is missing") }
        let snapshot = driver.snapshot
        let view = snapshot.view
        let freshness = freshness(of: snapshot)
        var document: TargetDetailDocument
        let titles: TargetTitles = documents.reader.titles(of: view.targetSet)
        let isNode: Bool = view.rows.contains { $1.name == name }
        let meant: [Int] = isNode ? [] : titles.positions(meantBy: name, in: view, comparesSecrets: documents.revealsSecrets)
        if meant.count == 1, let position = meant.first {
            let asksProbers = request.queryValue("probers") != "false"
            document = asksProbers ? await detailWithProbers(ofTargetAt: position, view) : documents.detail(ofTargetAt: position, view, nil)
        } else if let (id, row) = view.rows.first(where: { $1.name == name }) {
            document = documents.detail(ofNode: id, row, view)
        } else {
            let message =
                titles.ambiguity(of: name, meant) ?? "no target or node is called \"\(name.published)\"; "
                + titles.advice(for: name, members: view.rows.map { $1.name })
            throw HTTPError(404, "not_found", verbatim: message)
        }
        (document.ageSeconds, document.isStale, document.isBlind) = freshness
        if document.isStale { document.target.page?.outdate() }
        document.target.silences = silences?.summary.ids(of: document.target.name)
        return try json(document)
    }

    /// Asks the probers for their latest probes and for their last 24 hours, both at once.
    private func detailWithProbers(ofTargetAt position: Int, _ view: ClusterHealthView) async -> TargetDetailDocument {
        let lastDay: Task<CollectedResponses?, Never> = Task {
            await responseTimes?.collect(
                [position], in: view, ranges: [Hours(last: .day, at: driver.wall)], within: Self.measurementTimeout)
        }
        let id: TargetID = documents.reader.reading(of: view)[position].id
        let probers: [NodeID] = view.probers(ofTargetAt: position).voters
        var document: TargetDetailDocument = documents.detail(
            ofTargetAt: position, view, await driver.measurements(of: id, by: probers, within: Self.measurementTimeout))
        if let responses = await lastDay.value { document.add(responses) }
        return document
    }

    private func chart(_ request: WebRequest) async throws -> WebResponse {
        guard let name = request.queryValue("name") else { throw HTTPError.badRequest(verbatim: "name is missing") }
        let text: String = request.queryValue("for") ?? UptimeWindow.day.rawValue
        guard let window = UptimeWindow(rawValue: text) else {
            throw HTTPError.badRequest(verbatim: "for is \"\(text)\"; allowed are \(Words.list(UptimeWindow.allCases.map(\.rawValue)))")
        }
        let view: ClusterHealthView = driver.snapshot.view
        let titles: TargetTitles = documents.reader.titles(of: view.targetSet)
        let meant: [Int] = titles.positions(meantBy: name, in: view, comparesSecrets: documents.revealsSecrets)
        guard meant.count == 1, let responseTimes else {
            let message: String =
                titles.ambiguity(of: name, meant) ?? "no target is called \"\(name.published)\"; \(titles.advice(for: name))"
            throw HTTPError(404, "not_found", verbatim: message)
        }
        let wall: WallTime = driver.wall
        let ranges: [Hours] = Hours.steps(of: window, at: wall) + [Hours(last: window, at: wall)]
        return try json(
            documents.chart(ofTargetAt: meant[0], view, window: window, await responseTimes.collect(meant, in: view, ranges: ranges)))
    }

    private func uptime(_ request: WebRequest, _ question: TargetsQuestion) async throws -> WebResponse {
        let period: UptimePeriod = try UptimePeriod(query: request.queryValue)
        let sort: String = request.queryValue("sort") ?? UptimeOrder.Key.uptime.rawValue
        guard let key = UptimeOrder.Key(rawValue: sort) else {
            throw HTTPError.badRequest(verbatim: "sort is \"\(sort)\"; allowed are \(Words.list(UptimeOrder.Key.allCases.map(\.rawValue)))")
        }
        let order: UptimeOrder = UptimeOrder(key: key, isReversed: request.queryValue("reverse") == "true")
        let listsOutages: Bool = request.queryValue("outages") == "true"
        let snapshot = driver.snapshot
        guard var document = documents.uptime(snapshot.view, question, period: period, order: order, listsOutages: listsOutages) else {
            let message = "there is no uptime history yet: it starts once the cluster has a leader"
            throw HTTPError(503, "no_history", verbatim: message)
        }
        if request.queryValue("probers") != "false", !document.targets.isEmpty, let responseTimes {
            let positions: [Int] = documents.positions(of: document.targets, in: snapshot.view)
            let wall: WallTime = driver.wall
            document.add(await responseTimes.collect(positions, in: snapshot.view, ranges: [period.hours(at: wall)]), at: wall)
        }
        (document.ageSeconds, document.isStale, document.isBlind) = freshness(of: snapshot)
        return try json(document)
    }

    private func grid(_ request: WebRequest, _ question: TargetsQuestion) throws -> WebResponse {
        let snapshot = driver.snapshot
        var document = documents.grid(snapshot.view, question)
        (document.ageSeconds, document.isStale, document.isBlind) = freshness(of: snapshot)
        return try json(document)
    }

    private func filtered(
        _ respond: @escaping @Sendable (WebRequest, TargetsQuestion) async throws -> WebResponse
    ) -> @Sendable (WebRequest) async throws -> WebResponse {
        { request in try await respond(request, TargetsQuestion(request.query)) }
    }

    private func freshness(of snapshot: ReplicaSnapshot) -> (ageSeconds: Double?, isStale: Bool, isBlind: Bool) {
        let age = documents.freshness.age(of: snapshot, at: SystemClock.moment())
        return (
            age.map { $0 / .seconds(1) }, documents.freshness.isStale(age, serveLimit: snapshot.serveLimit), snapshot.view.targetSet.isBlind
        )
    }
}
