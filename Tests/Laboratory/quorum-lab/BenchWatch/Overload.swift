import ClusterHarness
import Foundation

/// One node, which decides alone, has more healthy HTTPS targets than it can probe.
enum Overload {
    private static let probes = "quorum_target_probes_total"

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let targets = (0..<stage.options.targets).map { "\(WebServer.https)/\($0)" }
        let flags = [stage.modulesFlag, try stage.listFlag(targets, module: "brief"), "--watch.interval=1s"]
        // nginx shares the cores. It goes first, so that the prober is overloaded and the targets are not.
        return try await stage.withCluster(.init(nodes: 1, up: nil, flags: flags, niceness: 10)) { watching in
            let node = try await watching.leader()
            guard let process = node.current else { throw HarnessError("the node has exited") }
            try await eventually("the first probes", within: .seconds(60), every: .seconds(1)) {
                let scrape = try Samples(parsing: try await node.request("/metrics", timeout: .seconds(30)).body, only: [Self.probes])
                return scrape.all.contains { $0.value > 0 } ? () : nil
            }
            let (before, probes, began) = (try ticks(of: process), try await node.sum(Self.probes), ContinuousClock.now)
            // Long enough for two timeouts in a row.
            await pause(for: max(stage.options.duration, .seconds(15)))
            let used = try ticks(of: process).map { $0.value - before[$0.key, default: 0] }
            let rate = (try await node.sum(Self.probes) - probes) / (began.duration(to: .now) / .seconds(1))
            let cores = ProcessInfo.processInfo.activeProcessorCount
            let busy = used.count { $0 > used.reduce(0, +) / (4 * cores) }
            let signals = try await node.sum("quorum_target_probes_overloaded_total")
            let deaths = watching.deaths(toldBy: node).count
            return [
                .count("\(targets.count) HTTPS targets every second: probes a second", rate),
                .count("  busy threads, on \(cores) cores", Double(busy)),
                .count("  times that targets went down", Double(deaths), atMost: 0),
                .count("  overload without a metric that says so", signals == 0 && rate < 0.9 * Double(targets.count) ? 1 : 0, atMost: 0),
                .memory("  resident memory", of: watching, atMost: nil),
            ]
        }
    }

    /// The CPU time of each thread, by its ID.
    private static func ticks(of process: NodeProcess) throws -> [String: Int] {
        var ticks: [String: Int] = [:]
        for thread in try FileManager.default.contentsOfDirectory(atPath: "/proc/\(process.pid)/task") {
            // An idle thread may exit meanwhile.
            guard let text = try? String(contentsOfFile: "/proc/\(process.pid)/task/\(thread)/stat", encoding: .utf8) else { continue }
            ticks[thread] = text.split(separator: ")").last?.split(separator: " ")[11...12].compactMap { Int($0) }.reduce(0, +)
        }
        return ticks
    }
}
