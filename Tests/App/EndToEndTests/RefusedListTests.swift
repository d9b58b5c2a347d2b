import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    @Suite struct RefusedList {
        @Test(.needs("/usr/bin/chromium")) func itIsAWarningWithFileAndLineUntilItIsCorrected() async throws {
            try await withCluster(of: 2) { cluster in
                let (node, path) = (cluster.node("a"), cluster.folder + "/targets.yml")
                let good = "- targets: ['127.0.0.1:\(node.webPort)']\n"
                func write(_ text: String) throws { try text.write(toFile: path, atomically: true, encoding: .utf8) }
                func expect(_ text: String, refused: Double) async throws {
                    try await eventually("\(text) in the status", within: .hangLimit, every: .milliseconds(200)) { () -> Void? in
                        guard try await node.command(["status"]).text.contains(text) else { return nil }
                        let samples = try Samples(parsing: try await node.request("/metrics").body)
                        return samples.value("quorum_target_list_refused") == refused ? () : nil
                    }
                }
                // Without an active list, the status has no section about targets.
                try write(good + "- targets: ['127.0.0.1:port']")
                try node.start(["--watch.file=\(path)", "--watch.interval=500ms"])
                try cluster.node("b").start(["--watch.interval=500ms"])
                try await expect("The target list of a is refused. \(path):2:13: ", refused: 1)
                try write(good)
                try await expect("1 up", refused: 0)

                // Only the cluster knows that b is the name of a member.
                try write(good + "\n- targets: ['127.0.0.1:\(node.webPort)']\n  labels: {member: b}")
                try await expect("\(path):3:13: ", refused: 1)
                try await expectPage(of: node, [#"<body data-level="warning">"#, "\(path):3:13: ", "runbooks#quorumwatchlistrefused"])

                // Without a quorum, the outage comes first, and the target that was up is grey.
                cluster.node("b").kill()
                try write("- targets: 7")
                try await expect("Last known states", refused: 1)
                try await expectPage(of: node, [#"<body data-level="critical">"#, #"in one state" class="old">"#, "\(path):1:12: "])
            }
        }

        private func expectPage(of node: HarnessNode, _ parts: [String]) async throws {
            try await eventually("a page with \(parts)", within: .hangLimit) { () -> Void? in
                let page = try await Browser.page(at: "http://127.0.0.1:\(node.webPort)/")
                return parts.allSatisfy { page.contains($0) } ? () : nil
            }
        }
    }
}
