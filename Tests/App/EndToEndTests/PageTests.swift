import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// The status page of real nodes in a real browser, and the API that it reads.
    @Suite(.serialized) struct Page {
        @Test(.needs("/usr/bin/chromium")) func thePageSaysTheSameOnEveryNodeWhetherAllIsWellOrNot() async throws {
            try await withCluster(of: 3) { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                let (follower, victim) = (cluster.nodes(except: leader)[0], cluster.nodes(except: leader)[1])
                for node in [leader, follower] {
                    try await expect("ok", "All 3 members are up.", "1 of them may fail without harm.", on: node)
                }

                victim.kill()
                for node in [leader, follower] {
                    try await expect("critical", "1 of 3 members is down: \(victim.name).", "No failure tolerance left.", on: node)
                }

                leader.kill()
                let names = [leader.name, victim.name].sorted().joined(separator: " and ")
                try await expect(
                    "critical", "There is no leader: \(follower.name) does not reach \(names).",
                    "Start either of them, or restart those that hang.", on: follower)
            }
        }

        @Test(.needs("/usr/bin/chromium")) func everyNodeAnswersWithItsViewWhenNoProofIsAskedFor() async throws {
            try await withCluster(of: 3) { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                for node in cluster.nodes {
                    let view = try await document("/api/v1/view?proven=false", of: node)
                    #expect(view["proven"] as? Bool == false && view["stale"] as? Bool == false)
                    #expect((view["age_seconds"] as? Double).map { $0 < 3 } == true)
                    #expect((view["leader"] as? [String: Any])?["member"] as? String == leader.name)
                    let members = try #require(view["members"] as? [[String: Any]])
                    #expect(members.map { $0["member"] as? String } == ["a", "b", "c"])
                    #expect(members.allSatisfy { $0["state"] as? String == "up" && $0["up"] as? Bool == true && $0["sample"] != nil })
                    #expect(try await node.request("/api/v1/view").status == (node.name == leader.name ? 200 : 503))
                    let refused = try await node.request("/api/v1/view?proven=maybe")
                    #expect(refused.status == 400 && refused.text.contains("maybe"))
                }
            }
        }

        private func document(_ path: String, of node: HarnessNode) async throws -> [String: Any] {
            let answer = try await node.request(path)
            guard let document = try JSONSerialization.jsonObject(with: Data(answer.body)) as? [String: Any] else {
                throw HarnessError("\(path) answers \(answer.text)")
            }
            return document
        }

        /// Waits until the node's own headline is the expected one, then looks whether a browser shows it.
        private func expect(
            _ level: String, _ title: String, _ detail: String, on node: HarnessNode, sourceLocation: SourceLocation = #_sourceLocation
        ) async throws {
            _ = try await eventually("\"\(title)\" of \(node.name)", within: .hangLimit, every: .milliseconds(100)) {
                let headline = try await document("/api/v1/status", of: node)["headline"] as? [String: Any]
                return headline?["title"] as? String == title ? true : nil
            }
            let page = try await Browser.page(at: "http://127.0.0.1:\(node.webPort)/")
            #expect(page.contains("<body data-level=\"\(level)\">"), "\(page.suffix(2_000))", sourceLocation: sourceLocation)
            #expect(page.contains("<h1 id=\"headline\">\(title)</h1>"), sourceLocation: sourceLocation)
            #expect(page.contains("<p id=\"consequence\">\(detail)"), sourceLocation: sourceLocation)
        }
    }
}
