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
import StatusDocuments
import ViewDocuments
import Zlib

/// The routes of the public port. All requests share one rendered copy, so a flood costs little more than its sockets.
actor PublicSite {
    private let driver: NodeDriver
    private let documents: Documents
    private let look: NodeConfiguration.PublicLook
    private let logger: Logger
    private let queue: DispatchQueue = DispatchQueue(label: "public page")
    private var latest: Copy?
    private var rendering: Task<Copy, any Error>?

    private struct Copy {
        let document: PublicDocument
        let plain: [UInt8]
        let compressed: [UInt8]
        let madeAt: ContinuousClock.Instant = .now
    }

    private static let copyLasts: Duration = .seconds(2)

    init(driver: NodeDriver, documents: Documents, look: NodeConfiguration.PublicLook, logger: Logger) {
        self.driver = driver
        self.documents = documents
        self.look = look
        self.logger = logger
    }

    nonisolated func server(at address: ListenAddress, onListening: @escaping @Sendable () -> Void) throws -> MetricsServer {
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

    private nonisolated var routes: [Route] {
        var files: [Route] = PublicFile.all.map { file in
            Self.route(file.path) { _ in WebResponse(contentType: file.contentType, body: file.bytes) }
        }
        if let logo = look.logo {
            // An SVG file can hold a script. It does not run in an image, and these headers keep the file from being opened as a page.
            let headers: [(name: String, value: String)] = [("Content-Type", logo.contentType), ("Content-Disposition", "attachment")]
            files.append(Self.route("/logo", policy: PublicFile.logoPolicy) { _ in WebResponse(headers: headers, body: logo.bytes) })
        }
        return files + [
            Self.route("/status.json", status), Self.route("/badge/state.svg", stateBadge), Self.route("/badge/uptime.svg", uptimeBadge),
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

    private nonisolated func status(_ request: WebRequest) async throws -> WebResponse {
        let copy: Copy = try await current()
        guard request.contentCoding == .gzip else { return .json(copy.plain) }
        return WebResponse(headers: [("Content-Type", "application/json"), ("Content-Encoding", "gzip")], body: copy.compressed)
    }

    private nonisolated func stateBadge(_ request: WebRequest) async throws -> WebResponse {
        try await badge { Badge(stateOf: Self.subject(of: request), in: $0) }
    }

    private nonisolated func uptimeBadge(_ request: WebRequest) async throws -> WebResponse {
        guard let window = UptimeWindow(rawValue: request.queryValue("for") ?? UptimeWindow.month.rawValue) else {
            return .text("for is one of \(Words.list(UptimeWindow.allCases.map(\.rawValue)))", status: 400)
        }
        return try await badge { Badge(uptimeOf: Self.subject(of: request), for: window.rawValue, days: Int(window.days), in: $0) }
    }

    private static func subject(of request: WebRequest) -> Badge.Subject {
        request.queryValue("key").map { .key($0) } ?? .title(request.queryValue("title") ?? "")
    }

    private nonisolated func badge(_ make: (PublicDocument) -> Badge?) async throws -> WebResponse {
        let document: PublicDocument = try await current().document
        guard document.updatedAt != nil else { return .text("the status is not known yet", status: 503) }
        return make(document).map { WebResponse(contentType: "image/svg+xml", body: Array($0.svg.utf8)) }
            ?? .text("no such title or key", status: 404)
    }

    /// Returns the cached copy, or a new one if that has expired. One request renders it, on a thread that no scrape waits for, and the
    /// other requests wait for the result.
    private func current() async throws -> Copy {
        if let latest, latest.madeAt + Self.copyLasts > .now { return latest }
        if let rendering { return try await rendering.value }
        let task: Task<Copy, any Error> = Task {
            try await withCheckedThrowingContinuation { done in queue.async { done.resume(with: Result { try self.render() }) } }
        }
        rendering = task
        defer { rendering = nil }
        let copy: Copy = try await task.value
        latest = copy
        return copy
    }

    private nonisolated func render() throws -> Copy {
        let snapshot: ReplicaSnapshot = driver.snapshot
        let selection: PublicSelection = PublicSelection(snapshot.view.targetSet.targets)
        let isStale: Bool = documents.freshness.isStale(snapshot, at: SystemClock.moment())
        let staleAfter: Duration = documents.freshness.maximumAge(serveLimit: snapshot.serveLimit)
        var document: PublicDocument = selection.document(
            documents.reader.reading(of: snapshot.view), isStale: isStale, staleAfter: staleAfter, showsDegraded: look.showsDegraded)
        document.name = look.name
        document.link = look.link
        document.logo = look.logo.map { _ in "logo" }
        let plain: [UInt8] = try JSONText.encode(document)
        return Copy(document: document, plain: plain, compressed: try gzip(plain))
    }
}
