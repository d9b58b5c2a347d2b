import ClusterHarness
import Foundation

/// How long a leader takes to answer a scrape, and how the log grows while nothing changes.
enum TargetScrapes {
    private static let count = 50
    private static let changes = 10
    private static let quiet = Duration.seconds(60)

    private struct Figures {
        var unchanged = Series()
        var changed = Series()
        var bytes = 0
    }

    static func measure(on stage: Stage) async throws -> [Comparison] {
        var measurements: [Comparison] = []
        var growth = [try await stage.withCluster(watching: 0) { await logGrowth(of: $0) }]
        for servers in [1_000, 10_000] {
            let flags = [try stage.listFlag(servers: servers)]
            let (gzip, plain) = try await stage.withCluster(.init(up: servers, flags: flags)) { watching in
                if servers == 10_000 { growth.append(await logGrowth(of: watching)) }
                var dead: Set<String> = []
                let gzip = try await scrape(watching, "Accept-Encoding: gzip\r\n", &dead)
                return (gzip, try await scrape(watching, "", &dead))
            }
            measurements += lines(servers, "gzip", gzip) + lines(servers, "plain", plain)
        }
        let bytes = { (value: Double) in decimal(value / 1_024, places: 0) + " KiB" }
        for (growth, servers) in zip(growth, ["no", "10,000"]) {
            measurements.append(Comparison(what: "written to disk in a quiet minute, \(servers) targets", series: growth, format: bytes))
        }
        return measurements
    }

    /// One changed target must not cost the rendering of all. `make bench-prometheus` judges the scrape itself.
    private static func lines(_ servers: Int, _ coding: String, _ figures: Figures) -> [Comparison] {
        let goal: Comparison.Target = Comparison.Target(median: servers < 10_000 ? nil : figures.unchanged.median.map { 4 * $0 })
        return [
            Comparison(what: "scrape of \(servers) targets, \(coding), \(figures.bytes / 1_024) KiB", series: figures.unchanged),
            Comparison(what: "  right after a change", series: figures.changed, target: goal),
        ]
    }

    private static func scrape(_ watching: WatchingCluster, _ headers: String, _ dead: inout Set<String>) async throws -> Figures {
        let leader = try await watching.leader()
        var figures = Figures()
        for _ in 0..<count {
            let (took, bytes) = try await scrape(leader, headers)
            figures.unchanged.record(took)
            figures.bytes = bytes
            await pause(for: .milliseconds(100))
        }
        for _ in 0..<changes {
            let before = watching.deaths(toldBy: leader).count
            let victim = dead.count * 7
            dead.insert(Server.name(victim))
            try Network.impose(.refused, on: [Server.address(victim)])
            try await eventually("the death of \(Server.name(victim))", within: .seconds(30), every: .milliseconds(5)) {
                watching.deaths(toldBy: leader).count > before ? () : nil
            }
            figures.changed.record(try await scrape(leader, headers).took)
        }
        return figures
    }

    private static func scrape(_ leader: HarnessNode, _ headers: String) async throws -> (took: Duration, bytes: Int) {
        let port = leader.webPort
        return try await offload {
            let connection = KeptConnection(port: port)
            // Opens the connection.
            _ = try connection.get("/-/healthy", timeout: .seconds(2))
            let began = ContinuousClock.now
            let answer = try connection.get("/metrics", headers: headers, timeout: .seconds(10))
            return (began.duration(to: .now), answer.body.count)
        }
    }

    /// Bytes that each node has the kernel write to the disk in a minute.
    private static func logGrowth(of watching: WatchingCluster) async -> Series {
        await pause(for: .seconds(10))
        let before = watching.cluster.nodes.map { $0.current?.writtenBytes }
        await pause(for: quiet)
        var growth = Series()
        for (node, before) in zip(watching.cluster.nodes, before) {
            growth.record(node.current?.writtenBytes.flatMap { after in before.map { Double(after - $0) } })
        }
        return growth
    }
}
