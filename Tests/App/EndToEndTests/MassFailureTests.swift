import ClusterHarness
import TestSupport
import Testing

extension EndToEnd {
    @Suite(
        .serialized, .needs("/usr/sbin/ip", "/usr/sbin/nft"),
        .enabled(if: NamespaceNetwork.isAvailable, "needs root and network namespaces")) struct MassFailure
    {
        private let programs: [String]

        init() throws { programs = Array(repeating: try HarnessCluster.Settings(count: 3).binary, count: 3) }

        @Test func targetsAreDownOnlyOnceTheLastProberLosesThem() async throws {
            try await PingingCluster.run(programs: programs) { nodes in
                try await nodes.watch(PingingCluster.liveHosts)
                try await nodes.until(up: 20, down: 0)
                try await nodes.drop(PingingCluster.liveHosts.dropFirst(), from: ["a", "b"])
                #expect(try await nodes.until(up: 0, down: 0) == 0)
                try await nodes.drop(PingingCluster.liveHosts.dropFirst(), from: ["c"])
                #expect(try await nodes.until(up: 1, down: 19) == 19)
            }
        }

        @Test func hundredsOfHostsWithoutAnARPReplyCostNoProbeItsResult() async throws {
            try await PingingCluster.run(programs: programs) { nodes in
                // A probe rightly has no result when its own thread is held up for half the timeout, which is 0.25 s by default.
                try await nodes.watch(PingingCluster.liveHosts + PingingCluster.deadHosts, labels: ["__watch_timeout__": "6s"])
                #expect(try await nodes.until(up: 20, down: 600) == 600)
                for node in nodes.cluster.nodes {
                    let samples = try Samples(parsing: try await node.request("/metrics").body)
                    #expect(samples.value("quorum_target_probes_total", ["result": "none"]) == 0, "\(node.log)")
                }
            }
        }
    }
}
