import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ExporterNode

@Suite struct AppliedListTests {
    @Test func aListFromAnOperatorIsReadAndCompared() throws {
        let body =
            #"{"targets":[{"name":"t0","address":"t0:80","probe":"tcp","labels":{"rack":"r0"}},"#
            + #"{"name":"t1","address":"other:80","probe":"tcp","labels":{}},"#
            + #"{"name":"new","address":"new:80","probe":"icmp","labels":{}}]}"#
        let list = try AdminRoutes.list(Array(body.utf8))
        let targets = (0..<40).map { Target(name: "t\($0)", address: "t\($0):80", labels: [Target.Label(name: "rack", value: "r0")]) }
        let start = ClusterTime(milliseconds: 0)
        let rows = (UInt32(1)...40).map {
            TargetRow(
                id: TargetID($0), isUp: nil, problem: nil, since: start, sinceWall: WallTime(milliseconds: 1), timesUp: 0, timesDown: 0,
                changeWeight: 0, changedAt: start)
        }
        let stored: TargetSet? = TargetSet(
            rows: rows, targets: targets, lastID: TargetID(40), list: nil, files: NodeMap(), maintained: [], isBlind: false, events: [],
            revision: 0, chain: 0)
        let targetSet: TargetSet = try #require(stored)
        let change = try targetSet.change(
            for: .apply(list, at: "a"), members: nil, at: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: 0))
        let changes = TargetChangesDocument(change, of: targetSet)
        #expect(changes.words == "adds 1, removes 38, changes 1" && changes.names?.added == ["new"] && changes.names?.changed == ["t1"])
        #expect(TargetChangesDocument(nil, of: targetSet).isEmpty)
        for wrong in [body.replacing("icmp", with: "udp"), "[]", ""] {
            #expect(throws: HTTPError.self) { try AdminRoutes.list(Array(wrong.utf8)) }
        }
    }
}
