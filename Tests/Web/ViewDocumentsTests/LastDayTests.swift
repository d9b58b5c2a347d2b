import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// What the strips of the status page show.
@Suite struct LastDayTests {
    private let documents: Documents = Documents(
        own: testedNode, clusterName: "test", version: testedVersion,
        freshness: ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)

    private func up(_ count: Int) -> String { String(repeating: "u", count: count) }

    @Test func `outages keep their place and length, and so does a maintenance`() throws {
        var history: AutumnHistory = try AutumnHistory()
        for (start, end) in [("12-10T13:05", "12-10T13:07"), ("12-10T15:00", "12-10T17:05")] {
            try history.judge(1, .refused, at: start)
            try history.judge(1, nil, at: end)
        }
        let end: UInt64 = UInt64(try AutumnHistory.wall("12-11T01:00").milliseconds)
        try history.take(.maintain(["old"], Membership.Maintenance(endMilliseconds: end, reason: "")), at: "12-11T00:00")
        for time in ["12-11T01:00", "12-11T12:00"] { try history.apply(TargetSetRound(), at: time) }
        let day: LastDayDocument = try #require(LastDayDocument(ViewReading(history.view)[0], history.view))
        #expect(day.slots == "uu2uuu33332" + up(13) + "mm" + up(22))
        #expect(day.uptime.downSeconds == 127 * 60 && day.uptime.maintenanceSeconds == 3_600 && day.uptime.outages == 2)
        #expect(LastDayDocument(ViewReading(history.view)[1], history.view)?.slots == up(48))
    }

    @Test func `the time before a target was added, and the time without a verdict, are not up`() throws {
        var history: AutumnHistory = try AutumnHistory()
        var change: TargetSetChange = TargetSetChange()
        change.added = [Target(name: "late", address: "late:80", labels: [])]
        try history.apply(TargetSetRound(change: change), at: "12-11T09:00")
        try history.judge(3, nil, at: "12-11T10:10")
        try history.apply(TargetSetRound(), at: "12-11T12:00")
        #expect(LastDayDocument(ViewReading(history.view)[2], history.view)?.slots == String(repeating: "-", count: 42) + "nnnuuu")
    }

    @Test(arguments: [true, false]) func `each list has them only on request`(isWanted: Bool) throws {
        let view: ClusterHealthView = try AutumnHistory().view
        let question: TargetsQuestion = try TargetsQuestion(isWanted ? [("last_day", "true")] : [])
        let expected: [String] = isWanted ? [up(48), up(48)] : []
        let ranked: UptimeDocument = try #require(documents.uptime(view, question, period: try UptimePeriod { _ in nil }))
        #expect(ranked.targets.compactMap(\.lastDay?.slots) == expected)
        #expect(documents.targets(view, question, age: nil).targets.compactMap(\.lastDay?.slots) == expected)
        #expect(documents.grid(view, question).groups.flatMap { $0.lastDays ?? [] }.map(\.slots) == expected)
    }
}
