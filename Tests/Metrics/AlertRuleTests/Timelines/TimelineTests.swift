import Findings
import Foundation
import TestSupport
import Testing

/// The alerts fire when they should and stay quiet when they should, by promtool's own evaluation of the rules.
struct TimelineTests {
    /// What happens to everybody sooner or later.
    static let everyday: Set = [
        "steady", "leader-change", "leader-killed", "quorum-lost-and-back", "quorum-lost-with-failed-scrapes", "rolling-restart-of-three",
        "restart-and-a-failed-scrape", "failed-scrapes", "all-targets-fail", "former-leader-returns", "scrape-in-parts",
        "ten-minutes-without-a-quorum", "cluster-takes-over", "leader-not-scraped", "quorum-lost-then-all", "federated-quorum-lost",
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
        let timelines = Timeline.all.filter { $0.isShared && TimelineTests.everyday.contains($0.name) }
        try expectSuccess(timelines.map(\.withOwnClusters), every: interval)
    }

    @Test("timelines that need a Prometheus of their own", .needs("promtool"), arguments: Timeline.all.filter { !$0.isShared }.map(\.name))
    func theRest(name: String) throws { try expectSuccess(Timeline.all.filter { $0.name == name }, every: 30) }

    @Test(
        .needs("promtool"),
        .enabled(if: ProcessInfo.processInfo.environment["QUORUM_SCRAPE_LABELS"] != nil, "only `make test-versions` runs it"))
    func `The nodes may have the labels that the exporter uses, but for the reserved ones`() throws {
        var timelines: [Timeline] = Timeline.all.filter(\.isShared).map(\.withOwnClusters)
        let labels: [String: String] = World.collidingLabels.filter { !["alertname", "quorum_posted"].contains($0.key) }
        for at in timelines.indices {
            for world in timelines[at].worlds.indices { timelines[at].worlds[world].sharedLabels = labels }
        }
        try expectSuccess(timelines, every: 30)
    }

    private func expectSuccess(_ timelines: [Timeline], every interval: Int) throws {
        try #require(!timelines.isEmpty)
        let checks = ["    promql_expr_test:"] + timelines.flatMap { $0.expectations(every: interval) }
        try Timeline.expectSuccess(timelines, every: interval, checks: checks)
    }

    @Test("a readable example", .needs("promtool"), arguments: Repository.paths(below: "rules/tests", ending: ".yml"))
    func theExampleHolds(path: String) throws {
        let result = try Promtool.run(["test", "rules", path])
        #expect(result.succeeded, "\(result.output)")
    }

    @Test func everyAlertFiresInOneTimelineAndIsQuietInAnother() throws {
        let told: [Set<String>] = try Repository.paths(below: "Tests/Metrics/RuleStories", ending: ".story").map { path in
            let words = try Repository.text(path).matches(of: #/(?:starts|firing \d+) (.*)/#).flatMap { $0.1.split(separator: " ") }
            return Set(words.map { "Quorum" + $0.prefix { $0 != "/" } })
        }
        let fired = Timeline.all.map { Set($0.starts.keys.map(\.name)) } + told
        // The rules of these findings are generated, so `findings.story` tries only some.
        let generated: [String] = FindingKind.ownAlerts.map(\.name)
        for alert in try RulesFile.ours().alerts.map(\.name) where alert != "QuorumWatchdog" && !generated.contains(alert) {
            #expect(fired.contains { $0.contains(alert) }, "\(alert) fires nowhere")
            #expect(fired.contains { !$0.contains(alert) }, "\(alert) is quiet nowhere")
        }
    }

    @Test func theNotationIsPromtools() {
        #expect(Timeline.notation([(0, .value(1)), (1, .value(2)), (3, .gone), (6, .value(-3))]) == "1 2 _ stale _x2 -3")
    }
}
