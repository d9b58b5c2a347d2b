import ClusterHarness
import Foundation
import Glibc
import MetricCatalog
import StatusDocuments
import Testing

extension EndToEnd {
    /// One node with every option off its default: each option has its effect, and every path tells the truth.
    @Suite struct EveryOption {
        @Test func everyOptionHasItsEffectAndEveryPathTellsTheTruth() async throws {
            try await withCluster(of: 3, spares: 1) { cluster in
                let subject = try SubjectNode(cluster)
                #expect(subject.untouchedOptions == [], "give them another value here, and check what they do")
                try await checkTheConfiguration(subject)
                try await cluster.startAll()
                do {
                    try subject.start()
                    try await cluster.node("a").waitForVote(of: SubjectNode.name)
                    try await subject.lead()
                    try await checkEveryPath(subject)
                    try await checkWhatItSaysOfAHealthyCluster(subject, cluster)
                    try await subject.expectAgreement()
                    try await checkTheRates(subject)
                    try await checkAMemberThatIsSilentForAWhile(subject, cluster)
                    try await checkTheLimitOfRequests(subject, cluster)
                    try await checkTheStop(subject, cluster)
                    try checkFiles(subject)
                } catch {
                    throw HarnessError("\(error)\n\(cluster.logs)")
                }
            }
        }

        // MARK: Before it runs

        private func checkTheConfiguration(_ subject: SubjectNode) async throws {
            let good = try await program(["check-config"] + subject.flags)
            #expect(good.status == 0 && good.text.contains(SubjectNode.name), "\(good.text)")
            let bad = try await program(["check-config"] + subject.flags + ["--raft.election-timeout=soon"])
            #expect(bad.status == 2 && bad.text.contains("--raft.election-timeout"), "\(bad.text)")
            let endless = try await program(["members", "remove", "a", "--timeout=1e9", "--admin.socket=\(subject.socket)"])
            #expect(endless.status == 2 && endless.text.contains("--timeout"), "\(endless.text)")
            // A node of somebody else may answer there.
            let status = try await program(["status"])
            #expect(status.status == 0 || status.text.contains("http://127.0.0.1:10310"), "\(status.text)")
        }

        private func program(_ words: [String]) async throws -> (status: Int32, text: String) {
            let outcome = try await Tool.run(try Binary.locate(), words)
            return (outcome.status, outcome.text)
        }

        // MARK: While all is well

        private static let paths: [(path: String, status: Int, type: String)] = [
            ("/numbers", 200, "text/plain; version=0.0.4"), ("/metrics", 404, ""), ("/cluster/metrics", 200, "text/plain; version=0.0.4"),
            ("/http_sd", 200, "application/json"), ("/-/healthy", 200, "text/plain"), ("/-/ready", 200, "text/plain"),
            ("/api/v1/status", 200, "application/json"), ("/api/v1/view", 200, "application/json"),
            ("/api/v1/events", 200, "application/json"), ("/runbooks", 200, "text/html"), ("/", 200, "text/html"),
            ("/probe", 400, "text/plain"),
        ]

        private func checkEveryPath(_ subject: SubjectNode) async throws {
            for (path, status, type) in EveryOption.paths {
                for host in subject.hosts {
                    let answer = try await subject.request(path, at: host)
                    #expect(answer.status == status, "\(path) at \(host): \(answer.text.prefix(200))")
                    #expect(answer["content-type"]?.hasPrefix(type) == true, "\(path): \(answer.headers)")
                }
            }
            let page = try await subject.request("/").text
            #expect(page.count > 1_000 && page.contains("<html") && page.contains("</html>"), "\(page.prefix(200))")
            let reload = try await subject.process.request("/-/reload", method: "POST")
            #expect(reload.status == 200, "\(reload.text)")
            let numbers = try await subject.numbers()
            for (path, status, _) in EveryOption.paths where status == 200 {
                let count = numbers.value("quorum_http_requests_total", ["handler": path, "code": "200"]) ?? 0
                #expect(count >= 2, "\(path) was asked twice, and \(count) are counted")
            }
        }

        private func checkWhatItSaysOfAHealthyCluster(_ subject: SubjectNode, _ cluster: HarnessCluster) async throws {
            // A new leader serves a view once a majority has replied, so another member's report can come a round later.
            let view = try await eventually("each member's report on its links", within: .hangLimit) {
                let view = try await subject.document(ViewDocument.self, "/api/v1/view")
                return Set(view.links.map(\.from)).count == view.members.count ? view : nil
            }
            #expect(view.members.map(\.member) == ["a", "b", "c", "subject"])
            #expect(view.members.allSatisfy { $0.state == "up" && $0.isUp == true && $0.role == "voter" }, "\(view.members)")
            #expect(view.leader?.member == "subject" && view.cluster.name == "test")
            #expect(view.links.count == 12 && view.links.allSatisfy(\.isUp), "\(view.links)")
            for member in view.members {
                // The subject was told not to measure its machine.
                let isMeasured = member.member != SubjectNode.name
                let sample = try #require(member.sample)
                let measured: [Any?] = [sample.load1, sample.memoryTotalBytes, sample.memoryAvailableBytes, sample.bootedAt]
                #expect(measured.allSatisfy { ($0 != nil) == isMeasured }, "\(member.member): \(sample)")
                #expect(sample.filesystems.count { $0.availableBytes > 0 } == (isMeasured ? 1 : 0), "\(member.member): \(sample)")
            }

            let status = try await subject.document(StatusDocument.self, "/api/v1/status")
            #expect(status.node.member == "subject" && status.node.webURL == SubjectNode.externalURL)
            #expect(status.node.address == subject.process.clusterAddress && status.cluster == view.cluster)
            #expect(status.role == "leader" && status.leader?.member == "subject" && status.isReady && status.isServing)
            #expect(status.failureTolerance == 1, "four voters can spare one")
            #expect(status.peers.map(\.member) == ["a", "b", "c"] && status.peers.allSatisfy { $0.isLinkUp && $0.version != nil })
            let words = try await subject.command("status")
            #expect(words.status == 0 && words.text.contains("1 of them may fail"), "\(words.text)")

            for node in [cluster.node("a"), subject.process] {
                let answer = try await node.request("/http_sd")
                let targets = try JSONDecoder().decode([DiscoveredTarget].self, from: Data(answer.body))
                #expect(targets.map { $0.labels["__meta_quorum_member"] } == ["a", "b", "c", "subject"], "\(answer.text)")
                #expect(
                    targets.last?.targets == ["subject.example:1234"]
                        && targets.first?.targets == ["127.0.0.1:\(cluster.node("a").webPort)"])
            }
            let sentOn = try await cluster.node("a").request("/api/v1/view")
            #expect(sentOn.status == 503 && sentOn["x-quorum-leader"] == SubjectNode.externalURL, "\(sentOn.headers)")
        }

        private struct DiscoveredTarget: Decodable {
            var targets: [String]
            var labels: [String: String]
        }

        /// Heartbeats every 400 ms and a round every 100 ms. By default it would be the other way round.
        private func checkTheRates(_ subject: SubjectNode) async throws {
            // Load only slows a node down, so one interval with enough rounds proves the setting.
            try await eventually("more than three rounds a second", within: .hangLimit) {
                try await roundsPerSecond(subject) > 3 ? () : nil
            }
        }

        private func roundsPerSecond(_ subject: SubjectNode) async throws -> Double {
            let began = ContinuousClock.now
            let before = try await subject.numbers()
            await pause(for: .seconds(2))
            let after = try await subject.numbers()
            let seconds = began.duration(to: .now) / .seconds(1)
            func growth(_ name: String, _ labels: [String: String] = [:]) -> Double {
                (after.value(name, labels) ?? 0) - (before.value(name, labels) ?? 0)
            }
            let heartbeats = growth("quorum_heartbeats_total", ["member": "a"])
            #expect(heartbeats > 0 && heartbeats < seconds * 5, "\(heartbeats) heartbeats in \(seconds) s")
            return growth("quorum_view_index") / seconds
        }

        private func numbers(of node: HarnessNode) async throws -> Samples {
            try Samples(parsing: try await node.request("/metrics").body)
        }

        // MARK: While something is wrong

        /// It is down after 5 s in place of 3, and up again after 4 s in place of 2.
        private func checkAMemberThatIsSilentForAWhile(_ subject: SubjectNode, _ cluster: HarnessCluster) async throws {
            let victim = cluster.node("c")
            let frozen = Date.now
            victim.signal(SIGSTOP)
            let view = try await subject.awaitState("down", of: "c")
            for member in view.members {
                let isDown = member.member == "c"
                #expect(member.state == (isDown ? "down" : "up") && member.isUp == !isDown, "\(member)")
                #expect(member.downReason == (isDown ? "silent" : nil) && member.observersReaching == (isDown ? 0 : 2), "\(member)")
            }
            expectNone(view.links.filter { $0.isUp == ($0.to == "c") }.map { "\($0)" })
            try await subject.expectAgreement()
            try await checkThatItSaysNothing(victim.name, subject)
            try await checkEveryMetric(subject, cluster)
            let thawed = Date.now
            victim.signal(SIGCONT)
            _ = try await subject.awaitState("up", of: "c")

            let events = try await subject.document(EventsDocument.self, "/api/v1/events").events.filter { $0.member == "c" }
            let down = try #require(events.last { $0.to == "down" }), up = try #require(events.last { $0.to == "up" })
            #expect(down.reason == "silent" && down.at < up.at, "\(events)")
            #expect(seconds(from: frozen, to: down.at) > 4.5, "down after \(seconds(from: frozen, to: down.at)) s")
            #expect(seconds(from: thawed, to: up.at) > 3.8, "up after \(seconds(from: thawed, to: up.at)) s")
        }

        /// The others go on sending to it.
        private func checkThatItSaysNothing(_ victim: String, _ subject: SubjectNode) async throws {
            let before = try await subject.numbers()
            await pause(for: .milliseconds(600))
            let after = try await subject.numbers()
            for (direction, isGrowing) in [("sent", true), ("received", false)] {
                let name = "quorum_transport_\(direction)_bytes_total"
                let (one, other) = (before.value(name, ["peer": victim]) ?? 0, after.value(name, ["peer": victim]) ?? 0)
                #expect((one < other) == isGrowing, "\(name) of \(victim) goes from \(one) to \(other)")
            }
        }

        private func seconds(from start: Date, to end: Timestamp) -> Double {
            Double(end.milliseconds) / 1_000 - start.timeIntervalSince1970
        }

        /// Metrics that only a node in another situation has.
        private static let absent: Set = [
            "quorum_target_source_stale", "quorum_target_source_targets", "quorum_alerts_delivering", "quorum_alert_settings_differ",
            "quorum_alertmanager_up", "quorum_alertmanager_confirmed", "quorum_alertmanager_errors_total",
            "quorum_alertmanager_alerts_sent_total", "quorum_alertmanager_receiver_failing", "quorum_alert_pages_failing",
            "quorum_alertmanager_alerts_queued", "quorum_maintenance_file_refused", "quorum_maintenance_files_differ",
            "quorum_tls_certificate_expiry_timestamp_seconds", "quorum_web_certificate_expiry_timestamp_seconds",
            "quorum_tls_certificate_warning_timestamp_seconds", "quorum_web_certificate_warning_timestamp_seconds",
            "quorum_replica_diverged_timestamp_seconds", "quorum_member_maintenance_info", "quorum_alert_warnings_enabled",
            "quorum_member_maintenance_end_timestamp_seconds", "quorum_member_certificate_expiry_timestamp_seconds",
            "quorum_target_incident_timestamp_seconds", "quorum_target_routing_checksum",
            "quorum_target_warning", "quorum_prober_warning", "quorum_page_own_hold",
            "quorum_targets_with_named_probers", "quorum_targets_without_probers",
            "quorum_target_results_total", "quorum_target_phase_seconds", "quorum_target_http_status_code",
            "quorum_target_response_seconds",
            "quorum_alert_findings_enabled", "quorum_finding", "quorum_finding_due", "quorum_page_waiting", "quorum_alert_due",
        ]

        /// Every metric of the catalogue is there, on the leader or on a founder that measures its machine.
        private func checkEveryMetric(_ subject: SubjectNode, _ cluster: HarnessCluster) async throws {
            _ = try await eventually("a snapshot after 100 entries", within: .hangLimit, every: .milliseconds(200)) {
                try await subject.numbers().value("quorum_snapshots_taken_total").flatMap { $0 >= 1 ? $0 : nil }
            }
            let own = try await eventually("the target is up", within: .hangLimit, every: .milliseconds(200)) {
                let numbers = try await subject.numbers()
                return numbers.value("quorum_member_up", ["member": subject.target, "rack": "r1"]) == 1 ? numbers : nil
            }
            let bootstrapMembers = try await numbers(of: cluster.node("a"))
            // The founders have findings if the machine of the test is short of disk space. Decisions depend on the moment.
            let names = Set((own.all + bootstrapMembers.all).map(\.name)).subtracting([
                "quorum_finding", "quorum_finding_due", "quorum_page_waiting", "quorum_alert_due",
            ])
            let missing = Catalog.all.map(\.name).filter { !names.contains($0) && !names.contains($0 + "_count") }
            #expect(Set(missing) == EveryOption.absent, "\(missing)")
            #expect(own.matching("quorum_probe_success").isEmpty, "it was told not to measure its machine")
            #expect(
                bootstrapMembers.matching("quorum_probe_success").count == 5
                    && bootstrapMembers.matching("quorum_probe_success").allSatisfy { $0.value == 1 })
            for peer in ["a", "b"] {
                for name in [
                    "quorum_link_up", "quorum_link_rtt_seconds", "quorum_transport_sent_bytes_total",
                    "quorum_transport_received_bytes_total",
                ] {
                    #expect(own.value(name, ["peer": peer]) ?? 0 > 0, "\(name) of \(peer)")
                }
            }
            for name in ["cpu_seconds_total", "max_fds"] { #expect(own.value("process_" + name) ?? 0 > 0, "process_\(name)") }
            try checkWhatTheSystemSays(own, subject)
            // All of them wait for a disk or for another node.
            for name in ["quorum_view_proof", "quorum_raft_commit", "quorum_storage_sync"].map({ $0 + "_duration_seconds" }) {
                let average = (own.value(name + "_sum") ?? 0) / (own.value(name + "_count") ?? 0)
                #expect(average > 0.000_01 && average < 1, "\(name) is \(average) on average")
            }
            let age = Date.now.timeIntervalSince1970 - (own.value("process_start_time_seconds") ?? 0)
            #expect(age > 0 && age < 300, "started \(age) s ago")
            #expect(own.value("quorum_member_up", ["member": "a"]) == 1 && own.value("quorum_member_up", ["member": "c"]) == 0)
        }

        /// The numbers of its process and of its store are those that the system has, but for the time between the two looks.
        private func checkWhatTheSystemSays(_ own: Samples, _ subject: SubjectNode) throws {
            let process = "/proc/\(try #require(subject.process.current?.pid))"
            let pages = try String(contentsOfFile: process + "/statm", encoding: .utf8).split(separator: " ").compactMap { Double($0) }
            func count(_ folder: String) throws -> Double {
                Double(try FileManager.default.contentsOfDirectory(atPath: process + folder).count)
            }
            let size = try ["", "-journal"].reduce(0.0) { sum, ending in
                let path = "\(subject.process.storagePath)/quorum.sqlite\(ending)"
                return sum + (try FileManager.default.attributesOfItem(atPath: path)[.size] as? Double ?? 0)
            }
            let first = own.value("quorum_raft_first_log_index") ?? 0, last = own.value("quorum_raft_last_log_index") ?? 0
            for (name, value) in [
                ("process_virtual_memory_bytes", pages[0] * 4_096), ("process_resident_memory_bytes", pages[1] * 4_096),
                ("process_open_fds", try count("/fd")), ("process_threads", try count("/task")),
                ("quorum_storage_log_size_bytes", size), ("quorum_storage_log_entries", last - first + 1),
                ("quorum_storage_snapshot_last_timestamp_seconds", Date.now.timeIntervalSince1970),
            ] {
                let found = own.value(name) ?? 0
                #expect(abs(found - value) <= 0.2 * value, "\(name) is \(found), the system says \(value)")
            }
        }

        /// While a scrape waits for a proof that cannot come, it has the only place. It waits for an election timeout.
        private func checkTheLimitOfRequests(_ subject: SubjectNode, _ cluster: HarnessCluster) async throws {
            let bootstrapMembers = cluster.nodes(except: subject.process)
            defer { for node in bootstrapMembers { node.signal(SIGCONT) } }
            // On a busy machine, the scrape may begin late, and end before another request has come. By then the node leads no more.
            let (answer, waited) = try await eventually("a request that is refused", within: .hangLimit) {
                for node in bootstrapMembers { node.signal(SIGCONT) }
                try await subject.lead()
                for node in bootstrapMembers { node.signal(SIGSTOP) }
                let began = ContinuousClock.now
                async let unconfirmed = subject.request("/cluster/metrics")
                var isRefused = false
                while !isRefused, began.duration(to: .now) < .seconds(1) {
                    isRefused = try await subject.request("/http_sd").status == 503
                }
                if isRefused { #expect(try await subject.request("/-/healthy").status == 200) }
                let answer = try await unconfirmed
                return isRefused ? (answer, began.duration(to: .now)) : nil
            }
            #expect(answer.status == 503 && waited > .milliseconds(1_400), "\(answer.status) after \(waited)")
        }

        // MARK: Its end

        /// A leader that nobody answers tries to hand over for two seconds. Until then it answers, and says that it is not ready.
        private func checkTheStop(_ subject: SubjectNode, _ cluster: HarnessCluster) async throws {
            try await subject.lead()
            // A leader that has not heard from the others yet hands over to none of them, and stops at once.
            try await eventually("contact with the founders", within: .hangLimit, every: .milliseconds(100)) {
                try await subject.document(StatusDocument.self, "/api/v1/status").failureTolerance == 1 ? () : nil
            }
            let bootstrapMembers = cluster.nodes(except: subject.process)
            for node in bootstrapMembers { node.signal(SIGSTOP) }
            defer { for node in bootstrapMembers { node.signal(SIGCONT) } }
            #expect(try await subject.request("/-/ready").status == 200)
            subject.process.signal(SIGTERM)
            try await eventually("not ready while it stops", within: .hangLimit, every: .milliseconds(20)) {
                try await subject.request("/-/ready").status == 503 ? () : nil
            }
            #expect(try await subject.process.current?.waitForEnd(within: .hangLimit) == .exited(0))
        }

        private func checkFiles(_ subject: SubjectNode) throws {
            #expect(try !Data(contentsOf: URL(filePath: subject.recording)).isEmpty)
            #expect(!FileManager.default.fileExists(atPath: subject.process.storagePath + "/admin.sock"))
            let lines = subject.process.log.split(separator: "\n").map { line in
                (line, try? JSONDecoder().decode([String: String].self, from: Data(line.utf8)))
            }
            expectNone(lines.filter { $0.1?["msg"] == nil }.map { "no JSON: \($0.0)" })
            for (level, message) in [
                ("info", "this node leads the cluster"), ("warn", "c is down: it does not respond"), ("info", "c is up again"),
                ("info", "stopping"), ("info", "stopped"),
            ] {
                #expect(lines.contains { $0.1?["msg"] == message && $0.1?["level"] == level }, "not at the level \(level): \(message)")
            }
            #expect(lines.contains { $0.1?["level"] == "debug" }, "nothing is logged at the level debug")
        }
    }
}
