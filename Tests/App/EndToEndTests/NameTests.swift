import ClusterHarness
import ScrapeHistory
import TestSupport
import Testing

extension EndToEnd {
    /// Members that are dialled by name, while the name server fails.
    @Suite(.serialized) struct Names {
        @Test(.needs("/usr/sbin/ip", "/usr/sbin/nft"), .enabled(if: NamespaceNetwork.isAvailable, "needs root and network namespaces"))
        func aDeadMemberWhoseNameHangsKeepsNobodyFromTheOthers() async throws {
            try await withNamedTrio { network, cluster, flags in
                let (restarted, dead) = (cluster.node("b"), cluster.node("c"))
                try await network.giveNames(to: ["a", "b"])
                dead.kill()
                restarted.kill()
                try restarted.start(flags)
                try await awaitView(of: cluster, up: ["a", "b"], down: ["c"])
            }
        }

        @Test(.needs("/usr/sbin/ip", "/usr/sbin/nft"), .enabled(if: NamespaceNetwork.isAvailable, "needs root and network namespaces"))
        func aMemberThatStartsAgainWithoutANameServerIsFoundByTheOthers() async throws {
            try await withNamedTrio { network, cluster, flags in
                try await network.giveNames(to: [], isSilent: false)
                cluster.node("c").kill()
                try await awaitView(of: cluster, up: ["a", "b"], down: ["c"])
                try cluster.node("c").start(flags)
                try await awaitView(of: cluster, up: ["a", "b", "c"], down: [])
            }
        }

        /// - Parameter body: gets the flags that each node was started with as well.
        private func withNamedTrio(_ body: (NamespaceNetwork, HarnessCluster, [String]) async throws -> Void) async throws {
            let network = NamespaceNetwork(names: ["a", "b", "c"])
            defer { network.remove() }
            var settings = try HarnessCluster.Settings(count: 3)
            settings.flags += ["--cluster.allow-plaintext"]
            let cluster = try HarnessCluster(settings, network: network)
            defer { cluster.tearDown() }
            try await network.build()
            try await network.giveNames(to: ["a", "b", "c"])
            let members = cluster.nodes.map { "\($0.name)=\(network.hostName($0.name)):\($0.clusterPort)" }.joined(separator: ",")
            let flags = ["--cluster.initial-members=\(members)"]
            for node in cluster.nodes { try node.start(flags) }
            try await cluster.settled()
            try await body(network, cluster, flags)
        }

        private func awaitView(of cluster: HarnessCluster, up: [String], down: [String]) async throws {
            do {
                try await eventually("a view with \(up) up and \(down) down", within: .hangLimit) {
                    let seen = try await cluster.serving()
                    return seen?.showsUp(up) == true && down.allSatisfy { seen?.shows($0, up: false) == true } ? () : nil
                }
            } catch {
                throw HarnessError("\(error)\n\(cluster.logs)")
            }
        }
    }
}
