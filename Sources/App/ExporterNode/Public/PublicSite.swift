import ClusterHealth
import Dispatch
import ExporterConfiguration
import Exposition
import FoundationEssentials
import JSONText
import Logging
import MetricsServer
import NodeReplica
import PublicPage
import RaftCore
import StatusDocuments
import ViewDocuments
import Zlib

/// The routes of the public port. All requests share one rendered copy, so a flood costs little more than its sockets.
final class PublicSite: Sendable {
    private let driver: NodeDriver
    private let documents: Documents
    private let look: NodeConfiguration.PublicLook
    /// Nil without `--web.public-latency`.
    private let latency: PublicLatencyService?
    private let logger: Logger
    private let statusCopy: SharedCopy<Copy>
    /// The value is nil while the node has no current view.
    private let feedCopy: SharedCopy<Body?>

    private struct Copy: Sendable {
        let document: PublicDocument
        let body: Body
    }

    private struct Body: Sendable {
        let contentType: String
        let plain: [UInt8]
        let compressed: [UInt8]

        init(_ plain: [UInt8], contentType: String) throws {
            self.contentType = contentType
            self.plain = plain
            compressed = try gzip(plain)
        }

        func response(to request: WebRequest) -> WebResponse {
            guard request.contentCoding == .gzip else { return WebResponse(contentType: contentType, body: plain) }
            return WebResponse(headers: [("Content-Type", contentType), ("Content-Encoding", "gzip")], body: compressed)
        }
    }

    init(driver: NodeDriver, documents: Documents, look: NodeConfiguration.PublicLook, latency: PublicLatencyService?, logger: Logger) {
        self.driver = driver
        self.documents = documents
        self.look = look
        self.latency = latency
        self.logger = logger
        let queue: DispatchQueue = DispatchQueue(label: "public page")
        statusCopy = SharedCopy(queue: queue)
        feedCopy = SharedCopy(queue: queue)
    }

    func server(at address: ListenAddress, onListening: @escaping @Sendable () -> Void) throws -> MetricsServer {
        var limits: WebLimits = WebLimits()
        // Keep the limits low, because anonymous clients can exhaust them. Even then, the connections of this port and the web port
        // together need no more file descriptors than the probes leave free.
        limits.connections = 128
        limits.unreadBytes = 16 << 20
        limits.requestBodyBytes = 0
        limits.idleTimeout = .seconds(60)
        var portLogger: Logger = logger
        portLogger.metadata["port"] = "public"
        return try MetricsServer(
            listenAddresses: [address], routes: routes, limits: limits, hasOwnThread: true, security: nil, logger: portLogger,
            onListening: { [logger] addresses in
                logger.info("serves the public status page", metadata: ["listen": "\(addresses.map(\.description).joined())"])
                onListening()
            })
    }

    private var routes: [Route] {
        var files: [Route] = PublicFile.all.map { file in
            Self.route(file.path) { _ in WebResponse(contentType: file.contentType, body: file.bytes) }
        }
        if let logo = look.logo {
            // An SVG file can hold a script. It does not run in an image, and these headers keep the file from being opened as a page.
            let headers: [(name: String, value: String)] = [("Content-Type", logo.contentType), ("Content-Disposition", "attachment")]
            files.append(Self.route("/logo", policy: PublicFile.logoPolicy) { _ in WebResponse(headers: headers, body: logo.bytes) })
        }
        if latency != nil { files.append(Self.route("/badge/latency.svg", latencyBadge)) }
        return files + [
            Self.route("/status.json", status), Self.route("/feed.atom", feed),
            Self.route("/badge/state.svg", stateBadge), Self.route("/badge/uptime.svg", uptimeBadge),
        ]
    }

    private static func route(
        _ path: String, policy: String = PublicFile.securityPolicy, _ respond: @escaping @Sendable (WebRequest) async throws -> WebResponse
    ) -> Route {
        Route(.get, path, admission: .uncounted) { request in
            var response: WebResponse = try await respond(request)
            response.headers += [
                // `must-revalidate` forbids a cache to serve its copy when the node does not respond.
                ("Cache-Control", "public, max-age=5, must-revalidate"), ("Content-Security-Policy", policy),
                ("X-Content-Type-Options", "nosniff"),
            ]
            return response
        }
    }

    private func status(_ request: WebRequest) async throws -> WebResponse { try await current().body.response(to: request) }

    private func feed(_ request: WebRequest) async throws -> WebResponse {
        let body: Body? = try await feedCopy.current { () throws -> Body? in
            let snapshot: ReplicaSnapshot = self.driver.snapshot
            guard snapshot.caughtUp, let cluster = snapshot.view.membership?.clusterID,
                let feed = PublicFeed.feed(of: self.document(of: snapshot), cluster: cluster)
            else { return nil }
            return try Body(Array(feed.xml.utf8), contentType: AtomFeed.contentType)
        }
        return body?.response(to: request) ?? .text("the current status is not known", status: 503)
    }

    private func stateBadge(_ request: WebRequest) async throws -> WebResponse {
        try await badge { Badge(stateOf: Self.subject(of: request), in: $0) }
    }

    private func uptimeBadge(_ request: WebRequest) async throws -> WebResponse {
        guard let window = UptimeWindow(rawValue: request.queryValue("for") ?? UptimeWindow.month.rawValue) else {
            return .text("for is one of \(Words.list(UptimeWindow.allCases.map(\.rawValue)))", status: 400)
        }
        return try await badge { Badge(uptimeOf: Self.subject(of: request), for: window.rawValue, days: Int(window.days), in: $0) }
    }

    private func latencyBadge(_ request: WebRequest) async throws -> WebResponse {
        let period: String = UptimeWindow.day.rawValue
        guard (request.queryValue("for") ?? period) == period else { return .text("for can only be \(period)", status: 400) }
        return try await badge { Badge(latencyOf: Self.subject(of: request), in: $0) }
    }

    private static func subject(of request: WebRequest) -> Badge.Subject {
        request.queryValue("key").map { .key($0) } ?? .title(request.queryValue("title") ?? "")
    }

    private func badge(_ make: (PublicDocument) -> Badge?) async throws -> WebResponse {
        let document: PublicDocument = try await current().document
        guard document.updatedAt != nil else { return .text("the status is not known yet", status: 503) }
        return make(document).map { WebResponse(contentType: "image/svg+xml", body: Array($0.svg.utf8)) }
            ?? .text("no such title or key", status: 404)
    }

    private func current() async throws -> Copy {
        try await statusCopy.current {
            let document: PublicDocument = self.document(of: self.driver.snapshot)
            return Copy(document: document, body: try Body(try JSONText.encode(document), contentType: "application/json"))
        }
    }

    private func document(of snapshot: ReplicaSnapshot) -> PublicDocument {
        let selection: PublicSelection = PublicSelection(snapshot.view.targetSet.targets)
        let isStale: Bool = documents.freshness.isStale(snapshot, at: SystemClock.moment())
        let staleAfter: Duration = documents.freshness.maximumAge(serveLimit: snapshot.serveLimit)
        var document: PublicDocument = selection.document(
            documents.reader.reading(of: snapshot.view), isStale: isStale, staleAfter: staleAfter, showsDegraded: look.showsDegraded,
            latencies: latency?.current ?? [:])
        document.name = look.name
        document.link = look.link
        document.logo = look.logo.map { _ in "logo" }
        return document
    }
}
