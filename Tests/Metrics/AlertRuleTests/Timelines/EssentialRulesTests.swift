import Foundation
import TestSupport
import Testing

/// `rules/essential.yml` as it is, by promtool's evaluation.
struct EssentialRulesTests {
    private typealias Alert = Timeline.Alert

    private static let outages: [Alert] = [Alert("QuorumNodeDown", member: "d"), Alert("QuorumServerDown", member: "r1-1")]

    /// A member and a target are down for a quarter of an hour. Each alerts once, whatever the story adds.
    private static func outage(_ name: String, story: (inout Timeline) -> Void) -> Timeline {
        Timeline(name, name, World(voters: ["a", "b", "c"], others: ["d"]).watching("r1")) { timeline in
            timeline.worlds[0].nodeLabels = ["pod"]
            for (seconds, state) in [(60, World.State.down), (1_000, .up)] {
                timeline.at(seconds) { ($0.states["d"], $0.servers.states["r1-1"]) = (state, state) }
            }
            for alert in outages { timeline.fires(alert) }
            timeline.moments = [(80, []), (160, outages), (990, outages), (1_120, [])]
            story(&timeline)
        }
    }

    private static let own: [Timeline] = [
        outage("former-leader-returns") { timeline in
            for (term, leader) in [(2, "b"), (3, "a"), (4, "c"), (5, "a")] { timeline.at(term * 225) { $0.elect(leader, term: term) } }
        },
        outage("scrape-in-parts") {
            $0.worlds[0].decisionDelay = 20
            $0.at(300) { $0.decisionDelay = 30 }
            $0.at(500) { $0.elect("b", term: 2) }
        },
        outage("ten-minutes-without-a-quorum") {
            $0.at(200) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(800) {
                $0.revive("a", "b")
                $0.elect("c", term: 2)
            }
            $0.fires(Alert("QuorumNoLeader"))
        },
        outage("cluster-takes-over") {
            $0.at(300) { $0.change { $0.further["quorum_alerts_delivering"] = 1 } }
            $0.at(400) { $0.servers.set(.down, ["r1-2"]) }
        },
        Timeline("old-leader", "The leader exports no decisions.", World(voters: ["a"])) {
            $0.at(300) { $0.servers.hasOlderLeader = true }
            $0.fires(Alert("QuorumLeaderTooOld"))
        },
    ]

    /// Timelines of the full rules, in which the alerts that both files have must start as often.
    private static let shared: Set<String> = [
        "leader-change", "leader-killed", "leader-not-scraped", "clocks-off", "founded-again", "failed-scrapes", "all-restarted-at-once",
        "quorum-lost-then-all", "quorum-lost-with-failed-scrapes", "quorum-lost-and-the-survivor-restarts", "samples-late",
        "federated-quorum-lost", "federated-all-die", "member-stopped",
    ]

    @Test(.needs("promtool"), arguments: [15, 60])
    func `Each outage fires and resolves once`(interval: Int) throws {
        let path: String = Repository.root.appending(path: "rules/essential.yml").path
        let names: [String] = RulesFile(try Repository.text("rules/essential.yml")).alerts.map(\.name)
        var timelines: [Timeline] = Timeline.all.filter { Self.shared.contains($0.name) }
        try #require(timelines.count == Self.shared.count)
        for at in timelines.indices {
            timelines[at].starts = timelines[at].starts.filter { names.contains($0.key.name) }
            (timelines[at].moments, timelines[at].notifications) = ([], [])
        }
        timelines = (timelines + Self.own).map(\.withOwnClusters)
        try withTemporaryFolder { folder in
            let checks: [String] = ["    promql_expr_test:"] + timelines.flatMap { $0.expectations(every: interval) }
            let text: String = try Timeline.text(timelines, rules: path, every: interval, checks: checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result: Promtool.Result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }

    @Test func `The file records nothing, and has the names of the full rules`() throws {
        let text: String = try Repository.text("rules/essential.yml")
        let file: RulesFile = RulesFile(text)
        #expect(file.records.isEmpty)
        #expect(!text.contains(#/\bquery\b/#))
        #expect(Set(file.alerts.map(\.name)).subtracting(try RulesFile.ours().alerts.map(\.name)) == ["QuorumLeaderTooOld"])
        for rule in file.rules { #expect(Query(text: rule.expression).mistakes(.ours, records: []) == [], "\(rule.name)") }
    }
}
