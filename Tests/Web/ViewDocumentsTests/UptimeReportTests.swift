import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// `/api/v1/uptime` for whole days.
@Suite struct UptimeReportTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", version: testedVersion,
        freshness: ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)
    private var history: AutumnHistory
    private let day = 86_400.0

    init() throws { history = try AutumnHistory() }

    private func report(_ query: [String: String]) throws -> UptimeDocument {
        let question = try TargetsQuestion(query.map { ($0, $1) })
        return try #require(documents.uptime(history.view, question, period: try UptimePeriod { query[$0] }, listsOutages: true))
    }

    @Test func `a month has the downtime within it, and the outages that began in it`() throws {
        let found = try report(["month": "2026-11"])
        #expect([found.from, found.to, found.window] == ["2026-11-01", "2026-11-30", "30d"])
        #expect(found.periodSeconds == 30 * day && found.coveredSeconds == nil)
        #expect(found.targets.map(\.name) == ["old", "new"])
        #expect(found.targets.map(\.uptime.downSeconds) == [2_400, 0])
        #expect(found.targets.map(\.uptime.upSeconds) == [30 * day - 2_400, 10 * day])
        #expect(found.targets.map(\.uptime.outages) == [1, 0])
        #expect(try report(["month": "2026-11", "group": "team"]).groups?.map(\.uptime) == [found.uptime])
    }

    @Test func `the days of a report add up to it`() throws {
        let days = try (1...30).map { "2026-11-" + ($0 < 10 ? "0" : "") + "\($0)" }.map { try report(["from": $0, "to": $0]).uptime }
        let month = try report(["month": "2026-11"]).uptime
        #expect(days.map(\.downSeconds) == [1_800] + repeatElement(0, count: 28) + [600])
        #expect(days.map(\.upSeconds).reduce(0, +) == month.upSeconds)
    }

    @Test(arguments: [("2026-12", 9.5), ("2026-09", 19), ("2026-08", 0), ("2027-01", 0), ("0000-01", 0), ("9999-12", 0)])
    func `a month that the history covers in part says how much`(month: String, days: Double) throws {
        let found = try report(["month": month])
        #expect(found.coveredSeconds == days * day)
        #expect((found.uptime.ratio == nil) == (days == 0))
    }

    @Test func `the longest outages are those that reach into the period`() throws {
        let found = try report(["month": "2026-11", "group": "team"])
        #expect(
            found.longestOutages?.map { "\($0.outage.start.date) \($0.outage.downSeconds)" } == ["2026-10-31 5400.0", "2026-11-30 600.0"])
        #expect(found.targetsWithLostOutages == 0)
        #expect(try report(["month": "2026-11", "search": "new"]).longestOutages == [])
    }

    @Test mutating func `targets that were down together share a row, and dropped outages are mentioned`() throws {
        for minute in 10..<34 { try history.judge(1, minute % 2 == 0 ? .refused : nil, at: "12-10T12:\(minute)") }
        for target: UInt32 in [1, 2] { try history.judge(target, .refused, at: "12-10T13:00") }
        try history.apply(TargetSetRound(), at: "12-10T14:00")
        let found = try report(["for": "24h"])
        #expect(found.longestOutages?.map(\.targets) == [2] + Array(repeating: 1, count: 9))
        #expect(found.longestOutages?.first?.titles == ["Shop (new)", "Shop (old)"] && found.longestOutages?.first?.outage.end == nil)
        #expect(found.targetsWithLostOutages == 1)
        #expect(try report(["from": "2026-11-02", "to": "2026-11-29"]).targetsWithLostOutages == 0)
        // That day's outage began in October.
        #expect(try report(["from": "2026-11-01", "to": "2026-11-01"]).targetsWithLostOutages == 1)
    }

    @Test func `days and a length exclude each other`() {
        #expect(throws: TargetsQuestion.RequestError.self) { try report(["month": "2026-11", "for": "7d"]) }
    }
}
