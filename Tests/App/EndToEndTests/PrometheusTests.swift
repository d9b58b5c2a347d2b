import ClusterHarness
import Foundation
import Glibc
import ScrapeHistory
import TestSupport
import Testing

extension EndToEnd {
    /// The bundled configuration, rules and routes, with a real Prometheus and a real Alertmanager.
    @Suite struct Alerting {
        @Test(.needs("/usr/bin/curl", "prometheus", "prometheus-alertmanager", "/usr/bin/python3"))
        func eachProblemIsOneNotification() async throws {
            try await withWatchedTrio { cluster, _ in
                let alertmanager = try await AlertmanagerServer(in: cluster.folder)
                defer { alertmanager.stop() }
                let prometheus = try await PrometheusServer(cluster, alertmanagerPort: alertmanager.port)
                defer { prometheus.stop() }
                let leader = try await cluster.leader()
                let others = cluster.nodes(except: leader)
                let victim = others[0]
                try await prometheus.waitForValue("count(idelta(quorum_raft_applied_index[5m]) > 0) == 3", within: .hangLimit)
                try await alertmanager.wait(for: 1, at: "/watchdog", within: .hangLimit)
                #expect(try alertmanager.received("/pager").isEmpty)

                victim.kill()
                let down = try await alertmanager.wait(for: 1, at: "/pager", within: .hangLimit)
                try expectDown(down, victim)

                leader.kill()
                let lost = try await alertmanager.wait(for: 2, at: "/pager", within: .hangLimit)
                try expectLost(lost, gone: [leader, victim])
                try await expectRunbook(lost)

                for node in [leader, victim] { try node.start() }
                try await alertmanager.wait(for: 4, at: "/pager", withEnds: true, within: .hangLimit)
                #expect(try alertmanager.received("/pager").count == 2)
                // No consequence has become a ticket of its own.
                #expect(try alertmanager.received("/tickets").isEmpty)
            }
        }

        @Test(.needs("prometheus")) func aDeadLeaderIsOneAlertThatSurvivesLeaderChangesAndEndsOnce() async throws {
            try await withWatchedTrio { cluster, watch in
                let prometheus = try await PrometheusServer(cluster)
                defer { prometheus.stop() }
                try await prometheus.waitForValue("count(quorum_member_up == 1) == 3", within: .hangLimit)
                let began = Date().timeIntervalSince1970

                // The leader dies: its own alert comes through a change of leader.
                let victim = try await cluster.leader()
                victim.kill()
                try await prometheus.waitForValue(
                    "ALERTS{alertname=\"QuorumNodeDown\",alertstate=\"firing\",member=\"\(victim.name)\"}", within: .hangLimit)
                try victim.start()
                let restarted = ContinuousClock.now
                try await watch.first("all up", askedAfter: restarted, within: .hangLimit) { $0.showsUp(["a", "b", "c"]) }
                try await prometheus.waitForValue("absent(ALERTS{alertname=\"QuorumNodeDown\"})", within: .hangLimit)

                // Another change of leader, in an orderly way and back at once: nothing may come again.
                let next = try await cluster.leader()
                next.signal(SIGTERM)
                #expect(try await next.current?.waitForEnd(within: .hangLimit) == .exited(0))
                try next.start()
                await pause(for: .seconds(8))

                let alerts = try await prometheus.firings(since: began)
                let down = alerts.filter { $0.name == "QuorumNodeDown" }
                #expect(down.map(\.member) == [victim.name], "\(alerts)")
                #expect(down.first?.spells == 1, "\(alerts)")
                expectNone(alerts.filter { $0.severity == "critical" && $0.name != "QuorumNodeDown" }.map { "\($0)" })
            }
        }

        /// `make test-rule-notifications`: the rules as they are, at three scrape intervals at once. It takes eight minutes.
        @Test(
            .needs("/usr/bin/curl", "prometheus", "prometheus-alertmanager", "/usr/bin/python3"),
            .enabled(
                if: ProcessInfo.processInfo.environment["QUORUM_MEASURE_NOTIFICATIONS"] != nil,
                "only `make test-rule-notifications` runs it"))
        func aNotificationArrivesWithinTwoMinutes() async throws {
            let intervals = [5, 15, 30]
            let limit = Duration.seconds(120)
            try await withWatchedTrio { cluster, _ in
                let alertmanager = try await AlertmanagerServer(in: cluster.folder)
                defer { alertmanager.stop() }
                let prometheus = try await PrometheusServer(
                    cluster, .scraping(everySeconds: intervals), alertmanagerPort: alertmanager.port)
                defer { prometheus.stop() }
                // The slowest job needs two scrapes to know that all is well.
                try await prometheus.waitForValue(
                    "count(idelta(quorum_raft_applied_index[5m]) > 0) == \(3 * intervals.count)", within: .seconds(120))
                #expect(try alertmanager.received("/pager").isEmpty)

                let victim = try await cluster.leader()
                victim.kill()
                let down = try await measure("a member dies", alertmanager, after: 0, intervals, within: limit)
                for notification in down { try expectDown(notification, victim) }

                try victim.start()
                try await alertmanager.wait(for: 2 * intervals.count, at: "/pager", withEnds: true, within: .seconds(180))
                let survivor = cluster.nodes(except: victim)[0]
                let gone = cluster.nodes(except: survivor)
                for node in gone { node.kill() }
                let lost = try await measure("the quorum is lost", alertmanager, after: down.count, intervals, within: limit)
                for notification in lost { try expectLost(notification, gone: gone) }

                // Time for everything that follows from it.
                await pause(for: .seconds(60))
                #expect(try alertmanager.received("/pager").count == 2 * intervals.count)

                survivor.kill()
                let all = try await measure("all nodes are dead", alertmanager, after: 2 * intervals.count, intervals, within: limit)
                for notification in all { #expect(notification.names == ["QuorumAllTargetsGone"]) }
                #expect(try alertmanager.received("/tickets").isEmpty)
            }
        }

        /// Waits for the notification of each job, and prints how long each took.
        private func measure(
            _ what: String, _ alertmanager: AlertmanagerServer, after count: Int, _ intervals: [Int], within limit: Duration
        ) async throws -> [AlertmanagerServer.Notification] {
            let began = Date().timeIntervalSince1970
            try await alertmanager.wait(for: count + intervals.count, at: "/pager", within: limit)
            let arrived = try alertmanager.received("/pager").dropFirst(count)
            for seconds in intervals {
                let one = try #require(arrived.first { $0.body.alerts?.first?.labels["job"] == "every \(seconds) s" })
                print("\(what), scraped every \(seconds) s: notified after \(String(format: "%.1f", one.at - began)) s")
            }
            return Array(arrived)
        }

        private func expectDown(_ notification: AlertmanagerServer.Notification, _ victim: HarnessNode) throws {
            #expect(notification.names == ["QuorumNodeDown"])
            let alert = try #require(notification.body.alerts?.first)
            #expect(alert.labels["member"] == victim.name)
            let cluster = alert.labels["cluster"] ?? ""
            #expect(alert.annotations["summary"] == "Cluster \(cluster): member \(victim.name) is down: connection refused")
        }

        private func expectLost(_ notification: AlertmanagerServer.Notification, gone: [HarnessNode]) throws {
            #expect(notification.names == ["QuorumNoLeader"])
            let alert = try #require(notification.body.alerts?.first)
            let cluster = alert.labels["cluster"] ?? ""
            #expect(alert.annotations["summary"] == "Cluster \(cluster) has lost its quorum")
            let silent = try #require(alert.annotations["description"]?.split(separator: "\nNo response: ").last).split(separator: " ")
            #expect(silent.map(String.init) == gone.map { "127.0.0.1:\($0.webPort)" }.sorted())
        }

        /// The link in a notification opens a page that has the alert's section.
        private func expectRunbook(_ notification: AlertmanagerServer.Notification) async throws {
            let link = try #require(notification.body.alerts?.first?.annotations["runbook_url"])
            let url = try #require(URLComponents(string: link))
            let port = try #require(url.port.flatMap { UInt16(exactly: $0) })
            let page = try await offload { try HTTPClient.request(port: port, path: url.path, timeout: .hangLimit) }
            #expect(page.status == 200)
            #expect(page.text.contains("id=\"\(url.fragment ?? "-")\""))
        }
    }

    /// The bundled routes, with alerts that no cluster has to cause.
    @Suite struct Routing {
        @Test(.needs("/usr/bin/curl", "prometheus-alertmanager", "/usr/bin/python3"))
        func severityDecidesWhoIsNotifiedAndNothingWaitsBehindAnOlderProblem() async throws {
            let folder = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let alertmanager = try await AlertmanagerServer(in: folder)
            defer { alertmanager.stop() }
            let cluster = ["cluster": "demo", "job": "quorum"]
            func labels(_ severity: String, _ more: [String: String] = [:]) -> [String: String] {
                cluster.merging(["severity": severity]) { $1 }.merging(more) { $1 }
            }
            try await alertmanager.add("QuorumNodeDown", labels("critical", ["member": "c"]), summary: "Member c is down")
            try await alertmanager.add("QuorumNodeNotReady", labels("warning", ["member": "c"]))
            try await alertmanager.add("QuorumCertificateEnds", labels("warning", ["member": "a"]), summary: "A certificate ends")
            try await alertmanager.add("QuorumWatchdog", ["severity": "none"])
            #expect(try await alertmanager.wait(for: 1, at: "/pager", within: .hangLimit).names == ["QuorumNodeDown"])
            let ticket = try await alertmanager.wait(for: 1, at: "/tickets", within: .hangLimit)
            #expect(ticket.body.attachments?.first?.title == "A certificate ends")
            #expect(ticket.body.attachments?.first?.text == "Do this.\nWhat to do: http://x\n")
            #expect(try alertmanager.received("/watchdog").first?.names == ["QuorumWatchdog"])

            // It arrives alone, so it has a group of its own and has not waited for the interval of the older one.
            try await alertmanager.add("QuorumNoLeader", labels("critical"))
            #expect(try await alertmanager.wait(for: 2, at: "/pager", within: .hangLimit).names == ["QuorumNoLeader"])
            // The node that is down explains that it is not ready.
            #expect(try alertmanager.received("/tickets").count == 1)
        }
    }
}
