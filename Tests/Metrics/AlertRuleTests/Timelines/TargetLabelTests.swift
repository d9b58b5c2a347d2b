import TestSupport
import Testing

/// The whole label set of target alerts, which decides their identity and their route.
struct TargetLabelTests {
    private let cluster = World(voters: ["a", "b", "c"]).watching("r1", "r2")

    @Test(.needs("promtool")) func alertsHaveTheLabelsOfTheirTargetUnderAnyLeader() throws {
        let timeline = Timeline("labels", "The leader changes, and then the owner of a target that is down.", minutes: 14, cluster) {
            $0.at(0) { world in
                world.nodeLabels = ["pod", "host"]
                world.servers.labels = ["r1-1": ["team": "db", "severity": "warning"], "r2-1": ["severity": "critical", "row": "3"]]
                world.servers.labels["r2-2"] = ["severity": "info"]
                (world.servers.certificates, world.servers.flapping) = (["r2-1": 86_400], ["r2-2"])
                world.servers.incidents["r1-1"] = 10
                world.servers.warnings = ["r2-1": ["slow"], "r2-2": ["unreliable"]]
                world.servers.titles = ["r1-1": "Orders", "r2-1": "Shop", "r2-2": "Search"]
            }
            $0.at(400) { $0.servers.titles["r1-1"] = "Order database" }
            $0.at(20) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(300) { $0.elect("b", term: 2) }
            $0.at(720) { $0.servers.labels["r1-1"] = ["team": "web"] }
        }
        let others = [
            #"alertname="QuorumServerCertificateEnds",member="r2-1",rack="r2",row="3",severity="warning""#,
            #"alertname="QuorumServerFlapping",member="r2-2",rack="r2",severity="info""#,
            #"alertname="QuorumServerSlow",member="r2-1",rack="r2",row="3",severity="warning""#,
            #"alertname="QuorumServerUnreliable",member="r2-2",rack="r2",severity="info""#,
        ]
        let target = down("r1-1", since: 20, incident: 10)
        try expect(
            timeline,
            [700: others + [target + #",team="db",severity="warning""#], 830: others + [target + #",team="web",severity="critical""#]])
    }

    @Test(.needs("promtool")) func aMassFailureHasOneIncidentAndOneSince() throws {
        let lost = World.rack("r1") + ["r2-1"]
        let timeline = Timeline("mass", "Most targets fail one by one, and none of them pages.", minutes: 3, cluster) { timeline in
            timeline.worlds[0].keepsDetails = true
            for (position, name) in lost.enumerated() {
                timeline.worlds[0].servers.incidents[name] = 10
                timeline.worlds[0].servers.labels[name] = ["severity": "warning"]
                timeline.at(10 + position) { $0.servers.set(.down, [name]) }
            }
        }
        let alerts = lost.map { down($0, since: 10, incident: 10) } + [#"alertname="QuorumMostServersDown",incident=\#(time(10))"#]
        try expect(timeline, [90: alerts.map { $0 + #",severity="warning""# }])
    }

    private func time(_ second: Int) -> String { "\"1970-01-01 00:00:\(second) UTC\"" }

    private func down(_ name: String, since: Int, incident: Int) -> String {
        #"alertname="QuorumServerDown",member="\#(name)",address="\#(name):22",rack="\#(name.prefix(2))",reason="refused","#
            + "since=\(time(since)),incident=\(time(incident))"
    }

    /// - Parameter firing: the labels of all alerts that fire, by second.
    private func expect(_ timeline: Timeline, _ firing: [Int: [String]]) throws {
        var checks = ["    promql_expr_test:"]
        for (second, alerts) in firing {
            checks += [#"      - expr: ALERTS{cluster="demo"}"#, "        eval_time: \(second)s", "        exp_samples:"]
            checks += alerts.map { #"          - {value: 1, labels: 'ALERTS{alertstate="firing",cluster="demo",job="quorum",\#($0)}'}"# }
        }
        try Timeline.expectSuccess([timeline], checks: checks)
    }
}
