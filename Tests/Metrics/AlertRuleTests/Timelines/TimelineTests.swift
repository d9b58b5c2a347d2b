import Foundation
import TestSupport
import Testing

/// The alerts fire when they should and stay quiet when they should, by promtool's own evaluation of the rules.
struct TimelineTests {
    /// What happens to everybody sooner or later.
    static let everyday: Set = [
        "steady", "leader-change", "leader-killed", "quorum-lost-and-back", "quorum-lost-with-failed-scrapes", "rolling-restart-of-three",
        "restart-and-a-failed-scrape", "failed-scrapes", "all-targets-fail",
    ]

    /// promtool uses one core. All timelines in one run would keep `make test` waiting for minutes after the other tests.
    static let parts = 4

    @Test(.needs("promtool"), arguments: 0..<parts)
    func theAlertsFireAsTheTimelinesSay(part: Int) throws {
        let timelines = Timeline.all.filter(\.isShared).enumerated().filter { $0.offset % TimelineTests.parts == part }
        try expectSuccess(timelines.map(\.element.withOwnClusters), every: 30)
    }

    @Test(.needs("promtool"), arguments: [15, 60])
    func `The everyday timelines hold at other scrape intervals`(interval: Int) throws {
        var timelines = Timeline.all.filter { $0.isShared && TimelineTests.everyday.contains($0.name) }
        // Restarts and scrapes are both a minute apart, so every scrape for three minutes finds a voter down.
        if interval == 60, let restart = timelines.firstIndex(where: { $0.name == "rolling-restart-of-three" }) {
            timelines[restart].fires(Timeline.Alert("QuorumAtRisk"))
        }
        try expectSuccess(timelines.map(\.withOwnClusters), every: interval)
    }

    @Test("timelines that need a Prometheus of their own", .needs("promtool"), arguments: Timeline.all.filter { !$0.isShared }.map(\.name))
    func theRest(name: String) throws { try expectSuccess(Timeline.all.filter { $0.name == name }, every: 30) }

    @Test(
        .needs("promtool"),
        .enabled(if: ProcessInfo.processInfo.environment["QUORUM_SCRAPE_LABELS"] != nil, "only `make test-prometheus3-rules` runs it"))
    func `The nodes may have every label that the exporter uses`() throws {
        // Version 0.1.0 exports nothing that tells a target's `severity` from a node's, so its successor restarts the alerts.
        var timelines: [Timeline] = Timeline.all.filter { $0.isShared && $0.name != "older-leader" }.map(\.withOwnClusters)
        for at in timelines.indices {
            for world in timelines[at].worlds.indices { timelines[at].worlds[world].sharedLabels = World.collidingLabels }
        }
        try expectSuccess(timelines, every: 30)
    }

    private func expectSuccess(_ timelines: [Timeline], every interval: Int) throws {
        try #require(!timelines.isEmpty)
        var rules = try Repository.text("rules/quorum.rules.yml")
        // What the header of the file tells those who scrape more slowly.
        if interval > 30 { rules = rules.replacing("35s", with: "\(interval + 5)s") }
        try withTemporaryFolder { folder in
            try RulesFile.withoutTexts(RulesFile(rules).rules).write(
                to: folder.appending(path: "rules.yml"), atomically: true, encoding: .utf8)
            let checks = ["    promql_expr_test:"] + timelines.flatMap { $0.expectations(every: interval) }
            let text = try Timeline.text(timelines, rules: "rules.yml", every: interval, checks: checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }

    @Test func theHeaderSaysWhatToChangeForSlowerScrapes() throws {
        let rules = try Repository.text("rules/quorum.rules.yml")
        #expect(rules.contains("at 60 s, write `65s`"))
        #expect(rules.components(separatedBy: "35s").count > 3, "nothing is left to change")
    }

    @Test("a readable example", .needs("promtool"), arguments: Repository.paths(below: "rules/tests", ending: ".yml"))
    func theExampleHolds(path: String) throws {
        let result = try Promtool.run(["test", "rules", path])
        #expect(result.succeeded, "\(result.output)")
    }

    @Test func everyAlertFiresInOneTimelineAndIsQuietInAnother() throws {
        let told: [Set<String>] = try Repository.paths(below: "Tests/Metrics/RuleStories", ending: ".story").map { path in
            let words = try Repository.text(path).matches(of: #/starts (.*)/#).flatMap { $0.1.split(separator: " ") }
            return Set(words.map { "Quorum" + $0.prefix { $0 != "/" } })
        }
        let fired = Timeline.all.map { Set($0.starts.keys.map(\.name)) } + told
        for alert in try RulesFile.ours().alerts.map(\.name) where alert != "QuorumWatchdog" {
            #expect(fired.contains { $0.contains(alert) }, "\(alert) fires nowhere")
            #expect(fired.contains { !$0.contains(alert) }, "\(alert) is quiet nowhere")
        }
    }

    @Test func theNotationIsPromtools() {
        #expect(Timeline.notation([(0, .value(1)), (1, .value(2)), (3, .gone), (6, .value(-3))]) == "1 2 _ stale _x2 -3")
    }
}
