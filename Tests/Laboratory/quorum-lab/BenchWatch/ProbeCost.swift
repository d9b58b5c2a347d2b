import ClusterHarness
import Foundation

/// CPU time for one probe of nginx, beside blackbox_exporter with the same module and the same targets.
enum ProbeCost {
    private struct Load {
        let kind: String
        let module: String
        let targets: [String]
        /// Times less than blackbox_exporter.
        let goal: Double
    }

    typealias Needs = (secondsPerProbe: Double, mebibytes: Double)

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let count = stage.options.targets
        let loads = [
            Load(kind: "TCP", module: "tcp", targets: (0..<count).map { "\(Server.address($0)):\(WebServer.httpPort)" }, goal: 6),
            Load(kind: "HTTP", module: "http", targets: (0..<count / 2).map { "\(WebServer.http)/\($0)" }, goal: 5),
            Load(kind: "HTTPS", module: "http", targets: (0..<count / 5).map { "\(WebServer.https)/\($0)" }, goal: 2),
        ]
        var comparisons: [Comparison] = []
        for load in loads {
            let theirs = try await Blackbox(stage).measure(load.targets, module: load.module).secondsPerProbe
            let flags: [String] = [stage.modulesFlag, try stage.listFlag(load.targets, module: load.module)]
            let own: Double = try await needs(of: load.targets.count, flags: flags, on: stage).secondsPerProbe
            comparisons.append(
                Comparison(
                    what: "CPU per probe, \(load.targets.count) \(load.kind) targets",
                    series: Series([own]), target: .init(median: theirs / load.goal),
                    baselines: [.init(name: "blackbox_exporter", median: theirs)], format: { decimal($0 * 1e6, places: 0) + " µs" }))
        }
        return comparisons
    }

    /// Counts the whole process of a single node, with its Raft and its store.
    static func needs(of targets: Int, flags: [String], on stage: Stage) async throws -> Needs {
        try await stage.withCluster(.init(nodes: 1, up: targets, flags: flags)) { watching in
            let node = try await watching.leader()
            let (probes, before) = (try await node.sum("quorum_target_probes_total"), node.current?.processorSeconds)
            await pause(for: stage.options.duration)
            guard let before, let after = node.current?.processorSeconds, let bytes = node.current?.residentBytes else {
                throw HarnessError("the node has exited")
            }
            let count = try await node.sum("quorum_target_probes_total") - probes
            guard count > 0, await watching.picture()?.up == targets else { throw HarnessError("the probes failed") }
            return ((after - before) / count, Double(bytes) / 1_048_576)
        }
    }
}
