import ExporterConfiguration
import Foundation
import LogStorage
import NodeReplica
import RaftCore
import TestSupport
import Testing

@testable import ExporterNode

/// The words of `check-config`.
@Suite(.idlePool) struct ConfigurationCheckTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "check-\(UUID())").path

    private func check(_ flags: [String] = []) throws -> String {
        let flags = ["--cluster.name=test", "--cluster.member=a", "--storage.path=\(folder)"] + flags
        return try Exporter.check(.load(arguments: flags, environment: [:], hostName: "box"))
    }

    private static let three = "--cluster.initial-members=c=127.0.0.1:3,a=127.0.0.1:10311,b=127.0.0.1:2"

    @Test(arguments: [
        ([], "bootstraps a cluster of its own"), ([three], "bootstraps the cluster with c and b"),
        ([three, "--cluster.join=127.0.0.1:2"], "bootstraps the cluster with c and b, or joins it if it exists"),
        (["--cluster.join=127.0.0.1:2,127.0.0.1:3"], "asks 127.0.0.1:2 and 127.0.0.1:3 to add it"),
        (
            ["--cluster.initial-members=a=127.0.0.1:10311", "--cluster.join=127.0.0.1:2"],
            "bootstraps a cluster of its own, unless it finds one at 127.0.0.1:2"
        ),
        (["--web.listen-address=0.0.0.0:1", "--web.listen-address=[::]:2"], "bootstraps a cluster of its own"),
    ])
    func aNodeWithoutAStoreFollowsItsFlags(flags: [String], start: String) throws { #expect(try check(flags) == start) }

    @Test(arguments: [([], "returns to its own cluster"), (["c", "b"], "returns to the cluster of a, b and c")])
    func aNodeWithAStoreReturnsToItsCluster(others: [String], start: String) async throws {
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let members = (["a"] + others).enumerated().map { number, name in
            Membership.Member(id: NodeID(UInt64(number + 1)), name: name, role: .voter, address: "\(name):1", webURL: "")
        }
        let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        let entry = LogEntry(index: LogIndex(1), term: Term(1), content: .membership(membership))
        let (store, _) = try LogStore.open(path: folder, cluster: "test", member: "a", incarnation: NodeID(1))
        try await store.keep(RecoveredState(hardState: HardState(term: Term(1)), entries: [entry]))
        #expect(try check() == "runs already")
        try store.close()
        #expect(try check() == start)
        if others.isEmpty { #expect(throws: ConfigurationErrors.self) { try check([ConfigurationCheckTests.three]) } }
        // The store belongs to one member of one cluster.
        for flags in [["--cluster.name=test", "--cluster.member=b"], ["--cluster.name=other", "--cluster.member=a"]] {
            let other = try NodeConfiguration.load(arguments: flags + ["--storage.path=\(folder)"], environment: [:], hostName: "box")
            let mistakes = #expect(throws: ConfigurationErrors.self) { try Exporter.check(other) }
            #expect(mistakes?.lines.count == 1 && mistakes?.lines.first?.contains(folder) == true, "\(mistakes?.lines ?? [])")
        }
    }

    @Test func mistakesInAListOfServersAreFoundBesideThoseOfTheConfiguration() {
        let flags = ["--web.config.file=\(folder)/web.yml", "--watch.file=\(folder)/list.yml"]
        let mistakes = #expect(throws: ConfigurationErrors.self) { try Exporter.readToCheck(arguments: flags, environment: [:]) }
        #expect(mistakes?.lines.count == 2, "\(mistakes?.lines ?? [])")
        for (line, file) in zip(mistakes?.lines ?? [], ["web.yml", "list.yml"]) { #expect(line.contains(file)) }
        let alone = #expect(throws: ConfigurationErrors.self) { try Exporter.readToCheck(arguments: [flags[0]], environment: [:]) }
        #expect(alone?.lines.count == 1)
    }

    @Test func aNodeThatBothListsNameIsDialledOnce() throws {
        let flags = ["--cluster.member=a", ConfigurationCheckTests.three, "--cluster.join=127.0.0.1:10311,127.0.0.1:2,127.0.0.1:4"]
        let cluster = try NodeConfiguration.load(arguments: flags, environment: [:], hostName: "box").cluster
        let peers = Exporter.StartingPoint.bootstrapping.peers(cluster)
        #expect(peers.map(\.address) == ["127.0.0.1:3", "127.0.0.1:2", "127.0.0.1:4"] && peers.map(\.name) == ["c", "b", nil])
    }

    @Test func allMistakesAreListedAndAListOfServersIsCounted() throws {
        let file = folder + ".yml"
        defer { try? FileManager.default.removeItem(atPath: file) }
        for (list, end) in [
            ("[x]", "1 target"), ("[x, y]", "2 targets"),
            ("[x]\n- targets: [x]\n  labels: {rack: r1}", "1 target: 1 tcp_connect\nwarning: \(file):2:13: \"x\" is also at"),
        ] {
            try Data("- targets: \(list)\n".utf8).write(to: URL(filePath: file))
            let text = try check(["--watch.file=\(file)"])
            #expect(text.hasPrefix("bootstraps a cluster of its own, and probes \(end)"), "\(text)")
        }
        try Data("- targets: [1:2:3]\n".utf8).write(to: URL(filePath: file))
        // Addresses that are set aside for documentation, and files that are no certificates.
        let mistakes = #expect(throws: ConfigurationErrors.self) {
            try check(
                ["--watch.file=\(file)", "--cluster.listen-address=203.0.113.3:1"]
                    + (1...2).map { "--web.listen-address=203.0.113.\($0):1" }
                    + ["certificate", "key", "authority"].map { "--cluster.tls-\($0)=\(file)" })
        }
        let lines = mistakes?.lines ?? []
        let foreign = (1...3).map { "cannot listen on 203.0.113.\($0):1: the address is not this machine's" }
        #expect(lines.count == 5 && Array(lines.dropFirst().prefix(3)) == foreign, "\(lines)")
        #expect(lines.first?.hasPrefix(file) == true && lines.last?.hasPrefix(file) == true, "\(lines)")
    }
}
