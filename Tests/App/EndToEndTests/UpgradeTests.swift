import ClusterHarness
import Foundation
import StatusDocuments
import Testing
import Zlib

extension EndToEnd {
    /// A node is stopped, its program is replaced by this one, and it is started again.
    @Suite struct Upgrade {
        /// What is in the store stands beside `FormerFormatTests`.
        @Test func aStoreOfAnEarlierBuildGoesOnWithItsHistory() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                try FileManager.default.createDirectory(atPath: node.storagePath, withIntermediateDirectories: true)
                try Upgrade.store("store-format-2.gz.txt").write(to: URL(filePath: node.storagePath + "/quorum.sqlite"))
                try node.start(
                    ["--cluster.name=production", "--cluster.member=alpha"], without: ["--cluster.initial-members"])
                let view = try await eventually("the view; \(node.lastLogLines)", within: .hangLimit) { () -> ViewDocument? in
                    guard let answer = try? await node.request("/api/v1/view"), answer.status == 200 else { return nil }
                    return try JSONDecoder().decode(ViewDocument.self, from: Data(answer.body))
                }
                #expect(view.cluster == ClusterDocument(name: "production", id: "3e49b02fe0a5c191fe7566120a1b2c5f"))
                #expect(view.index > 270 && view.term > 2, "\(view.index) of term \(view.term)")
                #expect(view.members.map(\.member) == ["alpha"] && view.members[0].isUp == true)
                let answer = try await node.request("/api/v1/events")
                let events = try JSONDecoder().decode(EventsDocument.self, from: Data(answer.body)).events.prefix(6)
                #expect(
                    events.map { "\($0.member) \($0.to)" } == [
                        "alpha up", "gamma up", "beta up", "gamma suspect", "gamma down", "gamma up",
                    ])
                #expect(events.last?.at == Timestamp("2026-12-17T08:51:44.608Z"))
            }
        }

        @Test func aStoreOfTheThirdFormatKeepsItsTargets() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                try FileManager.default.createDirectory(atPath: node.storagePath, withIntermediateDirectories: true)
                try Upgrade.store("store-format-3.gz.txt").write(to: URL(filePath: node.storagePath + "/quorum.sqlite"))
                try node.start(["--cluster.name=production", "--cluster.member=alpha"], without: ["--cluster.initial-members"])
                _ = try await cluster.leader()
                let found = try JSONDecoder().decode(TargetsDocument.self, from: Data(try await node.request("/api/v1/targets").body))
                #expect(found.targets.map { $0.name }.sorted() == ["cache", "db", "late", "web"])
                #expect(found.targets.compactMap { $0.maintenance?.reason }.sorted() == ["move", "new disk"])
            }
        }

        private static func store(_ name: String) throws -> Data {
            let text = try Data(contentsOf: Checkout.testFile(name))
            let packed = try #require(Data(base64Encoded: text, options: .ignoreUnknownCharacters))
            return Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))
        }
    }
}
