import ClusterHarness
import Foundation
import ScrapeHistory
import Testing

extension EndToEnd {
    /// Storage paths that come back from a backup, or from the snapshot of a virtual machine.
    @Suite struct OldStores {
        @Test func aNodeWithAnOlderCopyOfItsStoreEndsAndSaysHowToBringItBack() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                let backup = victim.storagePath + "-backup"
                victim.kill()
                try FileManager.default.createDirectory(atPath: backup, withIntermediateDirectories: false)
                for file in try FileManager.default.contentsOfDirectory(atPath: victim.storagePath) where file.hasPrefix("quorum.sqlite") {
                    try FileManager.default.copyItem(atPath: "\(victim.storagePath)/\(file)", toPath: "\(backup)/\(file)")
                }
                try victim.start()
                let returned = try await cluster.settled()
                let first = try await watch.first("it is up again", askedAfter: returned, within: .hangLimit) {
                    $0.showsUp(["a", "b", "c"])
                }
                // A copy within 30 entries would heal instead.
                try await watch.first("later rounds", askedAfter: returned, within: .hangLimit) {
                    ($0.view?.index ?? 0) > (first.view?.index ?? 0) + 45
                }
                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                try FileManager.default.moveItem(atPath: backup, toPath: victim.storagePath)
                let ended = try victim.start()
                #expect(try await ended.waitForEnd(within: .hangLimit) == .exited(3))
                #expect(victim.log.contains("the data of this node are older than it once was"), "\(victim.lastLogLines)")
                #expect(victim.log.contains("members remove \(victim.name)"))
                #expect(leader.isRunning && leader.log.contains("this node leads the cluster"))
            }
        }
    }
}
