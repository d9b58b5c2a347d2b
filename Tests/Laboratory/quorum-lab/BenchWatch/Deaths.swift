import ClusterHarness
import Glibc

/// From the death of a server to the first scrape that shows it down. Half of them refuse connections, and half are silent.
enum Deaths {
    static let goal = Comparison.Target(median: 6, worst: 9)
    private static let kubernetes = Comparison.Baseline(name: "Kubernetes", median: 50)
    private static let nomad = Comparison.Baseline(name: "Nomad, 5,000 clients", median: 110, more: "to 210 s")

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let (count, runs) = (stage.options.targets, stage.options.runs)
        let took = try await stage.withCluster(watching: count) { try await deaths(on: $0, runs, withLeader: runs, among: count) }
        return [
            Comparison(what: "one of \(count) targets dies", series: took.alone, target: goal, baselines: [kubernetes, nomad]),
            Comparison(what: "  together with the leader", series: took.withLeader, target: goal, ownBaseline: .init(median: 6.2)),
        ]
    }

    /// Beside a tenth as many HTTP targets that accept each request and never respond.
    static func measureBesideHanging(on stage: Stage) async throws -> [Comparison] {
        let count = stage.options.targets
        let hanging = (0..<count / 10).map { "\(WebServer.http)/hang/\($0)" }
        let flags = [stage.modulesFlag, try stage.listFlag(servers: count), try stage.listFlag(hanging, module: "http")]
        return try await stage.withCluster(.init(up: count, down: hanging.count, flags: flags)) { watching in
            let took = try await deaths(on: watching, stage.options.runs, withLeader: 0, among: count, beside: Set(hanging))
            return [
                Comparison(what: "one of \(count) dies beside \(hanging.count) that hang", series: took.alone, target: goal),
                .memory("  resident memory", of: watching, atMost: 100),
            ]
        }
    }

    /// With 1,000 servers that are probed every second.
    static func measureQuick(on stage: Stage) async throws -> [Comparison] {
        let took = try await stage.withCluster(watching: 1_000, every: "1s") {
            try await deaths(on: $0, stage.options.runs, withLeader: stage.options.runs, among: 1_000, interval: 1)
        }
        let goal = Comparison.Target(median: 2, worst: 3)
        return [
            Comparison(what: "one of 1,000, probed every second, dies", series: took.alone, target: goal),
            Comparison(what: "  together with the leader", series: took.withLeader, target: goal),
        ]
    }

    /// Kills `runs` of the first `count` servers in turn, and then `leaderRuns` together with the leader.
    /// - Parameters:
    ///   - suffix: follows a server's address in its name.
    ///   - down: the targets that are down already.
    static func deaths(
        on watching: WatchingCluster, _ runs: Int, withLeader leaderRuns: Int, among count: Int, interval: Double = 5,
        suffix: String = "", beside down: Set<String> = []
    ) async throws -> (alone: Series, withLeader: Series) {
        var (alone, withLeader) = (Series(), Series())
        var dead = down
        for run in 0..<runs + leaderRuns {
            let takesLeader = run >= runs
            // Probes of a server are spread over the interval, and so are the deaths.
            await pause(for: .seconds(Double.random(in: 0..<interval)))
            let victim = (run * 487 + 13) % count
            let leader = try await watching.leader()
            let began = ContinuousClock.now
            try Network.impose(run % 2 == 0 ? .refused : .silent, on: [Server.address(victim)])
            if takesLeader { leader.signal(SIGKILL) }
            dead.insert(Server.name(victim) + suffix)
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
