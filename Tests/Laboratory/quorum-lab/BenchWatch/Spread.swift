import ClusterHarness

/// What a follower saves when five nodes share the targets, with three probers for each.
enum Spread {
    private static let sets: [String] = ["a,b,c", "b,c,d", "c,d,e", "a,d,e", "a,b,e"]

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let count: Int = stage.options.targets
        let all: Series = try await followersLoad(on: stage, list: try stage.listFlag(servers: count))
        let path: String = "\(stage.folder)/spread-\(count).json"
        try Server.writeList(of: count, to: path, probers: sets)
        let spread: Series = try await followersLoad(on: stage, list: "--watch.file=\(path)")
        var ratio: Series = Series()
        ratio.record(spread.median.flatMap { part in all.median.flatMap { $0 > 0 ? part / $0 : nil } })
        let percent: (Double) -> String = { decimal($0 * 100, places: 1) + " %" }
        return [
            Comparison(what: "five nodes probe all \(count) targets: a follower's share of a core", series: all, format: percent),
            Comparison(what: "  with three probers for each target", series: spread, format: percent),
            Comparison(what: "  the second median in the first", series: ratio, target: .init(worst: 0.7), format: percent),
        ]
    }

    private static func followersLoad(on stage: Stage, list: String) async throws -> Series {
        try await stage.withCluster(WatchingCluster.Plan(nodes: 5, up: stage.options.targets, flags: [list])) { watching in
            let leader: String = try await watching.leader().name
            let load: Series = await Cost.load(of: watching.cluster.nodes.filter { $0.name != leader }, over: stage.options.duration)
            guard try await watching.leader().name == leader else { throw HarnessError("the leader has changed meanwhile") }
            return load
        }
    }
}
