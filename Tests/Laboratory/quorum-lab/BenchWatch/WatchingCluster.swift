import ClusterHarness
import Foundation

/// Nodes with a list of servers.
final class WatchingCluster {
    let cluster: HarnessCluster
    let count: Int

    struct Plan {
        var nodes = 3
        /// The targets to wait for; nil to wait for nothing.
        var up: Int?
        var down = 0
        var flags: [String]
        var niceness = 0
    }

    /// Starts nothing.
    init(_ stage: Stage, _ plan: Plan) throws {
        count = (plan.up ?? 0) + plan.down
        var settings = try HarnessCluster.Settings(count: plan.nodes, binary: stage.binary)
        settings.clusterName = "bench"
        settings.flags = plan.flags
        for node in ["a", "b", "c"] {
            settings.launchers[node] = [
                "/usr/bin/env", "SSL_CERT_FILE=\(stage.web.caFile)", "nice", "-n", "\(plan.niceness)",
                // With this capability, Dispatch would set its threads' niceness back to 0.
                "setpriv", "--bounding-set=-sys_nice", "--regid=\(Network.group(of: node))", "--clear-groups",
            ]
        }
        cluster = try HarnessCluster(settings)
    }

    /// Waits until every node can judge, and all servers but these are shown up.
    func ready(down: Int = 0) async throws {
        try await eventually(
            "\(count - down) targets up, and all probers ready", within: .seconds(60), every: .milliseconds(250)
        ) { () -> Void? in
            var picture: TargetPicture?
            for node in cluster.nodes {
                guard let scrape = try? await scrape(node), scrape.isFit || count == 0 else { return nil }
                picture = scrape.hasView ? scrape : picture
            }
            return picture?.up == count - down && picture?.down.count == down ? () : nil
        }
    }

    /// The node that serves the view. A busy machine may have none for some seconds.
    func leader() async throws -> HarnessNode {
        // The harness's own search pictures every target, which takes quadratic time.
        try await eventually("a leader", within: .seconds(60), every: .milliseconds(100)) {
            for node in cluster.nodes where node.isRunning {
                if let picture = try? await scrape(node), picture.hasView { return node }
            }
            return nil
        }
    }

    /// One scrape of one node.
    func scrape(_ node: HarnessNode, for wanted: Set<String> = TargetPicture.states) async throws -> TargetPicture {
        TargetPicture(try Samples(parsing: try await node.request("/metrics", timeout: .seconds(5)).body, only: wanted))
    }

    /// A scrape of the node that serves the view; nil while none does.
    func picture(of wanted: Set<String> = TargetPicture.states) async -> TargetPicture? {
        for node in cluster.nodes where node.isRunning {
            if let picture = try? await scrape(node, for: wanted), picture.hasView { return picture }
        }
        return nil
    }

    /// Waits until scrapes show exactly these servers down.
    ///
    /// Scrapes only when a node has logged something, and once a second, so that asking costs the nodes little.
    /// - Returns: when the first such scrape had ended; nil when there is none in time.
    func shown(down names: Set<String>, within limit: Duration = .seconds(30)) async -> ContinuousClock.Instant? {
        let end = ContinuousClock.now + limit
        var (size, scraped) = (logSize, ContinuousClock.now)
        while ContinuousClock.now < end {
            let newSize = logSize
            if newSize != size || scraped.duration(to: .now) > .seconds(1) {
                (size, scraped) = (newSize, .now)
                if let picture = await picture(), picture.down == names { return .now }
            }
            await pause(for: .milliseconds(10))
        }
        return nil
    }

    private var logSize: Int {
        cluster.nodes.map { node in
            let attributes = try? FileManager.default.attributesOfItem(atPath: node.logPath)
            return (attributes?[.size] as? Int) ?? 0
        }.reduce(0, +)
    }

    /// The lines of a node's log that tell of servers that went down.
    func deaths(toldBy node: HarnessNode) -> [Substring] {
        node.log.split(separator: "\n").filter { $0.contains(" is down: ") || $0.contains(" targets are down") }
    }
}

/// What a scrape says about the servers.
struct TargetPicture {
    let hasView: Bool
    /// Whether this node can judge the servers.
    let isFit: Bool
    let up: Int
    let down: Set<String>
    /// Changes of state of each server that had any since its first one.
    let transitions: [String: Int]

    /// The families that tell everything but `transitions`.
    static let states: Set<String> = ["quorum_view_term", "quorum_place_fit", "quorum_targets", "quorum_member_down_info"]
    static let everything = states.union(["quorum_member_transitions_total"])

    init(_ samples: Samples) {
        hasView = samples.value("quorum_view_term") != nil
        isFit = samples.value("quorum_place_fit") == 1
        up = Int(samples.value("quorum_targets", ["state": "up"]) ?? 0)
        down = Set(samples.matching("quorum_member_down_info", ["role": "target"]).compactMap { $0.labels["member"] })
        var transitions: [String: Int] = [:]
        for sample in samples.matching("quorum_member_transitions_total", ["role": "target"]) {
            transitions[sample.labels["member"] ?? "", default: 0] += Int(sample.value)
        }
        self.transitions = transitions
    }
}

extension HarnessNode {
    /// The sum of a metric's series in one scrape. Throws if there is none.
    func sum(_ name: String) async throws -> Double {
        let series = try Samples(parsing: try await request("/metrics", timeout: .seconds(30)).body, only: [name]).matching(name)
        guard !series.isEmpty else { throw HarnessError("node \(self.name) has no metric \(name)") }
        return series.map(\.value).reduce(0, +)
    }
}

extension Comparison {
    static func count(_ what: String, _ value: Double, atMost limit: Double? = nil) -> Comparison {
        Comparison(what: what, series: Series([value]), target: .init(worst: limit)) { decimal($0, places: 0) }
    }

    /// Of each node now, in MiB.
    static func memory(_ what: String, of watching: WatchingCluster, atMost limit: Double?, baselines: [Baseline] = []) -> Comparison {
        var series = Series()
        for node in watching.cluster.nodes { series.record(node.current?.residentBytes.map { Double($0) / 1_048_576 }) }
        return Comparison(what: what, series: series, target: .init(worst: limit), baselines: baselines) { decimal($0, places: 0) + " MiB" }
    }
}
