import Foundation

/// Three real nodes in network namespaces, which ping targets. No packet to a target leaves a node's namespace. Needs root.
public struct PingingCluster: Sendable {
    public let cluster: HarnessCluster
    private let network: NamespaceNetwork

    /// Loopback addresses, which respond until they are dropped.
    public static let liveHosts = (1...20).map { "127.1.0.\($0)" }
    /// Addresses on a segment of each node where nothing replies to ARP.
    public static let deadHosts = (0..<600).map { "198.19.\(252 + $0 / 200).\($0 % 200 + 1)" }

    /// - Parameter programs: of the nodes a, b and c.
    public static func run(programs: [String], _ body: (PingingCluster) async throws -> Void) async throws {
        let network = NamespaceNetwork(names: ["a", "b", "c"])
        defer { network.remove() }
        var settings = try HarnessCluster.Settings(count: 3, binary: programs[0])
        settings.flags += ["--cluster.allow-plaintext", "--watch.interval=2s"]
        let cluster = try HarnessCluster(settings, network: network)
        defer { cluster.tearDown() }
        try await network.build()
        let pinging = PingingCluster(cluster: cluster, network: network)
        try await pinging.inside(
            network.names,
            "ip link add t0 type veth peer name t1 && ip addr add 198.19.255.1/22 dev t0 && ip link set t0 up && ip link set t1 up")
        // One node gets ping sockets, and the others raw ones.
        try await pinging.inside(["a"], "echo 0 0 >/proc/sys/net/ipv4/ping_group_range")
        for (node, program) in zip(cluster.nodes, programs) { node.install(program) }
        do {
            try await cluster.startAll()
            try await body(pinging)
        } catch {
            throw HarnessError("\(error)\n\(cluster.logs)")
        }
    }

    public func watch(_ hosts: [String], labels: [String: String] = [:]) async throws {
        let path = cluster.folder + "/targets.json"
        try JSONSerialization.data(withJSONObject: [["targets": hosts, "labels": labels.merging(["module": "icmp"]) { $1 }]]).write(
            to: URL(filePath: path))
        let result = try await cluster.leader().command(["watch", "apply", path], within: .seconds(60))
        guard result.status == 0 else { throw HarnessError("watch apply: \(result.text)") }
    }

    /// Drops all packets from some nodes to some of the live hosts.
    public func drop(_ hosts: some Sequence<String>, from nodes: [String]) async throws {
        let chain = "type filter hook input priority 0; ip daddr { \(hosts.joined(separator: ", ")) } drop;"
        try await inside(nodes, "echo \"table ip targets { chain in { \(chain) }; }\" | nft -f -")
    }

    /// Waits until the leader counts so many targets.
    ///
    /// - Returns: how often any target has gone down so far.
    @discardableResult
    public func until(up: Int, down: Int) async throws -> Int {
        try await eventually("\(up) targets up and \(down) down", within: .seconds(60), every: .milliseconds(500)) {
            let samples = try Samples(parsing: try await cluster.leader().request("/metrics").body)
            guard ["up", "down"].map({ samples.value("quorum_targets", ["state": $0]) }) == [Double(up), Double(down)] else { return nil }
            return samples.matching("quorum_member_transitions_total", ["role": "target", "to": "down"]).reduce(0) { $0 + Int($1.value) }
        }
    }

    private func inside(_ nodes: [String], _ script: String) async throws {
        for node in nodes { try await network.run(network.launcher(node).joined(separator: " ") + " sh -c '\(script)'") }
    }
}
