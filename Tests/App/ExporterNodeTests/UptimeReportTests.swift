import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ExporterNode

/// `/api/v1/uptime` for whole days, on a history that began on 20 August and ends on 10 December at noon.
@Suite struct UptimeReportTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", startedAt: SystemClock.moment(), staleAfter: .seconds(3), startPatience: .seconds(10))
    private var view = ClusterHealthView()
    private let day = 86_400.0

    init() throws {
        try add("old", at: "08-20T00:00")
        // An outage across the start of November, one that begins with its end, and a target that is added in its middle.
        try judge(1, .refused, at: "10-31T23:00")
        try judge(1, nil, at: "11-01T00:30")
        try add("new", at: "11-21T00:00")
        try judge(1, .refused, at: "11-30T10:00")
        try judge(1, nil, at: "11-30T10:10")
        try judge(1, .refused, at: "12-01T00:00")
        try judge(1, nil, at: "12-01T02:00")
        try apply(RosterRound(), at: "12-10T12:00")
    }

    private mutating func add(_ name: String, at time: String) throws {
        var change = RosterChange()
        change.added = [Target(name: name, address: name + ":80", labels: [Target.Label(name: "team", value: "shop")])]
        try apply(RosterRound(change: change), at: time)
        try judge(view.roster.lastID.rawValue, nil, at: time)
    }

    private mutating func judge(_ target: UInt32, _ problem: TargetProblem?, at time: String) throws {
        try apply(RosterRound(fit: 7, verdicts: [TargetVerdict(target: TargetID(target), problem: problem, places: 7)]), at: time)
    }

    private mutating func apply(_ part: RosterRound, at time: String) throws {
        let wall = try #require(Timestamp("2026-\(time):00Z")).milliseconds
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(wall)), wallTime: WallTime(milliseconds: wall), ruleVersion: 0,
            settings: VerdictSettings())
        round.roster = part
        _ = view.apply(round)
    }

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
