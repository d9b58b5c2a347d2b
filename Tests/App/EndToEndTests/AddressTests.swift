import ClusterHarness
import ScrapeHistory
import Testing

extension EndToEnd {
    /// Two nodes with one address: only one of them can be dialled there.
    @Suite struct Addresses {
        @Test func aNewcomerAtADeadMembersAddressIsToldToHaveItRemovedAndThenTakenIn() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let (leader, newcomer) = (try await cluster.leader(), cluster.node("d"))
                let victim = cluster.nodes(except: leader, newcomer)[0]
                victim.kill()
                try newcomer.start(["--cluster.listen-address=\(victim.clusterAddress)", "--cluster.join=\(leader.clusterAddress)"])
                _ = try await eventually("the refusal", within: .hangLimit) {
                    newcomer.log.contains("members remove \(victim.name)'") ? true : nil
                }
                #expect(newcomer.log.contains("would be dialled at \(victim.clusterAddress), where member"), "\(newcomer.lastLogLines)")
                #expect(try await !leader.command(["members", "list"]).text.contains("\nd "))

                watch.willRemove(victim.name)
                let removal = try await leader.command(["members", "remove", victim.name])
                #expect(removal.status == 0, "\(removal.text)")
                let removed = ContinuousClock.now
                try await watch.first("d up", askedAfter: removed, within: .hangLimit) { $0.shows("d", up: true) }
            }
        }

        @Test func aNewcomerThatGivesALivingMembersAddressTakesNobodyAway() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let (leader, newcomer) = (try await cluster.leader(), cluster.node("d"))
                let others = cluster.nodes(except: leader, newcomer)
                try newcomer.start([
                    "--cluster.advertise-address=\(others[0].clusterAddress)", "--cluster.join=\(others[1].clusterAddress)",
                ])
                await [newcomer].expectInLog("would be dialled at \(others[0].clusterAddress), where member")
                await [newcomer].expectInLog("Give it an address of its own with --cluster.advertise-address")
                // Long enough for a voter that was taken away to be called down.
                let refused = ContinuousClock.now
                try await watch.first("a later view", askedAfter: refused + .seconds(5), within: .hangLimit) {
                    $0.showsUp(["a", "b", "c"])
                }
                expectNone(HistoryChecks.neverDown(["a", "b", "c"], in: watch.observations))
                #expect(watch.observations.last { $0.view != nil }?.view?.members["d"] == nil)
                #expect(!leader.log.contains("responds where"), "\(leader.lastLogLines)")
                #expect(!others[1].log.contains("responds where"), "\(others[1].lastLogLines)")
            }
        }

        /// Its store names the old address, and so do those of the others.
        @Test func aMemberThatComesBackElsewhereIsReachedAndItsNewPageIsKnown() async throws {
            try await withWatchedTrio { cluster, _ in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                victim.kill()
                // The port of its page is free for members, because the page moves too.
                let (web, members) = ("127.0.0.2:\(victim.webPort)", "127.0.0.2:\(victim.clusterPort)")
                try victim.start(
                    [
                        "--cluster.listen-address=\(members)", "--cluster.advertise-address=\(members)", "--web.external-url=http://\(web)",
                    ], without: ["--cluster.initial-members"])
                _ = try await eventually("it has caught up", within: .hangLimit) {
                    victim.log.contains("has caught up with the cluster of a, b, c") ? true : nil
                }
                _ = try await eventually("its page among the targets", within: .hangLimit) {
                    try await leader.request("/http_sd").text.contains("\"\(web)\"") ? true : nil
                }
                _ = try await eventually("a spare", within: .hangLimit) {
                    try await leader.request("/metrics").text.contains("\nquorum_raft_failure_tolerance 1\n") ? true : nil
                }
            }
        }
    }
}
