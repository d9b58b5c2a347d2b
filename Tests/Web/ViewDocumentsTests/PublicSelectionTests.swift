import ClusterHealth
import PublicPage
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

@Suite struct PublicSelectionTests {
    private var history: AutumnHistory

    init() throws { history = try AutumnHistory() }

    private func document(isStale: Bool = false, showsDegraded: Bool = false) throws -> PublicDocument {
        let view = history.view
        return PublicSelection(view.targetSet.targets).document(
            ViewReading(view), isStale: isStale, staleAfter: .seconds(60), showsDegraded: showsDegraded)
    }

    private mutating func maintainOld(from start: String, to end: String) throws {
        let maintenance = Membership.Maintenance(endMilliseconds: UInt64(try AutumnHistory.wall(end).milliseconds), reason: "by hand")
        try history.take(.maintain(["old"], maintenance), at: start)
    }

    @Test func `each day has its letter and its downtime`() throws {
        let targets = try document().targets
        let old = [("u", 49), ("d", 2), ("u", 28), ("d", 2), ("u", 9)].map { String(repeating: $0.0, count: $0.1) }.joined()
        let new = String(repeating: "-", count: 70) + String(repeating: "u", count: 20)
        #expect(targets.map(\.days) == [old, new])
        #expect(targets[0].downSeconds.filter { $0 > 0 } == [3_600, 1_800, 600, 7_200])
        #expect(targets[0].downSeconds.firstIndex(of: 3_600) == 49)
        #expect(try document().validSeconds == 85)
    }

    @Test func `the outages are those of the last 90 days`() throws {
        let outages = try document().targets[0].outages.map { "\($0.start.date) \($0.end?.date ?? "")" }
        #expect(outages == ["2026-12-01 2026-12-01", "2026-11-30 2026-11-30", "2026-10-31 2026-11-01"])
    }

    @Test func `a badge has the worst of the targets with its title, and names a short history`() throws {
        var targets = try document().targets
        func uptime() -> String? {
            let document = PublicDocument(updatedAt: nil, isStale: false, staleAfter: .zero, targets: targets)
            #expect(Badge(stateOf: .title("Shop"), in: document)?.svg.contains("Shop: down<") == true)
            return Badge(uptimeOf: .title("Shop"), for: "30d", days: 30, in: document)?.svg
        }
        targets[1].state = .down
        #expect(uptime()?.contains("Shop: 99.69% in 30d<") == true)
        targets.removeFirst()
        #expect(uptime()?.contains("Shop: 100.00% in 20d<") == true)
    }

    @Test(arguments: [("12:00", "15:00"), ("12:03", "15:00"), ("12:05", "15:00"), ("12:06", "12:05")])
    mutating func `maintenance lasts through the plans that take over`(start: String, end: String) throws {
        try maintainOld(from: "12-10T12:00", to: "12-10T12:05")
        for (name, from, to) in [("old", start, "14:00"), ("old", "14:00", "15:00"), ("new", "14:30", "16:00"), ("old", "15:01", "17:00")] {
            let times = try [from, to].map { try AutumnHistory.wall("12-10T" + $0) }
            try history.take(.plan(MaintenancePlan(subject: .target(name), start: times[0], end: times[1], reason: "")), at: "12-10T12:00")
        }
        #expect(try document().targets.map(\.maintenanceUntil) == [Timestamp("2026-12-10T\(end):00Z"), nil])
    }

    @Test mutating func `an outage that runs into maintenance is as long as the day's downtime`() throws {
        try history.judge(1, .refused, at: "12-10T12:01")
        try maintainOld(from: "12-10T12:02", to: "12-10T14:00")
        try history.judge(1, nil, at: "12-10T13:00")
        let target = try document().targets[0]
        #expect([target.outages.first?.downSeconds, target.downSeconds.last] == [60, 60])
    }

    @Test(arguments: [(TargetWarnings.unreliable, true), (.slow, true), (.partial, false), (.certificate, false)])
    mutating func `only what customers feel is degraded, and only by the flag`(kind: TargetWarnings, isDegraded: Bool) throws {
        var (round, warnings) = (TargetSetRound(), ClusterWarnings())
        warnings.targets = [ClusterWarnings.Item(target: TargetID(1), kinds: kind, raisedAt: ClusterTime(milliseconds: 0))]
        round.warnings = warnings
        try history.apply(round, at: "12-10T12:00")
        #expect(try document(showsDegraded: true).targets.map(\.isDegraded) == [isDegraded, false])
        #expect(try document(showsDegraded: true).targets.map(\.state) == [.up, .up])
        #expect(try document(isStale: true, showsDegraded: true).targets.map(\.isDegraded) == [false, false])
        #expect(try document().targets.map(\.isDegraded) == [nil, nil])
        try history.judge(1, .refused, at: "12-10T12:00")
        #expect(try document(showsDegraded: true).targets[0].isDegraded == false)
    }

    @Test mutating func `a flapping target is degraded`() throws {
        for number in 0..<20 { try history.judge(2, number % 2 == 0 ? .refused : nil, at: "12-10T12:00") }
        #expect(try document(showsDegraded: true).targets.map(\.isDegraded) == [false, true])
    }

    @Test func `texts are in dictionary order`() {
        let texts = [
            "", "api", "Ärzte", "Bank", "db 9", "db 010", "db 11", "Éclair", "eu", "Łódź", "Maße", "Mast", "Web", "web", "Zoo", "東京",
        ]
        #expect(texts.reversed().map(DictionaryKey.init).sorted().map(\.text) == texts)
    }

    @Test func `targets beyond the limit are counted`() {
        let labels = [("quorum_public", "true"), ("quorum_title", "Shop")].map(Target.Label.init)
        let targets = (0..<502).map { Target(name: "t\($0)", address: "t:80", labels: labels) }
        #expect(PublicSelection(targets).warnings == ["the public page leaves out t500 and 1 more: the page has room for 500"])
    }
}
