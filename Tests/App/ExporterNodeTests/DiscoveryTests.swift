import RaftCore
import Testing

@testable import ExporterNode

@Suite struct DiscoveryTests {
    private func member(_ name: String, _ webURL: String) -> Membership.Member {
        Membership.Member(id: NodeID(1), name: name, role: .voter, address: "10.0.0.1:10311", webURL: webURL)
    }

    @Test func `targets are hosts with their scheme, in the order of the members' names`() {
        let members = [member("b", "https://b.example:9443/quorum"), member("a", "http://[::1]:10310")]
        let targets = DiscoveryTarget.all(members, clusterName: "x")
        #expect(targets.map(\.targets) == [["[::1]:10310"], ["b.example:9443"]])
        #expect(targets.map { $0.labels["__scheme__"] } == ["http", "https"])
        #expect(targets.map { $0.labels["__meta_quorum_member"] } == ["a", "b"])
        #expect(targets.map { $0.labels["__metrics_path__"] } == [nil, "/quorum/metrics"])
        #expect(targets.allSatisfy { $0.labels["instance"] == nil })
    }

    @Test(arguments: [
        "", "10.0.0.9:80", "javascript:alert(1)", "http://", "http://a b:1", "http://user@evil.example:80", "http://a:1?x=1", "ftp://a:1",
        "http://a:1\r\nX: y", "http://a:0", "http://a:99999", "file:///etc/passwd",
    ])
    func `a member with an address that is none is left out`(url: String) {
        #expect(DiscoveryTarget.all([member("a", "http://a:1"), member("b", url)], clusterName: "x").map(\.targets) == [["a:1"]])
    }
}
