import ClusterHarness
import Foundation

/// HTTPS targets accept each connection and never reply to its ClientHello, beside healthy TCP and HTTPS targets.
enum HungHandshakes {
    private static let port: UInt16 = 5_443
    /// More than three nodes have in flight, so that the listener cuts no handshake short.
    private static let kept: Int = 16_000

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let listener: NodeProcess = try stage.startListener(port: port, kept: kept)
        defer { listener.killAndWait() }
        let count: Int = stage.options.targets / 10
        let hanging: [String] = (0..<count * 2).map { "https://\(Server.address($0)):\(port)/" }
        let healthy: [String] = (0..<count / 10).map { "\(WebServer.https)/\($0)" }
        let flags: [String] = [
            stage.modulesFlag, try stage.listFlag(servers: count), try stage.listFlag(hanging + healthy, module: "http"),
        ]
        return try await stage.withCluster(.init(up: nil, flags: flags)) { watching in
            let term: Double = try await watching.leader().sum("quorum_raft_term")
            let nodes: [HarnessNode] = watching.cluster.nodes
            try await eventually("a verdict on each target, and all that hang down", within: .seconds(120), every: .seconds(1)) {
                guard let picture = await watching.picture(), picture.down.isSuperset(of: hanging) else { return Void?.none }
                return picture.up + picture.down.count == count + healthy.count + hanging.count ? () : nil
            }
            let files: Series = try await mostOpenFiles(of: nodes, seconds: stage.options.seconds)
            var memory: Series = Series()
            for node in nodes { memory.record(node.current?.peakResidentBytes.map { Double($0) / 1_048_576 }) }
            let leader: HarnessNode = try await watching.leader()
            let down: Set<String> = try await targetsEverDown(at: leader)
            guard down.isSuperset(of: hanging) else { throw HarnessError("the scrape lacks the outages of the targets that hang") }
            return [
                Comparison(
                    what: "\(hanging.count) hang in the handshake beside \(count + healthy.count): peak memory", series: memory,
                    target: .init(worst: 160), format: { decimal($0, places: 0) + " MiB" }),
                Comparison(what: "  most open files", series: files, format: { decimal($0, places: 0) }),
                .count("  new terms", try await leader.sum("quorum_raft_term") - term, atMost: 0),
                .count("  other targets that were ever down", Double(down.count - hanging.count), atMost: 0),
            ]
        }
    }

    /// Of each node. It shows how many handshakes really hang at once.
    private static func mostOpenFiles(of nodes: [HarnessNode], seconds: Int) async throws -> Series {
        var most: [String: Int] = [:]
        for _ in 0..<seconds {
            await pause(for: .seconds(1))
            for node in nodes {
                guard let process = node.current else { throw HarnessError("node \(node.name) has exited") }
                let open: Int = try FileManager.default.contentsOfDirectory(atPath: "/proc/\(process.pid)/fd").count
                most[node.name] = max(open, most[node.name] ?? 0)
            }
        }
        return Series(most.values.map { Double($0) })
    }

    private static func targetsEverDown(at leader: HarnessNode) async throws -> Set<String> {
        let name: String = "quorum_member_transitions_total"
        let scrape: Samples = try Samples(parsing: try await leader.request("/metrics", timeout: .seconds(30)).body, only: [name])
        return Set(scrape.matching(name, ["role": "target", "to": "down"]).filter { $0.value > 0 }.compactMap { $0.labels["member"] })
    }
}

extension NodeProcess {
    /// The kernel's high-water mark; nil once the process has exited.
    fileprivate var peakResidentBytes: Int? {
        let status: String? = try? String(contentsOfFile: "/proc/\(pid)/status", encoding: .utf8)
        return status?.firstMatch(of: /VmHWM:\s*(\d+) kB/).flatMap { Int($0.1) }.map { $0 * 1_024 }
    }
}
