import ClusterHarness
import Foundation

/// Nodes with a list of servers.
final class WatchingCluster {
    let cluster: HarnessCluster
    let count: Int

    struct Plan {
        var nodes = 3
        /// The targets to wait for.
        var up: Int
        var flags: [String]
    }

    /// Starts nothing.
    init(_ stage: Stage, _ plan: Plan) throws {
        count = plan.up
        var settings = try HarnessCluster.Settings(count: plan.nodes, binary: stage.binary)
        settings.clusterName = "bench"
        settings.flags = plan.flags
        for node in ["a", "b", "c"] { settings.launchers[node] = ["/usr/bin/env", "SSL_CERT_FILE=\(stage.web.caFile)"] }
        cluster = try HarnessCluster(settings)
    }

    /// Waits until every node can judge, and all servers but these are shown up.
    func ready(down: Int = 0) async throws {
        try await eventually(
            "\(count - down) targets up, and all probers ready", within: .seconds(60), every: .milliseconds(250)
        ) { () -> Void? in
            var picture: TargetPicture?
            for node in cluster.nodes {
                guard let scrape = try? await scrape(node), scrape.isFit else { return nil }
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
    func scrape(_ node: HarnessNode) async throws -> TargetPicture {
        TargetPicture(try Samples(parsing: try await node.request("/metrics", timeout: .seconds(5)).body, only: TargetPicture.states))
    }

    /// A scrape of the node that serves the view; nil while none does.
    func picture() async -> TargetPicture? {
        for node in cluster.nodes where node.isRunning {
            if let picture = try? await scrape(node), picture.hasView { return picture }
        }
        return nil
    }

    /// Waits until scrapes show exactly these servers down.
    ///
    /// - Returns: when the first such scrape had ended; nil when there is none in time.
    func shown(down names: Set<String>, within limit: Duration = .seconds(30)) async -> ContinuousClock.Instant? {
        let end = ContinuousClock.now + limit
        while ContinuousClock.now < end {
            if let picture = await picture(), picture.down == names { return .now }
            await pause(for: .milliseconds(100))
        }
        return nil
    }
}

/// What a scrape says about the servers.
struct TargetPicture {
    let hasView: Bool
    /// Whether this node can judge the servers.
    let isFit: Bool
    let up: Int
    let down: Set<String>

    /// The families that this type reads.
    static let states: Set<String> = ["quorum_view_term", "quorum_place_fit", "quorum_targets", "quorum_member_down_info"]

    init(_ samples: Samples) {
        hasView = samples.value("quorum_view_term") != nil
        isFit = samples.value("quorum_place_fit") == 1
        up = Int(samples.value("quorum_targets", ["state": "up"]) ?? 0)
        down = Set(samples.matching("quorum_member_down_info", ["role": "target"]).compactMap { $0.labels["member"] })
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
    /// Of each node now, in MiB.
    static func memory(_ what: String, of watching: WatchingCluster, atMost limit: Double?, baselines: [Baseline] = []) -> Comparison {
        var series = Series()
        for node in watching.cluster.nodes { series.record(node.current?.residentBytes.map { Double($0) / 1_048_576 }) }
        return Comparison(what: what, series: series, target: .init(worst: limit), baselines: baselines) { decimal($0, places: 0) + " MiB" }
    }
}
