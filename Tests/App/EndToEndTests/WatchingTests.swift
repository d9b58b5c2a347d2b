import ClusterHarness
import Foundation
import Testing

extension EndToEnd {
    /// Three real nodes probe targets that have nothing installed.
    @Suite(.serialized) struct Watching {
        /// Servers on ports of this machine, in two racks, and a copy of their list for each node.
        private final class Servers {
            var listeners: [String: LocalListener] = [:]
            let folder: String

            init(_ folder: String, count: Int) throws {
                self.folder = folder
                for _ in 0..<count {
                    let listener = try LocalListener { _ in }
                    listeners["127.0.0.1:\(listener.port)"] = listener
                }
            }

            var names: [String] { listeners.keys.sorted() }

            func path(_ node: String) -> String { "\(folder)/servers-\(node).json" }

            /// Writes a node's own list: the first half of the servers is in rack r1.
            func write(_ names: [String], for node: String) throws {
                let groups = [names.prefix(names.count / 2), names.dropFirst(names.count / 2)].enumerated().map { number, targets in
                    ["targets": Array(targets), "labels": ["rack": "r\(number + 1)"]] as [String: Any]
                }
                try JSONSerialization.data(withJSONObject: groups).write(to: URL(filePath: path(node)), options: .atomic)
            }

            func stop(_ name: String) { listeners.removeValue(forKey: name)?.stop() }

            func stopAll() { for name in names { stop(name) } }
        }

        /// Which servers are up, by name, as the leader says; nil while no node serves the view.
        private func states(_ cluster: HarnessCluster) async throws -> [String: Double]? {
            for node in cluster.nodes where node.isRunning {
                guard let answer = try? await node.request("/metrics") else { continue }
                let samples = try Samples(parsing: answer.body)
                guard samples.value("quorum_view_term") != nil else { continue }
                let targets = samples.matching("quorum_member_up", ["role": "target"])
                return Dictionary(uniqueKeysWithValues: targets.map { ($0.labels["member"] ?? "", $0.value) })
            }
            return nil
        }

        private func expectStates(
            _ cluster: HarnessCluster, down: [String] = [], of names: [String], within limit: Duration = .hangLimit
        ) async throws {
            let wanted = Dictionary(uniqueKeysWithValues: names.map { ($0, down.contains($0) ? 0.0 : 1.0) })
            _ = try await eventually("\(down.count) of \(names.count) servers down", within: limit) {
                try await states(cluster) == wanted ? () : nil
            }
        }

        private func withServers(_ count: Int, _ body: (HarnessCluster, Servers) async throws -> Void) async throws {
            let folder = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let servers = try Servers(folder, count: count)
            defer { servers.stopAll() }
            var settings = try HarnessCluster.Settings(count: 3)
            for node in ["a", "b", "c"] {
                try servers.write(servers.names, for: node)
                settings.ownFlags[node] = ["--watch.file=\(servers.path(node))", "--watch.interval=1s"]
            }
            let cluster = try HarnessCluster(settings)
            defer { cluster.tearDown() }
            do {
                try await cluster.startAll()
                try await expectStates(cluster, of: servers.names)
                try await body(cluster, servers)
            } catch {
                throw HarnessError("\(error)\n\(cluster.logs)")
            }
        }

        @Test func aServerThatDiesWithTheLeaderIsShownDownAndNoOtherIs() async throws {
            try await withServers(10) { cluster, servers in
                let names = servers.names
                let leader = try await cluster.leader()
                servers.stop(names[3])
                leader.kill()
                try await expectStates(cluster, down: [names[3]], of: names)
                let serving = try await cluster.leader()
                let samples = try Samples(parsing: try await serving.request("/metrics").body)
                let reasons = samples.matching("quorum_member_down_info", ["role": "target"])
                #expect(reasons.count == 1)
                #expect(reasons.first?.labels["reason"] == "refused" && reasons.first?.labels["rack"] == "r1", "\(reasons)")
                #expect(samples.value("quorum_targets", ["state": "up"]) == 9)
                await cluster.expectLine("warn", "\(names[3]) is down: connection refused")
            }
        }

        @Test func serversThatDieTogetherAreOneEvent() async throws {
            try await withServers(20) { cluster, servers in
                let names = servers.names
                for name in names.prefix(10) { servers.stop(name) }
                try await expectStates(cluster, down: Array(names.prefix(10)), of: names)
                func told() -> [[Substring]] {
                    cluster.nodes.map { node in node.log.split(separator: "\n").filter { $0.contains(": refused") } }
                }
                // The view of the leader is the first to change.
                _ = try? await eventually("a line at each node", within: .hangLimit) { told().contains([]) ? nil : true }
                let lines = told()
                #expect(lines.allSatisfy { $0.count == 1 }, "\(lines)")
                #expect(lines[0].first?.contains("10 targets are down (") == true, "\(lines)")
                #expect(lines[0].first?.contains("rack=r1") == true, "\(lines)")
            }
        }

        @Test func anyNodeTakesARackAsideAndAnotherList() async throws {
            try await withServers(6) { cluster, servers in
                let leader = try await cluster.leader()
                let follower = try #require(cluster.nodes.first { $0 !== leader })
                let aside = try await follower.command(
                    ["maintenance", "on", "--label", "rack=r2", "--for", "1h", "--reason", "new switch"])
                #expect(aside.status == 0 && aside.text.hasPrefix("3 targets are in maintenance until "), "\(aside.text)")
                _ = try await eventually("a rack in maintenance", within: .hangLimit) {
                    try Samples(parsing: try await leader.request("/metrics").body).value("quorum_targets", ["state": "maintenance"]) == 3
                        ? () : nil
                }
                // Longer than a request to the web port may be.
                try servers.write((1...2_000).map { "127.0.0.1:\($0)" }, for: "operator")
                let long = try await follower.command(["watch", "apply", "--dry-run", servers.path("operator")])
                #expect(long.status == 0, "\(long.text)")
                let fewer = Array(servers.names.dropLast(2))
                try servers.write(fewer, for: "operator")
                let applied = try await follower.command(["watch", "apply", servers.path("operator")])
                #expect(applied.status == 0 && applied.text.contains("4 targets are active"), "\(applied.text)")
                try await expectStates(cluster, of: fewer)
            }
        }

        @Test func aChangedListTakesEffectAndAnOldCopyElsewhereDoesNotUndoIt() async throws {
            try await withServers(6) { cluster, servers in
                let fewer = Array(servers.names.dropLast(2))
                try servers.write(fewer, for: "b")
                try await expectStates(cluster, of: fewer)
                let (a, b) = (cluster.node("a"), cluster.node("b"))
                // The old copy is read again by a new process, and the next leader has it too.
                a.kill()
                try a.start()
                try await cluster.settled()
                _ = try await eventually("node a says that its list differs", within: .hangLimit) {
                    try Samples(parsing: try await a.request("/metrics").body).value("quorum_target_list_differs") == 1 ? () : nil
                }
                #expect(try Samples(parsing: try await b.request("/metrics").body).value("quorum_target_list_differs") == 0)
                try await expectStates(cluster, of: fewer)
                // A list with a mistake changes nothing, and the log names the place.
                try Data("- targets: [1:2:3]\n".utf8).write(to: URL(filePath: servers.path("b")), options: .atomic)
                await b.expectLine("error", "the target list of b is refused")
                try await expectStates(cluster, of: fewer)
            }
        }
    }
}
