import ClusterHarness
import Glibc

/// From the death of a server to the first scrape that shows it down. Half of them refuse connections, and half are silent.
enum Deaths {
    static let goal = Comparison.Target(median: 6, worst: 9)
    private static let kubernetes = Comparison.Baseline(name: "Kubernetes", median: 50)
    private static let nomad = Comparison.Baseline(name: "Nomad, 5,000 clients", median: 110, more: "to 210 s")

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let (count, runs) = (stage.options.targets, stage.options.runs)
        let took = try await stage.withCluster(watching: count) { try await deaths(on: $0, runs) }
        return [
            Comparison(what: "one of \(count) targets dies", series: took.alone, target: goal, baselines: [kubernetes, nomad]),
            Comparison(what: "  together with the leader", series: took.withLeader, target: goal, ownBaseline: .init(median: 6.2)),
        ]
    }

    /// Kills `runs` of the servers in turn, and then as many together with the leader.
    private static func deaths(on watching: WatchingCluster, _ runs: Int) async throws -> (alone: Series, withLeader: Series) {
        var (alone, withLeader) = (Series(), Series())
        var dead: Set<String> = []
        for run in 0..<2 * runs {
            let takesLeader = run >= runs
            // Probes of a server are spread over the interval, and so are the deaths.
            await pause(for: .seconds(Double.random(in: 0..<5)))
            let victim = (run * 487 + 13) % watching.count
            let leader = try await watching.leader()
            let began = ContinuousClock.now
            try Network.impose(run % 2 == 0 ? .refused : .silent, on: [Server.address(victim)])
            if takesLeader { leader.signal(SIGKILL) }
            dead.insert(Server.name(victim))
            let took = await watching.shown(down: dead).map { began.duration(to: $0) }
            if takesLeader { withLeader.record(took) } else { alone.record(took) }
            report("  \(run % 2 == 0 ? "refused" : "timeout")\(takesLeader ? " with the leader" : ""): \(took.map { "\($0)" } ?? "missed")")
            guard takesLeader else { continue }
            leader.kill()
            try leader.start()
            try await watching.ready(down: dead.count)
        }
        return (alone, withLeader)
    }
}
