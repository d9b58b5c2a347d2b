import ClusterHarness

/// A leader with the former program must not believe upgraded probers that have lost their uplink.
enum MixedProbers {
    /// - Throws: `HarnessError` when a target goes down.
    static func check(former: String, new: String) async throws {
        guard NamespaceNetwork.isAvailable else { return report("skipped, because it needs root: upgraded probers lose their uplink") }
        report("upgraded probers lose their uplink under a leader with the former program")
        try await PingingCluster.run(programs: [former, new, new]) { nodes in
            try await nodes.watch(PingingCluster.liveHosts)
            try await nodes.until(up: 20, down: 0)
            _ = try await nodes.cluster.leader().command(["transfer-leadership", "--to=a"], within: .seconds(60))
            try await nodes.drop(PingingCluster.liveHosts, from: ["b", "c"])
            let downs = try await nodes.until(up: 0, down: 0)
            guard try await nodes.cluster.leader().name == "a" else { throw HarnessError("the former program does not lead") }
            guard downs == 0 else { throw HarnessError("\(downs) healthy targets were shown down") }
        }
    }
}
