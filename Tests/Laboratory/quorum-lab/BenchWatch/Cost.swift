import ClusterHarness

/// The needs of a node that probes 10,000 servers every 5 s, and of blackbox_exporter with the same probes.
enum Cost {
    static func measure(on stage: Stage) async throws -> [Comparison] {
        let count = stage.options.targets
        let baseline = try await Blackbox(stage).measure((0..<count).map(Server.name), module: "tcp")
        return try await stage.withCluster(watching: count) { watching in
            let load: Series = await Self.load(of: watching.cluster.nodes, over: stage.options.duration)
            // On a busy machine, fewer probes begin. So the figure is made from the cost of one.
            let theirs = baseline.secondsPerProbe * Double(count) / 5
            return [
                Comparison(
                    what: "\(count) targets every 5 s: share of a core", series: load, target: .init(worst: min(0.25, theirs / 3)),
                    baselines: [.init(name: "blackbox_exporter", median: theirs)], format: { decimal($0 * 100, places: 1) + " %" }),
                .memory(
                    "  resident memory", of: watching, atMost: 100,
                    baselines: [.init(name: "blackbox_exporter", median: baseline.mebibytes)]),
            ]
        }
    }

    /// Each node's share of a core.
    private static func load(of nodes: [HarnessNode], over duration: Duration) async -> Series {
        // The first round of probes and its memory are over.
        await pause(for: .seconds(10))
        let processes = nodes.compactMap(\.current)
        let before = processes.map(\.processorSeconds)
        let began = ContinuousClock.now
        await pause(for: duration)
        let seconds = began.duration(to: .now) / .seconds(1)
        var load = Series()
        for (process, before) in zip(processes, before) {
            load.record(process.processorSeconds.flatMap { after in before.map { (after - $0) / seconds } })
        }
        return load
    }
}
