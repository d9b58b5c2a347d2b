import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ExporterNode

/// `/api/v1/uptime` for whole days.
@Suite struct UptimeReportTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", startedAt: SystemClock.moment(), staleAfter: .seconds(3), startPatience: .seconds(10))
    private let view: ClusterHealthView
    private let day = 86_400.0

    init() throws { view = try AutumnHistory().view }

    private func report(_ query: [String: String]) throws -> UptimeDocument {
        let question = try TargetsQuestion(query.map { ($0, $1) })
        return try #require(documents.uptime(view, question, period: try UptimePeriod { query[$0] }))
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

    @Test func `days and a length exclude each other`() {
        #expect(throws: TargetsQuestion.Mistake.self) { try report(["month": "2026-11", "for": "7d"]) }
    }
}
