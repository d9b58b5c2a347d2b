import ClusterHealth
import Exposition
import FoundationEssentials
import Logging
import MetricsServer
import NodeReplica
import PublicPage
import StatusDocuments
import Zlib

/// The routes of the public port. All requests share one rendered copy, so a flood costs little more than its sockets.
actor PublicSite {
    private let driver: NodeDriver
    private let documents: Documents
    private let logger: Logger
    private var latest: Copy?
    private var warnings: [String] = []

    private struct Copy {
        let document: PublicDocument
        let plain: [UInt8]
        let compressed: [UInt8]
        let madeAt: ContinuousClock.Instant = .now
    }

    private static let copyLasts: Duration = .seconds(2)

    init(driver: NodeDriver, documents: Documents, logger: Logger) {
        self.driver = driver
        self.documents = documents
        self.logger = logger
    }

    nonisolated func server(at address: String, onListening: @escaping @Sendable () -> Void) throws -> MetricsServer {
        var limits: WebLimits = WebLimits()
        // Strangers can hold all of these. With the web port's, the connections stay within the descriptors that probes leave.
        (limits.connections, limits.unreadBytes, limits.requestBodyBytes, limits.idleTimeout) = (128, 16 << 20, 0, .seconds(60))
        return try MetricsServer(
            listenAddresses: [address], routes: routes, limits: limits, hasOwnThread: true, logger: logger,
            onListening: { [logger] addresses in
                logger.info("serves the public status page", metadata: ["listen": "\(addresses.map(\.description).joined())"])
                onListening()
            })
    }

    private nonisolated var routes: [Route] {
        let files: [Route] = PublicFile.all.map { file in
            Self.route(file.path) { _ in WebResponse(contentType: file.contentType, body: file.bytes) }
        }
        return files + [
            Self.route("/status.json", status), Self.route("/badge/state.svg", stateBadge), Self.route("/badge/uptime.svg", uptimeBadge),
        ]
    }

    private static func route(_ path: String, _ respond: @escaping @Sendable (WebRequest) async throws -> WebResponse) -> Route {
        Route(.get, path, admission: .uncounted) { request in
            var response: WebResponse = try await respond(request)
            response.headers += [
                // `must-revalidate` forbids a cache to serve its copy when the node does not respond.
                ("Cache-Control", "public, max-age=5, must-revalidate"), ("Content-Security-Policy", PublicFile.securityPolicy),
                ("X-Content-Type-Options", "nosniff"),
            ]
            return response
        }
    }

    private nonisolated func status(_ request: WebRequest) async throws -> WebResponse {
        let copy: Copy = try await current()
        guard request.contentCoding == .gzip else { return .json(copy.plain) }
        return WebResponse(headers: [("Content-Type", "application/json"), ("Content-Encoding", "gzip")], body: copy.compressed)
    }

    private nonisolated func stateBadge(_ request: WebRequest) async throws -> WebResponse {
        Self.response(Badge(stateOf: request.queryValue("title") ?? "", in: try await current().document))
    }

    private nonisolated func uptimeBadge(_ request: WebRequest) async throws -> WebResponse {
        guard let window = UptimeWindow(rawValue: request.queryValue("for") ?? UptimeWindow.month.rawValue) else {
            return .text("for is one of \(Words.list(UptimeWindow.allCases.map(\.rawValue)))", status: 400)
        }
        return Self.response(Badge(uptimeOf: request.queryValue("title") ?? "", for: window.rawValue, in: try await current().document))
    }

    private static func response(_ badge: Badge?) -> WebResponse {
        badge.map { WebResponse(contentType: "image/svg+xml", body: Array($0.svg.utf8)) } ?? .text("no such title", status: 404)
    }

    /// It does not suspend, so only one request renders.
    private func current() throws -> Copy {
        if let latest, latest.madeAt + Self.copyLasts > .now { return latest }
        let snapshot: ReplicaSnapshot = driver.snapshot
        let selection: PublicSelection = PublicSelection(snapshot.view.roster.targets)
        for warning in selection.warnings where !warnings.contains(warning) { logger.warning("\(warning)") }
        warnings = selection.warnings
        let isStale: Bool = documents.isStale(documents.age(of: snapshot, at: SystemClock.moment()), serveLimit: snapshot.serveLimit)
        let document: PublicDocument = selection.document(snapshot.view, isStale: isStale)
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let plain: [UInt8] = Array(try encoder.encode(document))
        let copy: Copy = Copy(document: document, plain: plain, compressed: try gzip(plain))
        latest = copy
        return copy
    }
}
