import ClusterTransport
import ExporterConfiguration
import NodeReplica
import RaftCore
import Testing
import WireFormat

@testable import ExporterNode
@testable import LogStorage

/// What a node tells others of itself, and whether its flags and its store belong together.
@Suite struct OwnIdentityTests {
    private func configuration(_ flags: String...) throws -> NodeConfiguration {
        try .load(arguments: ["--cluster.name=test", "--cluster.member=a"] + flags, environment: [:], hostName: "box")
    }

    private static let two = "--cluster.initial-members=b=10.0.0.2:1,a=10.0.0.1:5"

    /// Others can reach neither a wildcard nor loopback.
    @Test(arguments: [
        ([], "127.0.0.1:10311", "127.0.0.1:10311"), (["--cluster.listen-address=:7"], "box:7", "0.0.0.0:7"),
        (["--cluster.listen-address=0.0.0.0:7", "--cluster.advertise-address=a.example:8"], "a.example:8", "0.0.0.0:7"),
        (["--cluster.listen-address=:5", two], "10.0.0.1:5", "0.0.0.0:5"),
        (["--cluster.listen-address=:5", two, "--cluster.advertise-address=a.example:8"], "a.example:8", "0.0.0.0:5"),
        (["--cluster.listen-address=10.0.0.1:7", "--cluster.join=10.0.0.2:7"], "10.0.0.1:7", "10.0.0.1:7"),
    ])
    func othersAreToldWhereTheNodeCanBeReached(flags: [String], reached: String, listened: String) throws {
        let configuration = try NodeConfiguration.load(
            arguments: ["--cluster.name=test", "--cluster.member=a", "--cluster.allow-plaintext", "--web.external-url=http://a.example:9"]
                + flags, environment: [:], hostName: "box")
        let own = Exporter.ownMember(configuration, id: NodeID(7))
        #expect(own == .init(id: NodeID(7), name: "a", role: .voter, address: reached, webURL: "http://a.example:9"))
        let transport = try Exporter.transportConfiguration(configuration, own: own)
        #expect(transport.listenAddress == listened && transport.advertiseAddress == reached)
        #expect(transport.security == .plaintext(beyondLoopback: true))

        for clusterID in [nil, ClusterID(high: 1, low: 2)] {
            let hello = Exporter.hello(configuration, own: own, clusterID: clusterID, boot: BootID(3))
            var expected = Hello(
                protocolVersion: Hello.protocolVersions.upperBound, clusterName: "test", clusterID: clusterID, memberName: "a",
                incarnation: NodeID(7), boot: BootID(3), programVersion: BuildInfo.version, listenAddress: reached,
                webURL: "http://a.example:9", kind: .node, bootstrapped: clusterID != nil)
            expected.telemetryPath = "/metrics"
            expected.isAddressGuessed = !flags.contains { $0 == Self.two || $0.hasPrefix("--cluster.advertise-address") }
            #expect(hello == expected)
        }
    }

    // MARK: Flags and store

    private func membership(_ names: String...) -> LogEntry.Content {
        .membership(
            Membership(
                clusterID: ClusterID(high: 1, low: 1),
                members: names.enumerated().map { number, name in
                    .init(id: NodeID(UInt64(number + 1)), name: name, role: .voter, address: "\(name):1", webURL: "")
                }))
    }

    private func isRefused(_ contents: [LogEntry.Content], from first: UInt64 = 1, _ configuration: NodeConfiguration) -> Bool {
        let entries = contents.enumerated().map { number, content in
            LogEntry(index: LogIndex(first + UInt64(number)), term: Term(1), content: content)
        }
        let recovered = RecoveredStore(
            incarnation: NodeID(1), clusterID: ClusterID(high: 1, low: 1),
            state: RecoveredState(hardState: HardState(term: Term(1)), entries: entries), firstStart: false)
        do {
            try Exporter.refuseToOutgrow(configuration.cluster, recovered)
            return false
        } catch {
            #expect("\(error)".contains("a has been a cluster of its own since its first start"))
            return true
        }
    }

    @Test func onlyANodeThatWasAlwaysAloneIsKeptFromAnotherCluster() throws {
        let two = try configuration("--cluster.listen-address=10.0.0.1:5", "--cluster.allow-plaintext", OwnIdentityTests.two)
        #expect(isRefused([membership("a")], two))
        #expect(isRefused([membership("a"), .noop, membership("a")], two))
        #expect(!isRefused([membership("a", "b"), .noop, membership("a")], two), "it has shrunk")
        #expect(!isRefused([.noop, membership("a")], from: 101, two), "its log no longer tells how it began")
        #expect(!isRefused([membership("a"), membership("a", "b")], two))
        #expect(!isRefused([], two), "it belongs to no cluster yet")
        #expect(!isRefused([membership("a")], try configuration()))
    }
}
