import Alerting
import ClusterHealth
import StatusDocuments
import TestSupport
import Testing

/// The cluster's own alerts against the rules, on the same timelines.
struct BothPathsTests {
    private static let ofOutages: [Alert.Name] = [.serverDown, .mostServersDown, .nodeDown, .serversUnwatched, .probersMissing]
    private static let names: [String] =
        ofOutages.map(\.rawValue) + WarningRow.all.map(\.alert) + ["QuorumProberImpaired", "QuorumMemberStatusUnknown"]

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
                rules.evaluate(ViewReading(view, titles: titles)) { _, _ in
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
        let timeline = Timeline("edits", "Targets have all kinds of trouble, get other settings and move.", minutes: 11, world) {
            $0.worlds[0].keepsDetails = true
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
        #expect(firing[190]?.count == 8 && firing[630]?.count == 9)
        let changed: [Alert]? = firing[190]?.filter { old in firing[630]?.contains { $0.labels == old.labels } != true }
        #expect(changed?.map(\.warning?.kind) == ["flapping"], "only a new owner makes a new alert")
        try Timeline.expectSuccess([timeline], checks: Self.labelChecks(firing, at: [190, 630]))
    }

    @Test(.needs("promtool")) func aSecondOutageInAMassFailureHasItsOwnStartOnBothPaths() throws {
        let lost: [String] = World.rack("r1") + World.rack("r2")
        let timeline = Timeline("again", "Most targets die, and one of them twice.", minutes: 5, World(voters: ["a"]).watching("r1", "r2"))
        {
            $0.worlds[0].keepsDetails = true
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
        try Timeline.expectSuccess([timeline], checks: checks)
    }

    @Test(.needs("promtool")) func bothHaveTheSameLabels() throws {
        let reasons = ["silent", "closed", "unreachable", "name not found", "name server silent", "certificate", "no HTTP", "status 503"]
        let racks = ["r1", "r2", "r3", "r4", "r5"]
        var world = World(voters: ["a", "b", "c"])
        world.servers.set(.up, racks.flatMap(World.rack))
        world.servers.labels = ["r1-1": ["team": "db", "severity": "warning"], "r1-2": ["incident": "own", "quorum_title": "Shop"]]
        world.servers.titles = ["r1-2": "Shop", "r1-3": "r1-3:22 (ssh)"]
        let timeline = Timeline("both", "Targets fail for all reasons, and a site is lost.", minutes: 6, world) {
            $0.at(20) { world in
                for (name, reason) in zip(racks.flatMap(World.rack), reasons) {
                    world.servers.set(World.State(name: "down", up: 0, reason: reason), [name])
                }
                world.kill("c")
                world.set(.down, "c")
                world.servers.labels["r5-3"] = ["quorum_probers": "c,x"]
                world.servers.set(.unknown, ["r5-3"])
            }
            $0.at(140) { $0.servers.labels["r1-1"] = ["team": "web"] }
        }
        let firing = try alerts(in: timeline)
        #expect(firing[300]?.count == 10)
        try Timeline.expectSuccess([timeline], checks: Self.labelChecks(firing, at: [300]))
    }

    /// Expects the rules to have the cluster's labels. The rules lack a warning's settings, and a timeline gives them no findings.
    private static func labelChecks(_ firing: [Int: [Alert]], at moments: [Int]) -> [String] {
        var checks: [String] = ["    promql_expr_test:"]
        for seconds in moments {
            checks += [#"      - expr: ALERTS{cluster="demo"}"#, "        eval_time: \(seconds)s", "        exp_samples:"]
            checks += (firing[seconds] ?? []).filter { $0.name != nil || $0.warning != nil }.map { alert in
                let labels = alert.labels.filter { !ownLabels(of: alert).contains($0.name) && !(alert.warning != nil && $0.isSetting) }
                let pairs: String = labels.map { #"\#($0.name)="\#($0.value)""# }.joined(separator: ",")
                return #"          - {value: 1, labels: 'ALERTS{alertstate="firing",\#(pairs)}'}"#
            }
        }
        return checks
    }
}
