import Foundation
import TestSupport
import Testing

/// What notifications say where it depends on the situation. `rules/tests` has the two most important ones in full.
struct NotificationTextTests {
    struct Notification {
        let alert: String
        let labels: String
        let summary: String
        let description: String
    }

    private static func lost(_ name: String, _ voters: [String], dead: [String]) -> Timeline {
        Timeline(name, "The quorum is lost.", minutes: 8, World(voters: voters)) { timeline in
            timeline.at(100) { world in
                for node in dead { world.kill(node) }
                world.loseLeader()
            }
        }
    }

    private static func down(_ name: String, _ voters: [String], _ member: String, _ reason: String) -> Timeline {
        Timeline(name, "A member is down.", minutes: 8, World(voters: voters, others: ["d"])) { timeline in
            timeline.at(100) { world in
                if member != "d" { world.kill(member) }
                world.set(World.State(name: "down", up: 0, reason: reason), member)
            }
        }
    }

    /// The new member d has taken the place of c, whose target is still there.
    private static func replaced(
        _ name: String, _ title: String, isScraped: Bool, then story: @escaping @Sendable (inout World) -> Void
    ) -> Timeline {
        Timeline(name, title, minutes: 8, World(voters: ["a", "b", "c", "d"])) { timeline in
            timeline.worlds[0].change({ $0.name == "d" }) { $0.isTarget = isScraped }
            timeline.at(60) { world in
                world.kill("c")
                world.remove("c")
            }
            timeline.at(100, story)
        }
    }

    private static let timelines = [
        down("of-three", ["a", "b", "c"], "c", "silent"), down("of-five", ["a", "b", "c", "e", "f"], "f", "closed"),
        down("watched", ["a", "b", "c"], "d", "stopped"), lost("two", ["a", "b"], dead: ["b"]),
        lost("one-needed", ["a", "b", "c", "e", "f"], dead: ["c", "e", "f"]),
        lost("two-needed", ["a", "b", "c", "e", "f"], dead: ["b", "c", "e", "f"]), lost("cut-off", ["a", "b", "c"], dead: []),
        Timeline("gone", "No node answers.", minutes: 8, World(voters: ["a", "b"])) { $0.at(100) { $0.kill("a", "b") } },
        Timeline("unseen", "Only Prometheus cannot reach the leader.", minutes: 8, World(voters: ["a", "b"])) {
            $0.at(100) { $0.change({ $0.name == "a" }) { $0.answers = false } }
        },
        Timeline("unreached", "Only Prometheus cannot reach a follower.", minutes: 8, World(voters: ["a", "b", "c"])) {
            $0.at(100) { $0.change({ $0.name == "c" }) { $0.answers = false } }
        },
        Timeline("unlisted", "A new voter is missing from the targets.", minutes: 8, World(voters: ["a", "b", "d"])) {
            $0.worlds[0].change({ $0.name == "d" }) { $0.isTarget = false }
        },
        replaced("unseen-leader", "The new member leads, and is missing from the targets.", isScraped: false) { $0.elect("d", term: 2) },
        replaced("lost-later", "The quorum is lost after a replacement.", isScraped: true) {
            $0.kill("b", "d")
            $0.loseLeader()
        },
        Timeline("pods", "Two dead nodes leave service discovery.", minutes: 8, World(voters: ["a", "b", "c"])) {
            $0.at(100) {
                $0.kill("b", "c")
                $0.change { $0.isTarget = $0.answers }
                $0.loseLeader()
            }
        },
        Timeline("unknown", "A target has never answered.", minutes: 8, World(voters: ["a", "b", "c"])) {
            $0.worlds[0].change({ $0.name == "c" }) { $0.answers = false }
        },
        Timeline("dark", "Most targets are down.", minutes: 8, World(voters: ["a", "b"]).watching("r1")) {
            $0.worlds[0].servers.set(.up, ["r2-1"])
            $0.at(100) { $0.servers.set(.down, World.rack("r1")) }
        },
        Timeline("untrusted", "A watched page has a certificate that is not valid.", minutes: 8, World(voters: ["a", "b"]).watching("r1")) {
            $0.at(100) { $0.servers.set(World.State(name: "down", up: 0, reason: "certificate"), ["r1-1"]) }
        },
        Timeline("busy", "A watched page answers with an error.", minutes: 8, World(voters: ["a", "b"]).watching("r1")) {
            $0.at(100) { $0.servers.set(World.State(name: "down", up: 0, reason: "status 503"), ["r1-1"]) }
        },
        Timeline("blind", "A node cannot judge targets.", minutes: 8, World(voters: ["a", "b"]).watching("r1")) {
            $0.at(100) {
                $0.servers.isBlind = true
                $0.change { $0.further["quorum_place_fit"] = $0.name == "b" ? 0 : 1 }
            }
        },
    ]

    private static let start =
        "If its machine runs, `journalctl -u quorum-exporter` there says why the process exited.\n"
        + "`systemctl restart quorum-exporter` starts it, also when it hangs. It catches up unless its disk was replaced."
    private static let goesOn =
        "the cluster then goes on by itself. Do not empty a storage path.\n"
        + "A process that hangs needs `systemctl restart quorum-exporter`." + recovers
    private static let scrapeErrors =
        "\nAn outage adds samples and labels to the leader's scrape, so check the job's `sample_limit`, label limits and `body_size_limit`."
        + "\nEach node needs a distinct `instance`, so relabel an address such as localhost."
    private static let recovers =
        "\nIf most machines or their disks are lost for good, `quorum-exporter recover` restores the cluster from one survivor."

    private static func targetDown(_ cluster: String, _ member: String, _ reason: String, _ why: String, _ advice: String) -> Notification {
        Notification(
            alert: "QuorumServerDown",
            labels: "cluster: \(cluster), member: \(member), address: '\(member):22', rack: r1, reason: \(reason), "
                + "since: \(onset), incident: \(onset)", summary: "\(member) at \(member):22 is down: \(why)",
            description: advice + "\nThis was the first cause. The status page has the present one.")
    }

    private static let onset = "1970-01-01 00:01:40 UTC"

    private static let expected = [
        Notification(
            alert: "QuorumNodeDown", labels: "cluster: of-three, member: c",
            summary: "Member c of cluster of-three is down: heartbeats timed out",
            description: "Its address is c:10311.\nThe failure tolerance is 0: if one more voter fails, the quorum is lost.\n" + start),
        Notification(
            alert: "QuorumNodeDown", labels: "cluster: of-five, member: f",
            summary: "Member f of cluster of-five is down: its connections closed",
            description: "Its address is f:10311.\n1 more voter may fail before the quorum is lost.\n" + start),
        Notification(
            alert: "QuorumNodeDown", labels: "cluster: watched, member: d",
            summary: "Member d of cluster watched is down: it was shut down",
            description: "Its address is d:10311.\n1 more voter may fail before the quorum is lost.\n" + start),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: two", summary: "Cluster two has lost its quorum: 1 of 2 nodes responds",
            description: "No response: b at b:10310.\nResponding: a at a:10310.\nStart it: " + goesOn),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: one-needed", summary: "Cluster one-needed has lost its quorum: 2 of 5 nodes respond",
            description: "No response: c at c:10310, e at e:10310, f at f:10310.\nResponding: a at a:10310, b at b:10310.\n"
                + "Start any 1 of them: " + goesOn),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: two-needed",
            summary: "Cluster two-needed has lost its quorum: 1 of 5 nodes responds",
            description: "No response: b at b:10310, c at c:10310, e at e:10310, f at f:10310.\nResponding: a at a:10310.\n"
                + "Start any 2 of them: " + goesOn),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: cut-off", summary: "Cluster cut-off has lost its quorum: 3 of 3 nodes respond",
            description: "No response: none.\nResponding: a at a:10310, b at b:10310, c at c:10310.\n"
                + "Enough nodes run for a majority, so they do not reach each other or have lost their data: see `quorum-exporter status`."
                + recovers),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: lost-later",
            summary: "Cluster lost-later has lost its quorum: 1 of 3 nodes responds",
            description: "No response: b at b:10310, d at d:10310.\nResponding: a at a:10310.\nStart either of them: " + goesOn),
        Notification(
            alert: "QuorumNoLeader", labels: "cluster: pods", summary: "Cluster pods has lost its quorum: 1 of 3 nodes responds",
            description: "No response: b (not scraped), c (not scraped).\nResponding: a at a:10310.\nStart either of them: " + goesOn),
        Notification(
            alert: "QuorumAllTargetsGone", labels: "cluster: gone", summary: "No node of cluster gone responds to Prometheus",
            description: "Tried: a:10310, b:10310. The error of each is at http://prometheus/targets.\n"
                + "Either Prometheus cannot reach them, or all are down. Then start a majority: the cluster goes on by itself."),
        Notification(
            alert: "QuorumNoView", labels: "cluster: unseen", summary: "Prometheus does not see the members of cluster unseen",
            description:
                "The cluster works, but no node that Prometheus reaches serves the view.\nThe leader is a. No response: a at a:10310."
                + scrapeErrors),
        Notification(
            alert: "QuorumNoView", labels: "cluster: unseen-leader",
            summary: "Prometheus does not see the members of cluster unseen-leader",
            description: "The cluster works, but no node that Prometheus reaches serves the view.\n"
                + "The leader is d, which is not scraped: add it to the scrape configuration. No response: none." + scrapeErrors),
        Notification(
            alert: "QuorumNodeNotScraped", labels: "cluster: unlisted, member: d",
            summary: "Prometheus does not scrape node d of cluster unlisted",
            description: "It is not a scrape target. "
                + "Add it to the scrape configuration: it may become the leader, and only the leader serves the view."),
        Notification(
            alert: "QuorumNodeNotScraped", labels: "cluster: unknown, instance: 'c:10310', name: 'c:10310'",
            summary: "Prometheus cannot reach node c:10310 of cluster unknown",
            description: "This scrape target has never responded. If its node was removed from the cluster, remove it, too.\n"
                + "Otherwise check its address, the firewall, TLS and the password."),
        Notification(
            alert: "QuorumNodeNotScraped", labels: "cluster: unreached, instance: 'c:10310', member: c, name: 'c at c:10310'",
            summary: "Prometheus cannot reach node c at c:10310 of cluster unreached",
            description:
                "The cluster itself reaches the member, so only its web port is cut off: by a firewall, a wrong\n`--web.listen-address`,"
                + " TLS or a password."),
        Notification(
            alert: "QuorumMostServersDown", labels: "cluster: dark, incident: \(onset)", summary: "3 of 4 targets of cluster dark are down",
            description: "A common cause is likely: a shared uplink of the probers, power, or DNS.\n"
                + "First causes: refused (3). Some of them: r1-1, r1-2, r1-3."),
        targetDown("dark", "r1-1", "refused", "connection refused", "Start the service."),
        targetDown("dark", "r1-2", "refused", "connection refused", "Start the service."),
        targetDown("dark", "r1-3", "refused", "connection refused", "Start the service."),
        targetDown(
            "untrusted", "r1-1", "certificate", "its certificate is not valid",
            "Renew it, correct the address in the list, or install its CA on the nodes.\n`curl` on a node says which."),
        targetDown("busy", "r1-1", "status 503", "it responds with status 503", "The log of the service says why."),
        Notification(
            alert: "QuorumServersUnwatched", labels: "cluster: blind", summary: "Cluster blind has no data about its targets",
            description: "Too few probers are ready, or their probes have no result. A target that fails now is not noticed.\n"
                + "A prober is not ready while it reaches almost no targets, or lacks the CPU for its probes.\nNot ready: b at b:10310."),
    ]

    @Test(.needs("promtool")) func notificationsSayWhatToDo() throws {
        var checks = ["    external_url: http://prometheus", "    alert_rule_test:"]
        for alert in Set(NotificationTextTests.expected.map(\.alert)).sorted() {
            checks += ["      - alertname: \(alert)", "        eval_time: 470s", "        exp_alerts:"]
            for one in NotificationTextTests.expected where one.alert == alert {
                let severity = alert == "QuorumNodeNotScraped" ? "warning" : "critical"
                checks.append("          - exp_labels: {severity: \(severity), job: quorum, \(one.labels)}")
                checks.append("            exp_annotations:")
                if alert == "QuorumServerDown" { checks.append("              external_labels: ''") }
                if alert == "QuorumServerDown", let member = one.labels.firstMatch(of: /member: ([^,]+)/) {
                    checks.append("              page_url: http://a:10310/?target=\(member.1)")
                    checks.append("              title: \(member.1)")
                }
                if alert == "QuorumMostServersDown" { checks.append("              page_url: http://a:10310/?state=down") }
                checks.append("              summary: '\(one.summary)'")
                checks.append("              description: |-")
                checks += "\(one.summary).\n\(one.description)".split(separator: "\n").map { "                " + $0 }
                checks.append("              runbook_url: http://a:10310/runbooks#\(alert.lowercased())")
            }
        }
        try withTemporaryFolder { folder in
            let rules = Repository.url("rules/quorum.rules.yml").path
            let text = try Timeline.text(NotificationTextTests.timelines.map(\.withOwnClusters), rules: rules, every: 30, checks: checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            #expect(result.succeeded, "\(result.output)")
        }
    }
}
