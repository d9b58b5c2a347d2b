import Alerting
import ClusterHealth
import Foundation
import StatusDocuments
import TestSupport
import Testing

/// The cluster's own alerts against the rules, on the same timelines.
struct BothPathsTests {
    private static let ofOutages: [Alert.Name] = [.serverDown, .mostServersDown, .nodeDown, .serversUnwatched, .probersMissing]
    private static let names: [String] =
        ofOutages.map(\.rawValue) + WarningRow.all.map(\.alert) + ["QuorumProberImpaired", "QuorumMemberStatusUnknown"]

    /// The timeline that compares texts kills one of three voters.
    private static var withoutTolerance: ClusterStanding {
        let cluster: ClusterDocument = ClusterDocument(name: "c")
        let status: StatusDocument = StatusDocument(
            node: MemberDocument(member: "a", id: "1", address: "", webURL: ""), cluster: cluster, version: "", role: "leader", term: 1,
            commitIndex: 1, appliedIndex: 1, lastLogIndex: 1, failureTolerance: 0, isReady: true, isServing: true, peers: [], members: [])
        return ClusterStanding(status, ViewDocument(cluster: cluster, leader: nil, term: 1, index: 1, roundAt: nil, members: [], links: []))
    }

    /// The rules tell only the outages of targets apart.
    private static func ownLabels(of alert: Alert) -> [String] {
        ["sender", "quorum_cluster_id"] + (alert.name == .serverDown ? [] : ["since"])
    }

    /// The alerts at every fifth second. Each leader starts with nothing but what the former one has left in Alertmanager.
    private func alerts(in timeline: Timeline) throws -> [Int: [Alert]] {
        var (world, steps) = (timeline.worlds[0], timeline.steps.sorted { $0.seconds < $1.seconds }[...])
        var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a:10310")
        sender.labels = [Target.Label(name: "cluster", value: "demo"), Target.Label(name: "job", value: "quorum")]
        sender.sendsWarnings = true
        var former: ClusterHealthView?
        var (rules, leader, firing) = (AlertRules(sender), String?.none, [Int: [Alert]]())
        for seconds in stride(from: 0, through: timeline.minutes * 60, by: Timeline.grid) {
            while let step = steps.first, step.seconds <= seconds {
                world.advance(to: step.seconds)
                step.change(&world)
                world.advance(to: step.seconds)
                steps.removeFirst()
            }
            world.advance(to: seconds)
            if let (view, titles) = try world.view(at: seconds, after: former) {
                former = view
                if case let name = world.nodes.first(where: \.servesView)?.name, name != leader {
                    let left = rules.firing
                    (rules, leader) = (AlertRules(sender), name)
                    rules.adopt(left)
                }
                let isProbed: Bool = world.nodes.contains { $0.servesView && $0.probesWithoutResult > 0 }
                rules.evaluate(view, titles: titles, standing: Self.withoutTolerance) { _, _ in
                    isProbed ? OwnProbes(recent: RecentProbes(), certificates: nil, thresholds: WarningThresholds()) : nil
                }
            }
            firing[seconds] = rules.firing.filter { Self.names.contains($0.labels["alertname"]) }
        }
        return firing
    }

    /// `TimelineTests` holds the rules to the same expectations.
    @Test(
        arguments: (Timeline.ofServers + Timeline.ofMembers + Timeline.ofProbers + Timeline.ofQuorums + Timeline.ofMissingData).filter {
            $0.worlds.count == 1
        }.map(\.name))
    func theClusterRaisesWhatTheTimelineExpectsOfTheRules(name: String) throws {
        let timeline = try #require(Timeline.all.first { $0.name == name })
        let firing = try alerts(in: timeline)
        func words(_ alert: Alert) -> String { "\(alert.labels["alertname"]) \(alert.labels.first { $0.name == "member" }?.value ?? "")" }
        func words(_ alerts: [Timeline.Alert]) -> [String] {
            alerts.filter { Self.names.contains($0.name) }.map { "\($0.name) \($0.member ?? "")" }.sorted()
        }
        let starts = firing.flatMap { seconds, alerts in
            alerts.filter { alert in firing[seconds - Timeline.grid]?.contains { $0.labels == alert.labels } != true }.map(words)
        }
        #expect(starts.sorted() == words(timeline.starts.flatMap { Array(repeating: $0.key, count: $0.value) }))
        for (seconds, expected) in timeline.moments + timeline.notifications.map({ ($0.event + 35, $0.alerts) }) {
            #expect(firing[seconds - seconds % Timeline.grid]?.map(words).sorted() == words(expected), "at \(seconds) s")
        }
    }

    @Test(.needs("promtool")) func bothKeepTheSameLabelsThroughEdits() throws {
        let world: World = World(voters: ["a", "b", "c"]).watching("r1", "r2")
        let timeline = Timeline("edits", "Targets have all kinds of trouble, get other settings and move.", minutes: 9, world) {
            $0.at(20) { world in
                world.servers.set(.down, ["r1-1"])
                world.servers.warnings = ["r1-2": ["slow", "partial", "fallback"], "r1-3": ["unreliable", "certificate"]]
                (world.servers.flapping, world.servers.probers) = (["r2-1"], ["c": "isolated"])
                world.servers.labels = [
                    "r1-1": ["quorum_title": "Old"], "r1-2": ["quorum_slow_above": "1s", "incident": "own", "severity": "critical"],
                    "r1-3": ["severity": "info"],
                ]
            }
            $0.at(200) { world in
                world.servers.labels["r1-1"] = ["quorum_title": "New", "quorum_public": "true", "quorum_probers": "a,b"]
                world.servers.labels["r1-2"]?["quorum_slow_above"] = nil
                world.servers.labels["r1-3"]?["quorum_alert_for"] = "10m"
                world.servers.labels["r2-1"] = ["team": "db", "quorum_group": "Shop"]
                world.servers.addresses["r1-1"] = "elsewhere:22"
            }
            $0.at(300) { $0.elect("b", term: 2) }
            $0.at(360) { $0.servers.isBlind = true }
        }
        let firing: [Int: [Alert]] = try alerts(in: timeline)
        #expect(firing[190]?.count == 8 && firing[530]?.count == 9)
        let changed: [Alert]? = firing[190]?.filter { old in firing[530]?.contains { $0.labels == old.labels } != true }
        #expect(changed?.map(\.warning?.kind) == ["flapping"], "only a new owner makes a new alert")
        var checks: [String] = ["    promql_expr_test:"]
        for seconds in [190, 530] {
            checks += [#"      - expr: ALERTS{cluster="demo"}"#, "        eval_time: \(seconds)s", "        exp_samples:"]
            checks += (firing[seconds] ?? []).map { alert in
                let labels = alert.labels.filter { !Self.ownLabels(of: alert).contains($0.name) }.map {
                    #"\#($0.name)="\#($0.value)""#
                }
                return #"          - {value: 1, labels: 'ALERTS{alertstate="firing",\#(labels.joined(separator: ","))}'}"#
            }
        }
        try withTemporaryFolder { folder in
            let text = try Timeline.text([timeline], rules: Repository.url("rules/quorum.rules.yml").path, every: 30, checks: checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }

    @Test(.needs("promtool")) func aSecondOutageInAMassFailureHasItsOwnStartOnBothPaths() throws {
        let lost: [String] = World.rack("r1") + World.rack("r2")
        let timeline = Timeline("again", "Most targets die, and one of them twice.", minutes: 5, World(voters: ["a"]).watching("r1", "r2"))
        {
            for (seconds, state, names) in [(20, World.State.down, lost), (90, .up, ["r1-1"]), (130, .down, ["r1-1"])] {
                $0.at(seconds) { world in
                    for name in names { world.servers.incidents[name] = 20 }
                    world.servers.set(state, names)
                }
            }
        }
        let firing: [Int: [Alert]] = try alerts(in: timeline)
        let starts: [Int: String] = [80: "1970-01-01 00:00:20 UTC", 250: "1970-01-01 00:02:10 UTC"]
        var checks: [String] = ["    promql_expr_test:"]
        for (seconds, since) in starts {
            #expect(firing[seconds]?.filter { $0.labels["member"] == "r1-1" }.map { $0.labels["since"] } == [since])
            checks += [
                #"      - expr: count by (since) (ALERTS{alertname="QuorumServerDown",member="r1-1"})"#, "        eval_time: \(seconds)s",
            ]
            checks += [#"        exp_samples: [{value: 1, labels: '{since="\#(since)"}'}]"#]
        }
        try withTemporaryFolder { folder in
            let text = try Timeline.text([timeline], rules: Repository.url("rules/quorum.rules.yml").path, every: 30, checks: checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }

    /// The cluster knows settings by their prefix, and PromQL only by name.
    @Test func theRulesKeepEverySetting() throws {
        let paths: [String] = ["Probing/WatchList", "App/TargetAudits", "Web/ViewDocuments", "App/ExporterNode/Watching"].flatMap {
            Repository.paths(below: "Sources/" + $0, ending: ".swift")
        }
        let settings: Set<Substring> = Set(try paths.flatMap { try Repository.text($0).matches(of: #/"(quorum_\w+)"/#).map(\.1) })
            .union([Target.probersLabel[...], Dependencies.label[...], OwnHolds.label[...]])
        let lists = try Repository.text("rules/quorum.rules.yml").matches(of: #/group_left \((\s+quorum_title[^)]+)\)/#)
        #expect(lists.map { Set($0.1.matches(of: #/\w+/#).map(\.0)) } == [settings, settings])
    }

    @Test(.needs("promtool")) func bothHaveTheSameLabelsAndTexts() throws {
        let reasons = ["silent", "closed", "unreachable", "name not found", "name server silent", "certificate", "no HTTP", "status 503"]
        let racks = ["r1", "r2", "r3", "r4", "r5"]
        var world = World(voters: ["a", "b", "c"])
        world.servers.set(.up, racks.flatMap(World.rack))
        world.servers.labels = ["r1-1": ["team": "db", "severity": "warning"], "r1-2": ["incident": "own", "quorum_title": "Shop"]]
        world.servers.titles = ["r1-2": "Shop", "r1-3": "r1-3:22 (ssh)"]
        let timeline = Timeline("both", "Targets fail for all reasons, then most do.", minutes: 6, world) {
            $0.at(20) { world in
                for (name, reason) in zip(racks.flatMap(World.rack), reasons) {
                    world.servers.set(World.State(name: "down", up: 0, reason: reason), [name])
                }
                world.kill("c")
                world.set(.down, "c")
                world.servers.labels["r5-3"] = ["quorum_probers": "c,x"]
                world.servers.set(.unknown, ["r5-3"])
            }
            $0.at(140) { world in
                world.servers.set(.down, World.rack("r4"))
                world.servers.incidents = ["r4-1": 130, "r4-2": 130, "r4-3": 130]
                world.servers.labels["r1-1"] = ["team": "web"]
            }
        }
        let firing = try alerts(in: timeline)
        #expect(firing[120]?.count == 10 && firing[300]?.count == 14)
        func values(_ labels: [Target.Label], without: [String]) -> [String: String] {
            Dictionary(uniqueKeysWithValues: labels.filter { !without.contains($0.name) }.map { ($0.name, $0.value) })
        }
        var tests: [[String: Any]] = []
        for seconds in [120, 300] {
            for name in [Alert.Name.serverDown, .mostServersDown, .nodeDown, .probersMissing] {
                let expected = (firing[seconds] ?? []).filter { $0.name == name }.map { alert in
                    let own: [String] = ["cause", "down_since", "failed_group", "failed_group_size", "failed_group_all"]
                    var texts = values(alert.annotations, without: own + (name == .mostServersDown ? ["description"] : []))
                    if name == .serverDown {
                        texts["external_labels"] = ""
                        // Only the cluster knows the present cause.
                        texts["description"]? += "\nThis was the first cause. The status page has the present one."
                    }
                    return [
                        "exp_labels": values(alert.labels, without: ["alertname"] + Self.ownLabels(of: alert)), "exp_annotations": texts,
                    ]
                }
                tests.append(["eval_time": "\(seconds)s", "alertname": name.rawValue, "exp_alerts": expected])
            }
        }
        // Which of many equal reasons and targets that one names is up to Prometheus.
        let rules = try Repository.text("rules/quorum.rules.yml")
            .replacing(#/(?s) +description: \|-\n +\{\{ \$all .*?\n(?= +runbook_url)/#, with: "")
        let json = String(decoding: try JSONSerialization.data(withJSONObject: tests, options: .withoutEscapingSlashes), as: UTF8.self)
        try withTemporaryFolder { folder in
            try rules.write(to: folder.appending(path: "rules.yml"), atomically: true, encoding: .utf8)
            let text = try Timeline.text([timeline], rules: "rules.yml", every: 30, checks: ["    alert_rule_test: " + json])
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }
}
