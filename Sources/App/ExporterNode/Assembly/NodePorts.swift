import Addresses
import ExporterConfiguration
import Logging
import MetricsServer
import NodeReplica
import RaftCore
import ViewDocuments

/// Decides which routes each HTTP server of a node has. The node is ready once all of them listen.
struct NodePorts {
    /// The handler of `/probe`. Nil without `--web.enable-probe`.
    let probeRoute: ProbeRoute?
    /// Nil unless the public page shows response times.
    let publicLatency: PublicLatencyService?
    private let parts: NodeParts
    private let operations: AdminRoutes
    private let commands: CommandEvents
    private let timeline: TimelineRoute
    private let count: PortCount

    init(_ parts: NodeParts) {
        let configuration = parts.configuration
        let core = parts.core
        self.parts = parts
        operations = AdminRoutes(
            driver: core.driver, reader: parts.documents.reader, clusterName: configuration.cluster.name,
            listensForMembers: core.listensForMembers, provesNames: configuration.cluster.tls != nil, thresholds: parts.thresholds,
            modules: core.modules, polledSources: configuration.prometheus.servers, alerts: parts.alerts, silences: parts.silences,
            servesPublicPage: configuration.web.publicAddress != nil, ownList: parts.ownList)
        commands = CommandEvents(admin: operations, member: core.own.name)
        timeline = TimelineRoute(web: parts.webRoutes, exchange: parts.timeline, keepsResponses: configuration.events.keepsResponses)
        if configuration.web.allowsProbe {
            probeRoute = ProbeRoute(
                driver: core.driver, documents: parts.documents, watcher: core.watcher, modules: core.modules, stored: core.storedTargets)
        } else {
            probeRoute = nil
        }
        let showsLatency: Bool = configuration.web.publicAddress != nil && configuration.web.publicLook.showsLatency
        publicLatency =
            showsLatency ? PublicLatencyService(driver: core.driver, documents: parts.documents, source: parts.responseTimes) : nil
        count = PortCount(configuration.web.publicAddress == nil ? 2 : 3) { [driver = core.driver, logger = parts.logger] in
            ServiceManager.reportReady(logger: logger)
            Task { await driver.perform(.portsOpened) }
        }
    }

    /// Throws unless all servers could listen now.
    static func check(_ configuration: NodeConfiguration) async throws(MetricsServerError) {
        let addresses = configuration.web.listenAddresses + [configuration.web.publicAddress].compactMap(\.self)
        try await MetricsServer.check(listenAddresses: addresses.map(ListenAddress.init), socketPath: configuration.adminSocketPath)
    }

    func webServer() throws -> MetricsServer {
        let web = parts.configuration.web
        let reload: Route = commands.recording(parts.reloader.route(isAllowed: web.allowsReload), isTrusted: false)
        var routes: [Route] = parts.webRoutes.routes + [reload, timeline.route]
        var limits = WebLimits()
        limits.requests = web.maximumRequests
        if let probeRoute {
            routes.append(probeRoute.route)
            limits.slowRequests = ProbeRoute.maximumProbes
        } else if web.telemetryPath != "/probe" {
            routes.append(ProbeRoute.disabled)
        }
        return try MetricsServer(
            listenAddresses: web.listenAddresses.map(ListenAddress.init), routes: routes, limits: limits, security: parts.security,
            logger: parts.logger,
            onListening: { [count, logger = parts.logger] addresses in
                logger.info(
                    "serves metrics and pages at \(web.externalURL(boundPort: addresses.first?.port ?? 0))",
                    metadata: ["listen": "\(addresses.map(\.description).joined(separator: ","))"])
                count.opened()
            },
            onRequest: { [telemetry = parts.facts.telemetry] in telemetry.requestServed($0) })
    }

    func adminServer() throws -> MetricsServer {
        let path: String = parts.configuration.adminSocketPath
        var reading: WebRoutes = parts.webRoutes
        reading.documents.revealsSecrets = true
        var events: TimelineRoute = timeline
        events.web = reading
        let recorded: [Route] = (operations.routes + [parts.reloader.route(isAllowed: true)]).map { commands.recording($0) }
        let probe = ListedProbeRoute(admin: operations, settings: parts.core.watcher.settings)
        return try MetricsServer(
            socketPath: path, routes: reading.routes + recorded + [events.adminRoute, probe.route, events.route],
            limits: AdminRoutes.limits, logger: parts.logger,
            onListening: { [count, logger = parts.logger] in
                logger.debug("takes the commands of operators at \(path)")
                count.opened()
            })
    }

    /// Creates the server of the public status page, or returns nil without `--web.public-listen-address`.
    func publicServer() throws -> MetricsServer? {
        let web = parts.configuration.web
        guard let address = web.publicAddress else { return nil }
        let site = PublicSite(
            driver: parts.core.driver, documents: parts.documents, look: web.publicLook, latency: publicLatency, logger: parts.logger)
        return try site.server(at: ListenAddress(address)) { [count] in count.opened() }
    }
}

extension ListenAddress {
    fileprivate init(_ address: HostAndPort) { self.init(host: address.host, port: address.port) }
}
