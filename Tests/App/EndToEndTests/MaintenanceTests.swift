import ClusterHarness
import Foundation
import ScrapeHistory
import Testing

extension EndToEnd {
    /// Members that are put aside, and times that nobody watched, at real processes.
    @Suite(.serialized) struct Maintenance {
        @Test func aMemberIsPutAsideThroughAnyNodeAndTheNextLeaderKnows() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let others = cluster.nodes(except: leader)
                let on = ["maintenance", "on", others[1].name, "--for", "1h", "--reason", "new disk"]
                let told = try await others[0].command(on)
                #expect(told.status == 0 && told.text.contains("\(others[1].name) is in maintenance until "), "\(told.text)")
                let asked = ContinuousClock.now
                try await watch.first("maintenance", askedAfter: asked, within: .hangLimit) {
                    $0.view?.members[others[1].name]?.state == "maintenance"
                }
                await others[0].expectLine("info", "\(others[1].name) goes into maintenance: new disk")
                let again = try await others[0].command(["maintenance", "on", others[1].name, "--for", "1h", "--reason", "new fan"])
                #expect(again.status == 0, "\(again.text)")
                await others[0].expectLine("info", "\(others[1].name) goes into maintenance: new fan")
                others[1].kill()
                leader.signal(SIGTERM)
                _ = try await leader.current?.waitForEnd(within: .hangLimit)
                try leader.start()
                let restarted = ContinuousClock.now
                try await watch.first("the truth underneath", askedAfter: restarted, within: .hangLimit) {
                    $0.view?.members[others[1].name]?.state == "maintenance" && $0.shows(others[1].name, up: false)
                }
                let serving = try await cluster.leader()
                let samples = try Samples(parsing: try await serving.request("/metrics").body)
                #expect(samples.value("quorum_member_maintenance_info", ["member": others[1].name, "reason": "new fan"]) == 1)
                let end = try #require(samples.value("quorum_member_maintenance_end_timestamp_seconds", ["member": others[1].name]))
                #expect(abs(end - Date().timeIntervalSince1970 - 3_600) < 60)
                #expect(try await others[0].command(["maintenance", "list"]).text.contains("new fan"))
                let off = try await leader.command(["maintenance", "off", others[1].name])
                #expect(off.status == 0, "\(off.text)")
                #expect(try await leader.command(["maintenance", "off", others[1].name]).text.contains("is not in maintenance"))
                let ended = ContinuousClock.now
                await others[0].expectLine("info", "the maintenance of \(others[1].name) was ended")
                try await watch.first("down", askedAfter: ended, within: .hangLimit) { $0.view?.members[others[1].name]?.state == "down" }
            }
        }

        @Test func theTimeInWhichAllNodesWereDownIsInTheHistory() async throws {
            try await withCluster(of: 3) { cluster in
                let started = Date()
                try await cluster.startAll()
                for node in cluster.nodes { node.kill() }
                let killed = Date()
                try await Task.sleep(for: .seconds(6))
                for node in cluster.nodes { try node.start() }
                try await cluster.settled()
                let gap = try await eventually("the gap", within: .hangLimit) {
                    guard let serving = try await cluster.serving() else { return nil as Double? }
                    let samples = try Samples(parsing: try await cluster.node(serving.node).request("/metrics").body)
                    return samples.value("quorum_unwatched_seconds_total").flatMap { $0 > 0 ? $0 : nil }
                }
                #expect(gap > 5 && gap < Date().timeIntervalSince(started), "\(gap) s")
                let events = try await cluster.nodes[0].request("/api/v1/events")
                let document = try #require(try JSONSerialization.jsonObject(with: Data(events.body)) as? [String: Any])
                let unwatched = try #require(document["unwatched"] as? [[String: String]])
                #expect(unwatched.count == 1)
                let from = try Date(
                    try #require(unwatched.first?["from"]), strategy: Date.ISO8601FormatStyle(includingFractionalSeconds: true))
                #expect(abs(from.timeIntervalSince(killed)) < 3, "\(from), killed \(killed)")
                let view = try await cluster.nodes[0].request("/api/v1/view?proven=false")
                let members = (try JSONSerialization.jsonObject(with: Data(view.body)) as? [String: Any])?["members"] as? [[String: Any]]
                let starts = try #require(members).compactMap { $0["since"] as? String }
                let end = try #require(unwatched.first?["to"])
                #expect(starts.count == 3 && starts.allSatisfy { $0 >= end }, "no member was up before \(end): \(starts)")
                let times = "from \(unwatched[0]["from"] ?? "?") to \(unwatched[0]["to"] ?? "?"): the quorum was lost"
                await cluster.nodes.expectInLog(times)
            }
        }

        @Test func aReplicaThatOnceDifferedSaysSoAfterItsRestart() async throws {
            try await withCluster(of: 1) { cluster in
                try await cluster.startAll()
                let node = cluster.nodes[0]
                let before = try Samples(parsing: try await node.request("/metrics").body)
                #expect(before.value("quorum_replica_diverged_timestamp_seconds") == nil)
                node.kill()
                try Data("2026-03-01T12:00:00.000Z entry 7: other decisions\n".utf8).write(
                    to: URL(filePath: node.storagePath + "/diverged"))
                try node.start()
                _ = try await cluster.leader()
                let after = try Samples(parsing: try await node.request("/metrics").body)
                #expect(after.value("quorum_replica_diverged_timestamp_seconds") == 1_772_366_400)
                await [node].expectInLog("entry 7: other decisions")
            }
        }
    }
}
