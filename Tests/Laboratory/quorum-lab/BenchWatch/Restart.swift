import ClusterHarness

/// All nodes are killed and started at once, while 10,000 servers are well.
enum Restart {
    private static let runs = 5
    private static let afterwards = Duration.seconds(15)

    static func measure(on stage: Stage) async throws -> [Comparison] {
        var (known, down) = (Series(), Series())
        try await stage.withCluster(watching: 10_000) { watching in
            for _ in 0..<runs {
                for node in watching.cluster.nodes { node.kill() }
                let began = ContinuousClock.now
                for node in watching.cluster.nodes { try node.start() }
                var seen: Set<String> = []
                var first: Duration?
                while began.duration(to: .now) < afterwards {
                    if let picture = await watching.picture() {
                        seen.formUnion(picture.down)
                        if picture.up == watching.count { first = first ?? began.duration(to: .now) }
                    }
                    await pause(for: .milliseconds(first == nil ? 50 : 500))
                }
                known.record(first)
                down.record(Double(seen.count))
                try await watching.ready()
            }
        }
        return [
            Comparison(what: "all nodes restart: 10,000 states served again", series: known, target: .init(worst: 5)),
            Comparison(
                what: "  healthy targets shown down", series: down, target: .init(worst: 0), format: { decimal($0, places: 0) }),
        ]
    }
}
