import ClusterHealth
import Diagnostics
import EventRecord
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

/// Serves the merged timeline.
struct TimelineRoute: Sendable {
    var web: WebRoutes
    let exchange: TimelineExchange
    /// The value of `--events.responses`.
    let keepsResponses: Bool

    /// The size limit of a query. A limit is needed because the query is sent to every peer.
    private static let maximumQueryBytes: Int = 2_560

    var route: Route { Route(.get, "/api/v1/timeline") { try await respond(to: $0, withResponses: false) }.catchingErrors }
    /// The timeline with the targets' error responses. It has a path of its own, so that no parameter can make the web port show them.
    var adminRoute: Route { Route(.get, "/api/v1/timeline/responses") { try await respond(to: $0, withResponses: true) }.catchingErrors }

    private func respond(to request: WebRequest, withResponses: Bool) async throws -> WebResponse {
        let view: ClusterHealthView = await exchange.latestView()
        let titles: TargetTitles = web.documents.reader.titles(of: view.targetSet)
        var query: EventQuery = try Self.query(request)
        var advice: String? = nil
        if let text = query.subject, !view.rows.contains(where: { $1.name == text }) {
            let meant: [Int] = titles.positions(meantBy: text, in: view, comparesSecrets: web.documents.revealsSecrets)
            if let ambiguity = titles.ambiguity(of: text, meant) { throw HTTPError.badRequest(verbatim: ambiguity) }
            query.subject = meant.first.map { web.documents.reader.reading(of: view)[$0].name } ?? text
            if meant.isEmpty { advice = "No target or node is called \"\(Redaction.address(text))\" now; \(titles.advice(for: text))" }
        }
        var pages: [(node: String, page: EventPage)] = await exchange.pages(query, ownName: web.documents.own.name)
        for node in pages.indices where !withResponses {
            for position in pages[node].page.events.indices { pages[node].page.events[position].response = nil }
        }
        var document: TimelineDocument = Timeline(pages).document(isOfOneSubject: query.subject != nil, title: titles.publishedTitle)
        for position in document.events.indices {
            document.events[position].names = document.events[position].names.map(titles.published)
            document.events[position].text = titles.masking(recorded: document.events[position].text)
        }
        if withResponses, !keepsResponses { document.note = "This node runs without --events.responses, so it keeps no new responses." }
        if query.names(in: view.targetSet)?.isEmpty == true { document.note = "No target has these labels now." }
        if let advice, document.events.allSatisfy({ $0.names.isEmpty }) { document.note = advice }
        return try web.json(document)
    }

    private static func query(_ request: WebRequest) throws(HTTPError) -> EventQuery {
        guard request.query.reduce(0, { $0 + $1.name.utf8.count + $1.value.utf8.count }) <= maximumQueryBytes else {
            throw HTTPError.badRequest(verbatim: "the query is too long; allowed are \(maximumQueryBytes) bytes")
        }
        var query: EventQuery = EventQuery()
        for (name, value) in request.query {
            switch name {
            case "target":
                guard !value.isEmpty else { throw HTTPError.badRequest(verbatim: "target is empty") }
                query.subject = value
            case "label":
                let parts: [String] = value.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map { String($0) }
                guard parts.count == 2, !parts[0].isEmpty else {
                    throw HTTPError.badRequest(verbatim: "label is \"\(value)\"; allowed is name:value, such as rack:r7")
                }
                query.labels.append(parts)
            case "since", "until":
                guard let time = Timestamp(value) else {
                    throw HTTPError.badRequest(verbatim: "\(name) is \"\(value)\"; allowed is a time such as 2027-03-01T02:00:00Z")
                }
                if name == "since" { query.since = time.milliseconds } else { query.until = time.milliseconds }
            default: break
            }
        }
        return query
    }
}
