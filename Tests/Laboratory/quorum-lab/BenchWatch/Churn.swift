import ClusterHarness
import Foundation

/// Targets from Prometheus, of which 1 % are replaced at each poll.
enum Churn {
    /// Shorter than the default, so that a change meets every death.
    private static let pollSeconds = 5

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let (count, file) = (stage.options.targets, stage.web.targetsFile)
        try writeResponse(of: count, generation: 0, to: file)
        let flags = [stage.modulesFlag, "--watch.prometheus=\(WebServer.http)", "--watch.prometheus-interval=\(pollSeconds)s"]
        return try await stage.withCluster(.init(up: count, flags: flags)) { watching in
            let leader = try await watching.leader()
            let first = try await replicatedBytes(leader)
            let quiet = try await bytesPerPoll(leader) { await pause(for: .seconds(pollSeconds)) }
            var took = Series()
            let changing = try await bytesPerPoll(leader) {
                try await withThrowingTaskGroup { group in
                    group.addTask {
                        var generation = 0
                        while !Task.isCancelled {
                            generation += 1
                            try writeResponse(of: count, generation: generation, to: file)
                            await pause(for: .seconds(pollSeconds))
                        }
                    }
                    // Removals begin after three polls.
                    await pause(for: .seconds(3 * pollSeconds))
                    took = try await Deaths.deaths(on: watching, stage.options.runs, withLeader: 0, among: count / 2, suffix: "#tcp").alone
                    group.cancelAll()
                    try await group.waitForAll()
                }
            }
            return [
                Comparison(what: "one of \(count) from Prometheus dies, 1 % change per poll", series: took, target: Deaths.goal),
                .count("  bytes sent to a follower: the first list", first),
                .count("  per poll without changes, with heartbeats", quiet),
                .count("  per poll with changes, with heartbeats", changing, atMost: quiet + first / 10),
                .memory("  resident memory", of: watching, atMost: nil),
            ]
        }
    }

    /// What the leader has sent to each follower, which includes the whole log.
    private static func replicatedBytes(_ leader: HarnessNode) async throws -> Double {
        try await leader.sum("quorum_transport_sent_bytes_total") / 2
    }

    private static func bytesPerPoll(_ leader: HarnessNode, during work: () async throws -> Void) async throws -> Double {
        let (before, began) = (try await replicatedBytes(leader), ContinuousClock.now)
        try await work()
        return (try await replicatedBytes(leader) - before) / (began.duration(to: .now) / .seconds(pollSeconds))
    }

    /// The scrape timeout leaves 1.25 s for a probe, as for a built-in one.
    private static func writeResponse(of count: Int, generation: Int, to path: String) throws {
        let changing = count / 100
        let targets = (0..<count).map { index in
            let name = Server.name(index < count - changing ? index : index + generation % 100 * changing)
            return """
                {"discoveredLabels":{"__address__":"\(name)","__metrics_path__":"/probe","__param_module":"tcp","job":"database"},\
                "labels":{"instance":"\(name)","job":"database","rack":"r\(index / 40)"},"scrapePool":"database",\
                "scrapeUrl":"http://127.0.0.1:9115/probe?module=tcp&target=\(name)","health":"up",\
                "scrapeInterval":"5s","scrapeTimeout":"1s750ms"}
                """
        }
        let response = #"{"status":"success","data":{"activeTargets":[\#(targets.joined(separator: ","))],"droppedTargets":[]}}"#
        try Data(response.utf8).write(to: URL(filePath: path), options: .atomic)
    }
}
