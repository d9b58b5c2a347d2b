import ClusterHarness
import ScrapeHistory
import TestSupport
import Testing

extension EndToEnd {
    /// Disks on which every write hangs: their machines are well, and their processes answer.
    @Suite(.enabled(if: FreezableDisk.isPossible, "needs root that may mount loop devices")) struct MembersWithSickDisks {
        private let names = ["a", "b", "c"]

        /// Three nodes that agree, each on a disk of its own, watched while the body runs.
        private func withFreezableTrio(_ body: (HarnessCluster, [String: FreezableDisk], Watch) async throws -> Void) async throws {
            try await withCluster(of: 3) { cluster in
                var disks: [String: FreezableDisk] = [:]
                for node in cluster.nodes { disks[node.name] = try cluster.giveFreezableDisk(node) }
                try await cluster.startAll()
                let watch = cluster.watch()
                await pause(for: .milliseconds(3_200))
                do {
                    try await body(cluster, disks, watch)
                } catch {
                    await watch.stop()
                    throw HarnessError("\(error)\n\(cluster.logs)")
                }
                await watch.stop()
                expectNone(HistoryChecks.all(watch.observations, removals: []))
                let fallen = watch.observations.filter { observation in names.contains { observation.shows($0, up: false) } }
                #expect(fallen.isEmpty, "a sick disk is not a sick machine: \(fallen.prefix(3))")
            }
        }

        /// Waits for the view that shows a member in a state.
        private func awaitState(_ state: String, of member: String, in cluster: HarnessCluster) async throws {
            _ = try await eventually("\(member) \(state)", within: .hangLimit) {
                try await cluster.serving()?.view?.members[member]?.state == state ? true : nil
            }
        }

        @Test(.needs("/sbin/mkfs.ext4")) func aFollowerWhoseDiskHangsIsDegradedAndTheOthersGoOn() async throws {
            try await withFreezableTrio { cluster, disks, _ in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                let disk = try #require(disks[victim.name])
                try disk.freeze()
                try await awaitState("degraded", of: victim.name, in: cluster)
                let before = try #require(try await cluster.serving()?.view)
                // Longer than `down-after`: it is heard all the same.
                await pause(for: .seconds(4))
                let after = try #require(try await cluster.serving()?.view)
                #expect(after.index >= before.index + 4 && after.term == before.term, "\(before) then \(after)")
                #expect(after.members[victim.name]?.state == "degraded")
                let transfer = try await leader.command(["transfer-leadership", "--to", victim.name])
                #expect(transfer.status == 1 && transfer.text.contains("did not take over within an election timeout"), "\(transfer.text)")
                await cluster.expectLine("warn", "\(victim.name) is degraded: it responds, and reports a problem of its own")
                await victim.expectLine("error", "the disk is too slow: one write has taken longer than an election timeout")
                try disk.thaw()
                try await awaitState("up", of: victim.name, in: cluster)
                await victim.expectLine("info", "the disk keeps up again")
            }
        }

        @Test(.needs("/sbin/mkfs.ext4")) func aLeaderWhoseDiskHangsHandsOver() async throws {
            try await withFreezableTrio { cluster, disks, watch in
                let leader = try await cluster.leader()
                let disk = try #require(disks[leader.name])
                try disk.freeze()
                _ = try await eventually("another leader", within: .hangLimit) {
                    try await cluster.serving().flatMap { $0.node == leader.name ? nil : true }
                }
                try await awaitState("degraded", of: leader.name, in: cluster)
                let replaced = ContinuousClock.now
                try await watch.first("a view", askedAfter: replaced + .seconds(2), within: .hangLimit) { $0.view != nil }
                let led = watch.observations(askedAfter: replaced).filter { $0.view != nil }.map(\.node)
                #expect(!led.isEmpty && !led.contains(leader.name), "\(Set(led))")
                try disk.thaw()
                try await awaitState("up", of: leader.name, in: cluster)
            }
        }
    }
}
