import ClusterHarness
import Foundation

/// Debian's blackbox_exporter, asked for probes as Prometheus does.
struct Blackbox {
    private let process: NodeProcess
    private let time: Duration
    private static let port: UInt16 = 9_115
    private static let clients = 32

    init(_ stage: Stage, program: String = "prometheus-blackbox-exporter", modulesFile: String? = nil) throws {
        try Network.heal()
        time = stage.options.duration
        process = try stage.start(
            "/usr/bin/env",
            [
                "SSL_CERT_FILE=\(stage.web.caFile)", program, "--config.file=\(modulesFile ?? stage.modulesFile)",
                "--web.listen-address=127.0.0.1:\(Blackbox.port)", "--log.level=error",
            ])
    }

    /// - Returns: the CPU time, with that for the uncompressed response, and the resident memory.
    func measure(_ targets: [String], module: String) async throws -> (secondsPerProbe: Double, mebibytes: Double) {
        let paths = targets.map { "/probe?module=\(module)&target=\($0)" }
        defer { process.killAndWait() }
        // The first probe is not counted, because it loads the CAs.
        try await eventually("a response from blackbox_exporter", within: .seconds(20)) {
            (try? await offload { try KeptConnection(port: Blackbox.port).get(paths[0], timeout: .seconds(5)) }).map { _ in () }
        }
        let before = process.processorSeconds ?? 0
        let end = ContinuousClock.now + time
        let probes = try await withThrowingTaskGroup(of: Int.self) { group in
            for client in 0..<Blackbox.clients { group.addTask { try await offload { try Blackbox.ask(client, of: paths, until: end) } } }
            return try await group.reduce(0, +)
        }
        guard probes > 0, let after = process.processorSeconds, let bytes = process.residentBytes else {
            throw HarnessError("blackbox_exporter has exited: \(process.log)")
        }
        report("  blackbox_exporter: \(probes) probes in \(time)")
        return ((after - before) / Double(probes), Double(bytes) / 1_048_576)
    }

    /// Has its share of the servers probed, evenly over each 5 s.
    private static func ask(_ client: Int, of paths: [String], until end: ContinuousClock.Instant) throws -> Int {
        let connection = KeptConnection(port: port)
        let pace = Duration.seconds(5) / (Double(paths.count) / Double(clients))
        let began = ContinuousClock.now
        var count = 0
        while ContinuousClock.now < end {
            let path = paths[(client + count * clients) % paths.count]
            let answer = try connection.get(path, timeout: .seconds(10))
            guard answer.status == 200, String(decoding: answer.body, as: UTF8.self).contains("probe_success 1") else {
                throw HarnessError("blackbox_exporter fails \(path)")
            }
            count += 1
            let left = ContinuousClock.now.duration(to: began + pace * count) / .seconds(1)
            if left > 0 { Thread.sleep(forTimeInterval: left) }
        }
        return count
    }
}
