import ClusterHealth
import RaftCore
import Testing

@testable import WatchList

/// An address that is listed for several teams or severities.
@Suite struct OwnerTests {
    private func file(_ labels: [String]) -> String { labels.map { "- {targets: ['db:1'], labels: {\($0)}}\n" }.joined() }

    @Test(arguments: [
        (["team: lab, severity: info", "team: shop, severity: critical"], ["#shop#critical"]),
        (["team: lab", "team: shop", "team: shop, job: b", "team: shop, severity: critical", "team: pay"], ["#pay", "#shop"]),
        (["severity: info", "severity: critical"], ["#critical"]),
        (["job: a", "team: shop"], ["#shop"]),
        (["team: lab", "module: icmp, team: lab", "module: icmp, team: shop"], ["#icmp", "#icmp#shop"]),
        (["team: lab, severity: info", "team: lab, severity: info"], []),
        (["team: lab, severity: info", "team: lab", "severity: info", "job: b"], []),
        (["team: lab, job: a", "team: lab, job: b", "team: lab, severity: critical"], []),
    ])
    func anotherWrittenTeamOrSeverityIsAFurtherTarget(labels: [String], suffixes: [String]) throws {
        let reading = try read(file(labels))
        #expect(reading.names == ([""] + suffixes).map { "db:1" + $0 })
        #expect(try reading.targets.first == read(file([labels[0]])).targets.first)
        #expect(try read(ListExport(reading.targets, modules: .builtIn).yaml).targets == reading.targets)
    }

    @Test func aFurtherTargetHasItsOwnCheckAndALostOneIsStillAnError() throws {
        let site = ["team: lab", "team: shop, quorum_body: a", "team: shop, quorum_body: b"].map { "module: http_2xx, " + $0 }
        #expect(try read(file(Array(site[..<2]))).targets.map(\.hasChecks) == [false, true])
        #expect(try read(file(site)).errors.joined().contains("without this check"))
    }

    @Test func fiftyTeamsGetFiftyTargets() throws {
        #expect(try read(file((0..<100).map { "team: t\($0 % 50)" })).targets.count == 50)
    }

    @Test func aFurtherTargetWaitsForAnEditAndMayItselfBeThatEdit() throws {
        let folder = try ListFolder()
        let node = NodeID(1)
        var known = KnownContents()
        func reading(_ labels: [String]) throws -> LoadedTargets {
            try folder.write(file(labels), to: "a.yml")
            return try WatchFiles(patterns: [folder.path("a.yml")]).read()
        }
        let (one, two) = (try reading(["team: lab"]), try reading(["team: lab", "team: shop"]))
        var files = NodeMap<ListDigest>()
        files[node] = one.list.digest
        let mark = TargetSetChange.ListMark(digest: one.list.digest, source: "a", isByHand: false, wallTime: WallTime(milliseconds: 0))
        let stored = try #require(
            TargetSet(
                rows: [], targets: [], lastID: TargetID(0), list: mark, files: files, maintained: [], isBlind: false, events: [],
                revision: 1, chain: 0))
        #expect(known.list(from: two, of: node, in: stored) == one.list)
        _ = known.record(two, as: one.list.digest, accepted: one.list.digest)
        #expect(known.list(from: two, of: node, in: stored) == one.list, "the former version has read the same content")
        _ = known.record(one, as: one.list.digest, accepted: one.list.digest)
        #expect(known.list(from: two, of: node, in: stored) == two.list, "the second entry is new")
        _ = known.record(two, as: two.list.digest, accepted: one.list.digest)
        #expect(known.list(from: two, of: node, in: stored) == two.list)
    }
}
