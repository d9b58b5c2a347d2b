import ClusterHarness
import Glibc

/// From the death of a server to the first scrape that shows it down. Half of them refuse connections, and half are silent.
enum Deaths {
    private static let kubernetes = Comparison.Baseline(name: "Kubernetes", median: 50)
    private static let nomad = Comparison.Baseline(name: "Nomad, 5,000 clients", median: 110, more: "to 210 s")

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let took = try await stage.withCluster(watching: 10_000) { try await deaths(on: $0, stage.options.runs, interval: 5) }
        let goal = Comparison.Target(median: 6, worst: 9)
        return [
            Comparison(what: "one of 10,000 targets dies", series: took.alone, target: goal, baselines: [kubernetes, nomad]),
            Comparison(what: "  together with the leader", series: took.withLeader, target: goal, ownBaseline: .init(median: 6.2)),
        ]
    }

    /// With 1,000 servers that are probed every second.
    static func measureQuick(on stage: Stage) async throws -> [Comparison] {
        let took = try await stage.withCluster(watching: 1_000, every: "1s") { try await deaths(on: $0, stage.options.runs, interval: 1) }
        let goal = Comparison.Target(median: 2, worst: 3)
        return [
            Comparison(what: "one of 1,000, probed every second, dies", series: took.alone, target: goal),
            Comparison(what: "  together with the leader", series: took.withLeader, target: goal),
        ]
    }

    private static func deaths(
        on watching: WatchingCluster, _ runs: Int, interval: Double
    ) async throws -> (alone: Series, withLeader: Series) {
        var (alone, withLeader) = (Series(), Series())
        var dead: Set<String> = []
        for run in 0..<2 * runs {
            let takesLeader = run >= runs
            // Probes of a server are spread over the interval, and so are the deaths.
            await pause(for: .seconds(Double.random(in: 0..<interval)))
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
