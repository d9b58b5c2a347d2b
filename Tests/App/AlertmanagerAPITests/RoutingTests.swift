import ClusterHealth
import StatusDocuments
import Testing

@testable import Alerting
@testable import AlertmanagerAPI

struct RoutingTests {
    private let sender: AlertSender = AlertSender(clusterName: "c", clusterID: "c1", member: "a", url: "")

    private let configuration: String = #"""
        route:
          receiver: tickets
          repeat_interval: 1d12h
          routes:
          - {receiver: archive, continue: true, match_re: {alertname: "Quorum.*Failing"}}
          - matchers: ['alertname=~"Quorum\\w+"', '"a b"!="\""']
            routes:
            - {receiver: db, match: {team: db}, group_interval: 10m}
            - {receiver: pager, match: {severity: critical}, group_wait: 1m500ms, repeat_interval: 4h}
            - {receiver: switch, matchers: ['alertname="QuorumLeaderAlive"']}
          - {receiver: never, matchers: ['severity="critical"']}
        receivers:
        - {name: tickets, email_configs: [{}]}
        - {name: archive, sns_configs: [{}], webhook_configs: []}
        - {name: db, slack_configs: [{send_resolved: true}]}
        - {name: never, slack_configs: [{}]}
        - {name: pager, slack_configs: [{}], email_configs: [{}, {}]}
        - {name: switch, webhook_configs: [{}]}
        """#

    @Test func `routes inherit, continue and end at the first match`() throws {
        let routing: Routing = try #require(Routing(configuration: configuration))
        let roles: ReceiverRoles = routing.roles(for: sender, targets: [target(["team": "db"])])
        #expect(roles.paging == ["archive", "pager"] && roles.switches == ["switch"] && roles.pageWait == .seconds(60))
        #expect(
            roles.keys(of: roles.paging).map(\.integration) == ["sns", "slack", "email"] && !roles.isShared(.init(integration: "webhook")))
        #expect(roles.itemCount(of: ["pager", "db"], countedBy: .init(integration: "email")) == 2)
        #expect(roles.owners == ["db", "pager"] && roles.pageInterval == .seconds(600))
        #expect(roles.finishesAll(.init(integration: "slack", receiver: "db")) && !roles.finishesAll(.init(integration: "slack")))
        #expect(routing.repeatInterval(of: [sender.test(at: WallTime(milliseconds: 0))]) == .seconds(4 * 3_600))
        #expect(routing.repeatInterval(of: [sender.heartbeat]) == .seconds(36 * 3_600))
    }

    private func target(_ labels: KeyValuePairs<String, String?>) -> Target {
        Target(name: "t", address: "t:22", labels: [Target.Label](labels))
    }

    @Test func `only receivers that a listed target can reach are owners`() throws {
        let text: String = """
            route:
              receiver: pager
              group_interval: 1m
              routes:
              - {receiver: db, match: {team: db}, group_interval: 5m}
              - {receiver: batch, match: {exported_job: batch}}
              - {receiver: night, match: {severity: page, reason: refused}}
            receivers: [\(["pager", "db", "batch", "night"].map { "{name: \($0), slack_configs: [{}]}" }.joined(separator: ", "))]
            """
        let routing: Routing = try #require(Routing(configuration: text))
        let others: [Target] = [target(["team": "web"]), target(["severity": "warning", "team": "db"])]
        let roles: ReceiverRoles = routing.roles(for: sender, targets: others)
        #expect(roles.owners == ["pager"] && roles.pageInterval == .seconds(60))
        let owned: [Target] = [target(["team": "db"]), target(["job": "web"]), target(["job": "batch"]), target(["severity": "page"])]
        #expect(routing.roles(for: sender, targets: others + owned).owners == ["batch", "db", "night", "pager"])
    }

    @Test(arguments: [
        ("[alertname, dev, instance]", "severity", "warning", true), ("[alertname, dev, instance, member]", "severity", "warning", false),
        ("[alertname, dev, instance]", "severity", "critical", false), ("[alertname, instance]", "quorum_depends_on", "gateway", false),
        ("[instance]", "quorum_depends_on", "gateway", true), ("[instance]", "team", "db", false), ("[rack]", "severity", "warning", false),
    ])
    func `an inhibit rule is reported if it mutes a listed target for an unrelated one`(
        equal: String, label: String, value: String, isReported: Bool
    ) throws {
        let text: String = """
            route: {receiver: pager}
            receivers: []
            inhibit_rules:
            - {source_matchers: ['role="switch"'], target_matchers: ['severity="warning"']}
            - {source_match_re: {severity: ".+"}, target_match_re: {severity: ".+"}}
            - {source_match: {severity: critical}, target_matchers: ['severity="warning"'], equal: \(equal)}
            """
        let labels: [Target.Label] = [Target.Label(name: label, value: value), Target.Label(name: "rack", value: "r7")]
        let routing: Routing = try #require(Routing(configuration: text))
        let roles: ReceiverRoles = routing.roles(for: sender, targets: [Target(name: "t", address: "t:22", labels: labels)])
        #expect(roles.mutingRule == (isReported ? 2 : nil))
    }

    @Test(arguments: ["", "[", "route: {}", "{route: {routes: [{matchers: [a]}]}, receivers: []}"])
    func `a configuration that cannot be read names no receiver`(text: String) { #expect(Routing(configuration: text) == nil) }

    @Test(arguments: ["2026-03-01T12:30:05.250Z", "2026-03-01T14:30:05.250+02:00", "2026-03-01T03:00:05.250-09:30"])
    func `times may have an offset`(text: String) { #expect(Timestamp(withOffset: text)?.description == "2026-03-01T12:30:05.250Z") }
}
