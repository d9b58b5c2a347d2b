import ClusterHarness

/// All targets turn slow at once, and some die while their warnings are committed.
enum AllSlow {
    static func measure(on stage: Stage) async throws -> [Comparison] {
        let (count, runs): (Int, Int) = (stage.options.targets, stage.options.runs)
        let flags: [String] = [try stage.listFlag(servers: count), "--watch.slow-above=500ms"]
        return try await stage.withCluster(.init(up: count, flags: flags)) { watching in
            let leader: HarnessNode = try await watching.leader()
            let term: Double = try await leader.sum("quorum_raft_term")
            let began: ContinuousClock.Instant = .now
            try Network.slowDown()
            // The eighth slow probe raises the warning.
            await pause(for: .seconds(28))
            let deaths: Series = try await Deaths.deaths(on: watching, runs, withLeader: 0, among: count).alone
            try await eventually("all targets slow", within: .seconds(120), every: .seconds(2)) {
                // A scrape without any such series throws.
                (try? await leader.sum("quorum_target_warning")) ?? 0 >= Double(count - runs) ? () : nil
            }
            return [
                Comparison(what: "one of \(count) dies while all turn slow", series: deaths, target: Deaths.goal),
                .count("  seconds until all were seen flagged", began.duration(to: .now) / .seconds(1), atMost: 120),
                .count("  new terms", try await leader.sum("quorum_raft_term") - term, atMost: 0),
                .memory("  resident memory", of: watching, atMost: 100),
            ]
        }
    }
}
