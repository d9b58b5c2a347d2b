import Lifecycle
import Logging
import MetricsServer
import Testing

/// A server on a port of the system's choice, for as long as a test's body runs.
struct RunningServer: Sendable {
    let addresses: [ListenAddress]
    let reports: Collected<WebRequestReport>
    /// The server's log: message and reason of each line.
    let log: Collected<String>
    let group: ServiceGroup

    var port: Int { addresses.first?.port ?? 0 }

    func shutDown() async { group.beginShutdown() }

    func connect(from host: String = "127.0.0.1", readsItself: Bool = true) async throws -> RawClient {
        try await RawClient(port: port, from: host, readsItself: readsItself)
    }

    /// Returns when the server has cut off a connection for that reason.
    func hasCutOff(_ reason: String) async { await log.wait { $0.contains(reason) } }

    /// Sends a request on a connection of its own and gives back all that comes until the server closes.
    func exchange(_ request: String) async throws -> RawResponse {
        var client = try await connect()
        try await client.send(request)
        return try await client.response()
    }

    func get(_ path: String, headers: String = "") async throws -> RawResponse {
        try await exchange("GET \(path) HTTP/1.1\r\nHost: x\r\n\(headers)Connection: close\r\n\r\n")
    }
}

/// Runs a server, then the body, then a graceful shutdown, and returns when the server has ended.
func withServer(
    _ routes: [Route], limits: WebLimits = WebLimits(), listening: [ListenAddress] = [.any("127.0.0.1")],
    body: @escaping @Sendable (RunningServer) async throws -> Void
) async throws {
    // Under load, a test may take longer than the default between its connection and its request.
    var limits = limits
    if limits.requestTimeout == WebLimits().requestTimeout { limits.requestTimeout = .seconds(240) }
    let reports = Collected<WebRequestReport>()
    let log = Collected<String>()
    let (bound, binding) = AsyncStream.makeStream(of: [ListenAddress].self)
    let logger = Logger(threshold: .debug) { log.add("\($0.level) \($0.message) \($0.metadata["reason"] ?? "")") }
    let server = try MetricsServer(
        listenAddresses: listening, routes: routes, limits: limits, security: nil, logger: logger,
        onListening: { binding.yield($0) }, onRequest: { reports.add($0) })
    let group = ServiceGroup(services: [server])
    try await withThrowingTaskGroup(of: Void.self) { tasks in
        tasks.addTask {
            defer { binding.finish() }
            try await group.run()
        }
        var addresses: [ListenAddress] = []
        for await found in bound {
            addresses = found
            break
        }
        do {
            if !addresses.isEmpty { try await body(RunningServer(addresses: addresses, reports: reports, log: log, group: group)) }
        } catch {
            group.beginShutdown()
            throw error
        }
        group.beginShutdown()
        try await tasks.waitForAll()
    }
}

/// Runs a server on a socket in the file system, then the body, then a graceful shutdown; throws what the server does.
func withSocketServer(_ path: String, _ routes: [Route], body: @escaping @Sendable () async throws -> Void) async throws {
    let (bound, binding) = AsyncStream.makeStream(of: Void.self)
    let server = try MetricsServer(socketPath: path, routes: routes, logger: .silent, onListening: { binding.yield() })
    let group = ServiceGroup(services: [server])
    try await withThrowingTaskGroup(of: Void.self) { tasks in
        tasks.addTask {
            defer { binding.finish() }
            try await group.run()
        }
        for await _ in bound {
            do { try await body() } catch {
                group.beginShutdown()
                throw error
            }
            break
        }
        group.beginShutdown()
        try await tasks.waitForAll()
    }
}

func textRoute(_ path: String, _ text: String = "ok", admission: Route.Admission = .counted) -> Route {
    Route(.get, path, admission: admission) { _ in .text(text) }
}

extension ListenAddress {
    /// With a port that the system chooses.
    static func any(_ host: String = "") -> ListenAddress { ListenAddress(host: host, port: 0) }
}
