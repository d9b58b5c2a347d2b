import ClusterHealth
import Foundation
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// Targets in the API.
@Suite struct TargetDocumentsTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", version: testedVersion,
        freshness: ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)

    /// Forty servers in four racks. Those of rack r1 are down.
    ///
    /// - Parameters:
    ///   - maintained: the numbers of those in maintenance.
    ///   - hasOddOnes: whether the last but one is flapping, and the last not judged yet.
    ///   - others: those in another maintenance, with its end in cluster time and its reason.
    ///   - problems: of the first ones in r1.
    ///   - late: the one that went down 72 s after the others.
    private func view(
        isBlind: Bool = false, maintained: [UInt32] = [1], hasOddOnes: Bool = false,
        others: (targets: ClosedRange<UInt32>, end: UInt64, reason: String)? = nil, problems: [TargetProblem] = [], late: Int? = nil,
        interval: UInt32 = 0
    ) throws -> ClusterHealthView {
        let rows = (0..<40).map { number in
            let isUp = number / 10 != 1
            let problem = problems.dropFirst(number % 10).first ?? .refused
            let since = ClusterTime(milliseconds: number == late ? 73_000 : 1_000)
            return TargetRow(
                id: TargetID(UInt32(number + 1)), isUp: hasOddOnes && number == 39 ? nil : isUp, problem: isUp ? nil : problem,
                since: since, sinceWall: WallTime(milliseconds: 0), timesUp: 1, timesDown: isUp ? 0 : 1,
                changeWeight: hasOddOnes && number == 38 ? 9_000 : 0, changedAt: ClusterTime(milliseconds: 0))
        }
        let targets = (0..<40).map { number in
            var target = Target(
                name: "t\(number)", address: "t\(number):80", labels: [Target.Label(name: "rack", value: "r\(number / 10)")])
            target.intervalMilliseconds = interval
            return target
        }
        let maintenance = Membership.Maintenance(endMilliseconds: 62_000, reason: "new disk")
        let event = TargetSetEvent(
            kind: .down, count: 10, names: ["t10"], labels: [Target.Label(name: "rack", value: "r1")], problem: .refused,
            clusterTime: ClusterTime(milliseconds: 1_000), wallTime: WallTime(milliseconds: 0))
        var asides = maintained.map { TargetSetChange.Maintained(target: TargetID($0), maintenance: maintenance) }
        if let others {
            let maintenance = Membership.Maintenance(endMilliseconds: others.end, reason: others.reason)
            asides += others.targets.map { TargetSetChange.Maintained(target: TargetID($0), maintenance: maintenance) }
        }
        let targetSet = try #require(
            TargetSet(
                rows: rows, targets: targets, lastID: TargetID(40),
                list: TargetSetChange.ListMark(
                    digest: ListDigest(checksum: 255), source: "a", isByHand: true, wallTime: WallTime(milliseconds: 0)),
                files: NodeMap(),
                maintained: asides, isBlind: isBlind,
                events: [event],
                revision: 9, chain: 0))
        return ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: ClusterTime(milliseconds: 2_000), wallTime: WallTime(milliseconds: 1_000),
            transitions: [], targetSet: targetSet)
    }

    private func question(_ text: String) throws -> TargetsQuestion {
        try TargetsQuestion(
            text.split(separator: "&").map { part in
                let words = part.split(separator: "=", maxSplits: 1).map(String.init)
                return (words[0], words.count > 1 ? words[1] : "")
            })
    }

    private func answer(_ text: String, isBlind: Bool = false) throws -> TargetsDocument {
        try documents.targets(view(isBlind: isBlind), question(text), age: .milliseconds(500))
    }

    @Test func theWorstAreListedFirstAndTheRestIsCounted() throws {
        let found = try answer("limit=12")
        #expect(found.total == 40 && found.targets.count == 12 && !found.isStale)
        #expect(found.targets.map(\.state) == Array(repeating: "down", count: 10) + ["maintenance", "up"])
        let down = try #require(found.targets.first)
        #expect(down.name == "t10" && down.reason == "refused" && down.labels.text == "rack=r1" && down.isUp == false)
        #expect(down.address == "t10:80" && down.probe == "tcp" && down.since == Timestamp(milliseconds: 0) && down.maintenance == nil)
        #expect(down.transitions == [.init(to: "up", count: 1), .init(to: "down", count: 1)] && found.ageSeconds == 0.5)
        #expect(found.targets[10].isUp == true, "the truth underneath the maintenance")
        #expect(found.targets[10].maintenance?.reason == "new disk")
        #expect(found.targets[10].maintenance?.until == Timestamp(milliseconds: 61_000))
    }

    @Test(arguments: [
        ("state=down", 10), ("state=down,maintenance", 11), ("state=up", 29), ("search=t3", 11), ("search=R3", 10), ("label=rack:r3", 10),
        ("label=rack:r3&state=down", 0), ("", 40), ("search=  t3  r0 ", 1), ("search=t12:80", 1), ("search=rack", 0),
    ])
    func aQuestionFilters(text: String, total: Int) throws { #expect(try answer(text).total == total) }

    /// Values may contain colons, as those of ports and addresses do. Names cannot.
    @Test(arguments: [("label=url:db1:5432", "url", "db1:5432"), ("label=rack:", "rack", ""), ("label=a::b", "a", ":b")])
    func aLabelEndsItsNameAtTheFirstColon(text: String, name: String, value: String) throws {
        #expect(try question(text).filter.labels == [Target.Label(name: name, value: value)])
    }

    @Test func eachPartOfAQuestionIsRead() throws {
        var expected = TargetsQuestion()
        #expect(try question("other=x&fold=false") == expected && expected.limit == 100)
        expected.filter = TargetFilter(
            states: [.up, .flapping, .down, .unknown, .maintenance, .flapping],
            labels: [.init(name: "rack", value: "r1"), .init(name: "job", value: "db")])
        expected.words = ["db", "r1"]
        (expected.group, expected.isFolded, expected.limit) = ("rack", true, TargetList.maximumTargets)
        let text = "state=up,down,unknown&state=maintenance,flapping&search=db&search=r1&label=rack:r1&label=job:db&group=rack&fold=true"
        #expect(try question(text + "&limit=20000") == expected)
        #expect(throws: TargetsQuestion.RequestError.self) { try question("limit=20001") }
        #expect(throws: TargetsQuestion.RequestError.self) { try question("label=:x") }
    }

    @Test(arguments: [
        ("state=dead", "state is \"dead\""), ("label=rack", "label is \"rack\""), ("limit=-1", "limit is \"-1\""),
        ("limit=x", "limit is \"x\""),
    ])
    func aMistakeInAQuestionIsNamed(text: String, message: String) throws {
        #expect { try question(text) } throws: { ($0 as? TargetsQuestion.RequestError)?.text.hasPrefix(message) ?? false }
    }

    @Test(arguments: [
        ("state=up", ["t38"], 28), ("state=flapping", ["t38"], 1), ("state=unknown", ["t39"], 1), ("state=down,unknown", ["t10"], 11),
        ("label=rack:r3&label=rack:r1", [], 0), ("search=8:80&search=t3", ["t38"], 1), ("limit=0", [], 40),
    ])
    func aServerThatKeepsChangingIsUpAndOneThatWasNotJudgedIsNot(text: String, first: [String], total: Int) throws {
        let found = try documents.targets(view(hasOddOnes: true), question(text), age: .zero)
        #expect(found.total == total && found.targets.prefix(1).map(\.name) == first)
        for target in found.targets {
            #expect(target.isFlapping == (target.name == "t38") && (target.isUp == nil) == (target.name == "t39"))
            #expect(target.transitions.map(\.count) == [1, target.state == "down" ? 1 : 0])
        }
        let group = try documents.targets(view(hasOddOnes: true), question("group=rack&label=rack:r3"), age: .zero).groups?.first
        #expect(group?.counts == TargetCountsDocument(up: 9, unknown: 1, flapping: 1))
    }

    @Test func groupsAreCountedInsteadOfListed() throws {
        let found = try answer("group=rack&limit=2")
        #expect(found.groups?.map(\.value) == ["r1", "r0"] && found.targets.isEmpty)
        #expect(found.groups?.first?.counts == TargetCountsDocument(down: 10))
        #expect(found.groups?.first?.reason == "refused")
    }

    @Test func aDeadRackIsFoldedIntoOneGroup() throws {
        let found = try answer("state=down,maintenance&fold=true")
        #expect(found.groups?.map(\.value) == ["r1"] && found.targets.map(\.name) == ["t0"] && found.total == 11)
    }

    @Test func aGroupStandsOnlyForTargetsWithItsCauseAndTime() throws {
        let cases: [(view: ClusterHealthView, rows: [String])] = [
            (try view(late: 12), ["9 refused", "t12"]),
            (try view(late: 12, interval: 120_000), ["10 refused"]),
            (try view(problems: [TargetProblem(status: 302)]), ["9 refused", "t10"]),
            (try view(problems: [TargetProblem(.unreachable)]), ["10 refused unreachable"]),
            (try view(problems: (500..<508).map { TargetProblem(status: $0) }), (10..<20).map { "t\($0)" }),
        ]
        for (view, expected) in cases {
            let found = try documents.targets(view, question("state=down&fold=true"), age: .zero)
            let groups = (found.groups ?? []).map { "\($0.folded) \($0.reasons?.joined(separator: " ") ?? $0.reason ?? "")" }
            let rows = groups + found.targets.map(\.name)
            #expect(rows == expected)
        }
    }

    @Test func aRackInMaintenanceIsOneGroupToo() throws {
        let found = try documents.targets(
            view(maintained: Array(21...30) + [40]), question("state=down,maintenance&fold=true"), age: .zero)
        #expect(found.groups?.map(\.value) == ["r1", "r2"] && found.targets.map(\.name) == ["t39"] && found.total == 21)
        #expect(found.groups?.map(\.maintenance?.reason) == [nil, "new disk"] && found.groups?.map(\.folded) == [10, 10])
    }

    /// Its servers were put aside one by one. The first five have the end at second 62 and the reason "new disk".
    @Test(arguments: [(UInt64(62_000), "new disk", true), (62_000, "new fan", false), (90_000, "new disk", false)])
    func aGroupHasAMaintenanceOnlyWhenAllOfItsServersHaveIt(end: UInt64, reason: String, isShared: Bool) throws {
        let view = try view(maintained: Array(21...25), others: (26...30, end, reason))
        let group = try #require(try documents.targets(view, question("state=maintenance&fold=true"), age: .zero).groups?.first)
        let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 61_000), reason: "new disk")
        #expect(group.value == "r2" && group.folded == 10 && group.maintenance == (isShared ? maintenance : nil))
    }

    @Test func aMaintenanceThatIsOverIsNotShown() throws {
        let view = try view(maintained: [], others: (1...2, 2_000, "over"))
        #expect(try documents.targets(view, question("state=maintenance"), age: .zero).total == 0)
        #expect(try documents.targets(view, question(""), age: .zero).targets.allSatisfy { $0.maintenance == nil })
    }

    @Test func withoutSightNothingIsCalledUpOrDown() throws {
        let found = try answer("search=t1", isBlind: true)
        #expect(
            found.isBlind && found.targets.allSatisfy { $0.state == "unknown" && $0.isUp == nil && $0.reason == nil && $0.since == nil })
    }

    @Test func anOldViewSaysSo() throws {
        #expect(try documents.targets(view(), TargetsQuestion(), age: .seconds(4)).isStale)
        #expect(try documents.targets(view(), TargetsQuestion(), age: nil).isStale)
        #expect(documents.targets(ClusterHealthView(), TargetsQuestion(), age: nil).total == 0)
    }

    @Test func aSummaryCountsAndNamesOnlyTheTargetsOfItsScope() throws {
        let view: ClusterHealthView = try view()
        func summary(_ name: String, _ value: String) throws -> TargetsSummaryDocument {
            try #require(documents.targetsSummary(view, TargetScope([Target.Label(name: name, value: value)], in: ViewReading(view))))
        }
        let healthy: TargetsSummaryDocument = try summary("rack", "r0")
        #expect(healthy.scope == "rack=r0" && healthy.counts == TargetCountsDocument(up: 9, maintenance: 1))
        #expect(healthy.down.isEmpty && healthy.groups.isEmpty)
        let one: TargetsSummaryDocument = try summary("member", "t17")
        #expect(one.counts == TargetCountsDocument(down: 1) && one.down == ["t17"] && one.groups.isEmpty)
        #expect(try summary("rack", "r1").groups.isEmpty, "a label that all of them have explains nothing")
    }

    @Test func theExplanationFollowsTheEndOfAMaintenance() throws {
        var view: ClusterHealthView = try view(others: (11...20, 30_000, "new switch"))
        #expect(documents.targetsSummary(view)?.groups.isEmpty == true)
        let later = ClusterTime(milliseconds: 30_000)
        _ = view.apply(
            HealthRound(clusterTime: later, wallTime: WallTime(milliseconds: 30_000), ruleVersion: 0, settings: VerdictSettings()))
        for _ in 0..<2 { #expect(documents.targetsSummary(view)?.groups.map(\.value) == ["r1"]) }
    }

    @Test func theStatusHasASummary() throws {
        let summary = try #require(try documents.targetsSummary(view()))
        #expect(summary.counts == TargetCountsDocument(up: 29, down: 10, maintenance: 1))
        #expect(summary.down.count == TargetsSummaryDocument.maximumItems && summary.groups.map(\.value) == ["r1"])
        #expect(summary.list?.digest == "00000000000000ff" && summary.list?.isByHand == true && summary.revision == 9)
        #expect(summary.list?.source == "a" && summary.list?.at == Timestamp(milliseconds: 0) && !summary.isBlind)
        #expect(summary.down == ["t10", "t11", "t12", "t13", "t14"] && summary.groups.first?.since == Timestamp(milliseconds: 0))
        let odd = try #require(try documents.targetsSummary(view(hasOddOnes: true)))
        #expect(odd.counts == TargetCountsDocument(up: 28, down: 10, unknown: 1, maintenance: 1, flapping: 1))
        let blind = try #require(try documents.targetsSummary(view(isBlind: true)))
        #expect(blind.isBlind && blind.down.isEmpty && blind.counts == TargetCountsDocument(unknown: 39, maintenance: 1))
        #expect(documents.targetsSummary(ClusterHealthView()) == nil)
        let event = try #require(try documents.targetEvents(view().targetSet)?.first)
        #expect(event.event == "down" && event.count == 10 && event.labels.text == "rack=r1" && event.reason == "refused")
        #expect(event.names == ["t10"] && event.at == Timestamp(milliseconds: 0))
        #expect(documents.targetEvents(TargetSet()) == nil)
    }

    @Test(arguments: [
        (TargetSetEvent.Kind.up, "up"), (.down, "down"), (.blind, "blind"), (.sighted, "sighted"), (.list, "list"),
    ])
    func eachKindOfEventHasItsWord(kind: TargetSetEvent.Kind, word: String) throws {
        let event = TargetSetEvent(
            kind: kind, count: 3, names: ["x", "y"], labels: [], problem: nil, clusterTime: ClusterTime(milliseconds: 1),
            wallTime: WallTime(milliseconds: 7))
        let targetSet = try #require(
            TargetSet(
                rows: [], targets: [], lastID: TargetID(1), list: nil, files: NodeMap(), maintained: [], isBlind: false, events: [event],
                revision: 1, chain: 0))
        #expect(documents.targetEvents(targetSet) == [.init(event: word, count: 3, names: ["x", "y"], at: Timestamp(milliseconds: 7))])
    }
}
