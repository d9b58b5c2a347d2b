import ClusterHarness
import Foundation

/// The needs of a node that probes 10,000 servers every 5 s, and of blackbox_exporter with the same probes.
enum Cost {
    private static let servers = 10_000
    private static let time = Duration.seconds(60)

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let baseline = try await Blackbox(stage).measure(servers: servers)
        var (load, memory) = (Series(), Series())
        try await stage.withCluster(watching: servers) { watching in
            // The first round of probes and its memory are over.
            await pause(for: .seconds(10))
            let processes = watching.cluster.nodes.compactMap(\.current)
            let before = processes.map(\.processorSeconds)
            let began = ContinuousClock.now
            await pause(for: time)
            let seconds = began.duration(to: .now) / .seconds(1)
            for (process, before) in zip(processes, before) {
                load.record(process.processorSeconds.flatMap { after in before.map { (after - $0) / seconds } })
                memory.record(process.residentBytes.map { Double($0) / 1_048_576 })
            }
        }
        let percent = { (value: Double) in decimal(value * 100, places: 1) + " %" }
        let mebibytes = { (value: Double) in decimal(value, places: 0) + " MiB" }
        return [
            Comparison(
                what: "10,000 targets every 5 s: share of a core", series: load, target: .init(worst: 0.25),
                baselines: [.init(name: "blackbox_exporter", median: baseline.load)], format: percent),
            Comparison(
                what: "10,000 targets every 5 s: resident memory", series: memory, target: .init(worst: 100),
                baselines: [.init(name: "blackbox_exporter", median: baseline.mebibytes)], format: mebibytes),
        ]
    }
}

/// Debian's blackbox_exporter, asked for probes as Prometheus does.
struct Blackbox {
    private let process: NodeProcess
    private static let port: UInt16 = 9_115
    private static let clients = 32
    private static let time = Duration.seconds(30)

    init(_ stage: Stage) throws {
        let configuration = "\(stage.folder)/blackbox.yml"
        try Data("modules: {tcp_connect: {prober: tcp}}\n".utf8).write(to: URL(filePath: configuration))
        process = try stage.start(
            "/usr/bin/prometheus-blackbox-exporter",
            ["--config.file=\(configuration)", "--web.listen-address=127.0.0.1:\(Blackbox.port)", "--log.level=error"])
    }

    /// - Returns: the share of a core for one probe of each server every 5 s, and the resident memory.
    func measure(servers: Int) async throws -> (load: Double, mebibytes: Double) {
        defer { process.killAndWait() }
        try await eventually("a response from blackbox_exporter", within: .seconds(20)) {
            (try? await offload { try KeptConnection(port: Blackbox.port).get("/-/healthy", timeout: .seconds(1)) }).map { _ in () }
        }
        let before = process.processorSeconds ?? 0
        let end = ContinuousClock.now + Blackbox.time
        let probes = try await withThrowingTaskGroup(of: Int.self) { group in
            for client in 0..<Blackbox.clients { group.addTask { try await offload { try Blackbox.ask(client, of: servers, until: end) } } }
            return try await group.reduce(0, +)
        }
        guard probes > 0, let after = process.processorSeconds, let bytes = process.residentBytes else {
            throw HarnessError("blackbox_exporter has exited: \(process.log)")
        }
        // On a busy machine, fewer probes begin. So the figure is made from the cost of one.
        let load = (after - before) / Double(probes) * Double(servers) / 5
        report("  blackbox_exporter: \(probes) probes in \(Blackbox.time), for all \(decimal(load * 100, places: 0)) % of a core")
        return (load, Double(bytes) / 1_048_576)
    }

    /// Has its share of the servers probed, evenly over each 5 s.
    private static func ask(_ client: Int, of servers: Int, until end: ContinuousClock.Instant) throws -> Int {
        let connection = KeptConnection(port: port)
        let pace = Duration.seconds(5) / (Double(servers) / Double(clients))
        let began = ContinuousClock.now
        var count = 0
        while ContinuousClock.now < end {
            let server = Server.name((client + count * clients) % servers)
            let answer = try connection.get("/probe?module=tcp_connect&target=\(server)", timeout: .seconds(10))
            guard answer.status == 200, String(decoding: answer.body, as: UTF8.self).contains("probe_success 1") else {
                throw HarnessError("blackbox_exporter does not reach \(server)")
            }
            count += 1
            let left = ContinuousClock.now.duration(to: began + pace * count) / .seconds(1)
            if left > 0 { Thread.sleep(forTimeInterval: left) }
        }
        return count
    }
}
