import Foundation
import TestSupport
import Testing

/// What the rules' notifications say. `rules/tests` has further examples.
struct NotificationTextTests {
    private static let timelines: [Timeline] = [
        Timeline("member", "A member is down.", minutes: 8, World(voters: ["a", "b", "c"])) {
            $0.at(100) {
                $0.kill("c")
                $0.set(World.State(name: "down", up: 0, reason: "silent"), "c")
            }
        },
        Timeline("dark", "Most targets are down.", minutes: 8, World(voters: ["a"]).watching("r1")) {
            $0.worlds[0].keepsDetails = true
            $0.worlds[0].servers.set(.up, ["r2-1"])
            $0.at(100) { $0.servers.set(.down, World.rack("r1")) }
        },
        Timeline("blind", "Too few probers are ready.", minutes: 8, World(voters: ["a"]).watching("r1")) {
            $0.at(100) { $0.servers.isBlind = true }
        },
    ]

    private static let onset: String = "1970-01-01 00:01:40 UTC"

    private static func alert(
        _ cluster: String, _ labels: [String: String] = [:], _ summary: String, advice: String = "", page: String = "",
        more: [String: String] = [:]
    ) -> [String: [String: String]] {
        let texts: [String: String] = [
            "summary": summary, "description": summary + "." + (advice.isEmpty ? "" : "\n" + advice), "page_url": "http://a:10310/" + page,
        ]
        return [
            "exp_labels": labels.merging(["cluster": cluster, "job": "quorum", "severity": "critical"]) { $1 },
            "exp_annotations": texts.merging(more) { $1 },
        ]
    }

    private static let details: String = "`quorum-exporter status` on a running node has the details."

    private static let expected: [String: [[String: [String: String]]]] = [
        "QuorumNodeDown": [alert("member", ["member": "c"], "Cluster member: member c is down: heartbeats timed out", advice: details)],
        "QuorumMostServersDown": [
            alert(
                "dark", ["incident": onset], "Most targets of cluster dark are down",
                advice: "3 are down now. A common cause is likely: a shared uplink of the probers, power, or DNS.", page: "?state=down")
        ],
        "QuorumServerDown": World.rack("r1").map { name in
            alert(
                "dark", ["member": name, "address": name + ":22", "rack": "r1", "reason": "refused", "since": onset, "incident": onset],
                "\(name) at \(name):22 is down: connection refused", page: "?target=" + name, more: ["title": name, "external_labels": ""])
        },
        "QuorumServersUnwatched": [
            alert("blind", [:], "Cluster blind: no data about its targets", advice: "A target that fails now is not noticed. " + details)
        ],
    ]

    @Test(.needs("promtool")) func notificationsSayWhatIsWrongAndLinkToTheLeader() throws {
        let tests: [[String: Any]] = Self.expected.map { name, alerts in
            let linked = alerts.map { alert in
                var alert = alert
                alert["exp_annotations"]?["runbook_url"] = "http://a:10310/runbooks#" + name.lowercased()
                return alert
            }
            return ["alertname": name, "eval_time": "470s", "exp_alerts": linked]
        }
        let json = String(decoding: try JSONSerialization.data(withJSONObject: tests, options: .withoutEscapingSlashes), as: UTF8.self)
        try Timeline.expectSuccess(Self.timelines.map(\.withOwnClusters), checks: ["    alert_rule_test: " + json])
    }
}
