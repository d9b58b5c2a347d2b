import ClusterHarness
import Foundation
import StatusDocuments

/// What 90 days of history cost: memory, scrapes, the status page, and elections during snapshots.
enum LongHistory {
    /// A snapshot every ten seconds.
    private static let flags = ["--raft.snapshot-entries=100", "--health.interval=100ms"]

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let count = stage.options.targets
        return try await stage.withCluster(watching: count) { watching in
            let nodes = watching.cluster.nodes
            for node in nodes { node.kill() }
            try await AgedStores.write(to: nodes, cluster: "bench")
            for node in nodes { try node.start(flags) }
            try await watching.ready()
            let elections = try await electionsDuringSnapshots(watching)
            for node in nodes { try await requireHistory(of: count, on: node) }
            let leader = try await watching.leader()
            let (scrapes, page) = (try await scrapes(of: leader, targets: count), try await pageLoads(of: leader))
            let memory = Series(nodes.compactMap { $0.current?.residentBytes }.map { Double($0) / 1_048_576 })
            let snapshot: Series = Series([try await value("quorum_storage_snapshot_size_bytes", of: leader) / 1_024])
            return [
                Comparison(what: "\(count) targets with 90 days of history: memory", series: memory, target: .init(worst: 150)) {
                    decimal($0, places: 0) + " MiB"
                },
                Comparison(what: "  snapshot", series: snapshot) { decimal($0, places: 0) + " KiB" },
                Comparison(what: "  gzip scrape with latencies", series: scrapes),
                Comparison(what: "  status page in Chromium, beyond a static page", series: page, target: .init(median: 1)),
                Comparison(what: "  elections while taking and installing snapshots", series: elections, target: .init(worst: 0)) {
                    decimal($0, places: 0)
                },
            ]
        }
    }

    /// A follower stays away until the leader has dropped the entries that it needs.
    private static func electionsDuringSnapshots(_ watching: WatchingCluster) async throws -> Series {
        let leader = try await watching.leader()
        let follower = watching.cluster.nodes(except: leader)[0]
        let term = try await value("quorum_raft_term", of: leader)
        follower.kill()
        let taken = try await value("quorum_snapshots_taken_total", of: leader)
        _ = try await value("quorum_snapshots_taken_total", of: leader, atLeast: taken + 2)
        try follower.start(flags)
        _ = try await value("quorum_snapshots_received_total", of: follower, atLeast: 1)
        try await watching.ready()
        return Series([try await value("quorum_raft_term", of: leader) - term])
    }

    private static func value(_ name: String, of node: HarnessNode, atLeast least: Double = 0) async throws -> Double {
        try await eventually("\(name) of at least \(least) on \(node.name)", within: .seconds(120), every: .seconds(1)) {
            // A node that starts does not respond yet.
            guard let response = try? await node.request("/metrics") else { return nil }
            return try Samples(parsing: response.body, only: [name]).value(name).flatMap { $0 >= least ? $0 : nil }
        }
    }

    private static func requireHistory(of count: Int, on node: HarnessNode) async throws {
        let found = try JSONDecoder().decode(UptimeDocument.self, from: Data(try await node.request("/api/v1/uptime?for=90d").body))
        guard found.uptime.outages >= 12 * count else { throw HarnessError("\(node.name) has only \(found.uptime.outages) outages") }
    }

    private static func scrapes(of leader: HarnessNode, targets: Int) async throws -> Series {
        let latencies = try Samples(parsing: try await leader.request("/metrics").body, only: ["quorum_target_latency_seconds"]).all.count
        guard latencies >= targets * 99 / 100 else { throw HarnessError("the scrape has only \(latencies) latencies") }
        var series = Series()
        for _ in 0..<40 {
            series.record(
                try await ContinuousClock().measure { _ = try await leader.request("/metrics", headers: [("Accept-Encoding", "gzip")]) })
            await pause(for: .milliseconds(100))
        }
        return series
    }

    /// The time for a static page is subtracted, because that is the browser's start and exit. A page without targets is a miss.
    private static func pageLoads(of node: HarnessNode) async throws -> Series {
        let url = "http://\(node.host):\(node.webPort)/"
        var series = Series()
        for _ in 0..<5 {
            let overhead = try await ContinuousClock().measure { _ = try await Browser.page(at: url + "runbooks", after: 1) }
            let began = ContinuousClock.now
            let page = try await Browser.page(at: url, after: 1)
            let took = max(.zero, began.duration(to: .now) - overhead)
            series.record(page.contains(Server.name(0)) ? took : nil)
        }
        return series
    }
}
