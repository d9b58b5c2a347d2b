import ClusterHarness
import Foundation

/// CPU time for one probe of nginx, beside blackbox_exporter with the same module and the same targets.
enum ProbeCost {
    private struct Load {
        let kind: ChannelProber.Kind
        let module: String
        let targets: [String]
        /// Times less than blackbox_exporter.
        let goal: Double
    }

    /// Counts the whole process of a single node, with its Raft and its store.
    static func measure(on stage: Stage) async throws -> [Comparison] {
        try await compare(on: stage, "CPU per probe", hasGoal: true) { load in
            let flags = [stage.modulesFlag, try stage.listFlag(load.targets, module: load.module)]
            return try await stage.withCluster(.init(nodes: 1, up: load.targets.count, flags: flags)) { watching in
                let node = try await watching.leader()
                let (probes, before) = (try await node.sum("quorum_target_probes_total"), node.current?.processorSeconds)
                await pause(for: stage.options.duration)
                guard let before, let after = node.current?.processorSeconds else { throw HarnessError("the node has exited") }
                let count = try await node.sum("quorum_target_probes_total") - probes
                guard count > 0, await watching.picture()?.up == load.targets.count else { throw HarnessError("the probes failed") }
                return (after - before) / count
            }
        }
    }

    /// The lower bound of what probing would cost on NIO channels.
    static func measureChannels(on stage: Stage) async throws -> [Comparison] {
        try await compare(on: stage, "CPU per probe on bare NIO channels", hasGoal: false) { load in
            let port = load.kind == .https ? WebServer.httpsPort : WebServer.httpPort
            let prober = try ChannelProber(load.kind, port: port, caFile: stage.web.caFile)
            let (before, seconds) = (clock(), stage.options.seconds)
            let count = try await offload { try prober.run(perSecond: load.targets.count / 5, seconds: seconds) }
            return Duration.microseconds(clock() - before) / .seconds(count)
        }
    }

    private static func compare(
        on stage: Stage, _ what: String, hasGoal: Bool, secondsPerProbe: (Load) async throws -> Double
    ) async throws -> [Comparison] {
        let count = stage.options.targets
        let loads = [
            Load(kind: .tcp, module: "tcp", targets: (0..<count).map { "\(Server.address($0)):\(WebServer.httpPort)" }, goal: 7),
            Load(kind: .http, module: "http", targets: (0..<count / 2).map { "\(WebServer.http)/\($0)" }, goal: 5),
            Load(kind: .https, module: "http", targets: (0..<count / 5).map { "\(WebServer.https)/\($0)" }, goal: 3),
        ]
        var comparisons: [Comparison] = []
        for load in loads {
            let theirs = try await Blackbox(stage).measure(load.targets, module: load.module).secondsPerProbe
            comparisons.append(
                Comparison(
                    what: "\(what), \(load.targets.count) \(load.kind.rawValue.uppercased()) targets",
                    series: Series([try await secondsPerProbe(load)]), target: .init(median: hasGoal ? theirs / load.goal : nil),
                    baselines: [.init(name: "blackbox_exporter", median: theirs)], format: { decimal($0 * 1e6, places: 0) + " µs" }))
        }
        return comparisons
    }
}
