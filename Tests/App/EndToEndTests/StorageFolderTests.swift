import ClusterHarness
import Foundation
import ScrapeHistory
import Testing

extension EndToEnd {
    /// A storage folder that goes away while its node runs.
    @Suite struct StorageFolder {
        @Test func aNodeWithoutItsFolderIsDegradedAndSaysSoOnceUntilTheFolderIsBack() async throws {
            try await withCluster(of: 3) { cluster in
                try await cluster.startAll()
                let victim = cluster.nodes(except: try await cluster.leader())[0]
                let away = victim.storagePath + ".away"
                try FileManager.default.moveItem(atPath: victim.storagePath, toPath: away)
                try await awaitState("degraded", of: victim, in: cluster)
                // A follower applies the round after the leader.
                _ = try await eventually("the reason in the node's own copy", within: .hangLimit) {
                    try await victim.request("/api/v1/view?proven=false").text.contains(#""degraded_reasons":["storage"]"#) ? true : nil
                }
                await pause(for: .seconds(3))
                let errors = victim.log.split(separator: "\n").filter { $0.contains("level=error") }
                #expect(errors.count == 1 && errors[0].contains(victim.storagePath + "/quorum.sqlite was deleted"), "\(errors)")
                try FileManager.default.moveItem(atPath: away, toPath: victim.storagePath)
                try await awaitState("up", of: victim, in: cluster)
            }
        }

        private func awaitState(_ state: String, of node: HarnessNode, in cluster: HarnessCluster) async throws {
            _ = try await eventually("\(node.name) \(state)", within: .hangLimit) {
                try await cluster.serving()?.view?.members[node.name]?.state == state ? true : nil
            }
        }
    }
}
