import ClusterHarness
import Glibc
import ScrapeHistory
import Testing

extension EndToEnd {
    /// What is done to the node that leads.
    @Suite struct Leader {
        @Test func aKilledLeaderIsReplacedAndShownDownAndNobodyElseIs() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let survivors = cluster.nodes(except: leader).map(\.name)
                let killed = ContinuousClock.now
                leader.kill()
                let next = try await watch.first("another leader", askedAfter: killed, within: .hangLimit) { $0.view != nil }
                #expect(survivors.contains(next.node))
                try await watch.first("\(leader.name) down", askedAfter: killed, within: .hangLimit) { $0.shows(leader.name, up: false) }
                await cluster.node(next.node).expectLine("info", "this node leads the cluster")
                await cluster.node(next.node).expectLine("info", "lost the leader \(leader.name)")
                await cluster.expectLine("warn", "\(leader.name) is down: its machine responds, the process does not")
                for name in survivors where name != next.node {
                    await cluster.node(name).expectLine("info", "\(next.node) leads the cluster")
                }
                try leader.start()
                let restarted = ContinuousClock.now
                try await watch.first("all up", askedAfter: restarted, within: .hangLimit) { $0.showsUp(["a", "b", "c"]) }
                expectNone(HistoryChecks.neverDown(survivors, in: watch.observations))
            }
        }

        @Test func aFrozenLeaderIsReplacedAndNeverServesAnOldViewWhenItThaws() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let survivors = cluster.nodes(except: leader).map(\.name)
                let frozen = ContinuousClock.now
                leader.signal(SIGSTOP)
                let next = try await watch.first("another leader", askedAfter: frozen, within: .hangLimit) {
                    $0.view != nil && $0.node != leader.name
                }
                #expect(survivors.contains(next.node))
                try await watch.first("\(leader.name) down", askedAfter: frozen, within: .hangLimit) { $0.shows(leader.name, up: false) }
                await pause(until: frozen + .seconds(5))
                leader.signal(SIGCONT)
                let thawed = ContinuousClock.now
                try await watch.first("the thawed node's answer", askedAfter: thawed, within: .hangLimit) {
                    $0.node == leader.name && $0.picture != nil
                }
                try await watch.first("all up", askedAfter: thawed, within: .hangLimit) { $0.showsUp(["a", "b", "c"]) }
                expectNone(HistoryChecks.neverDown(survivors, in: watch.observations))
            }
        }

        @Test func aStoppedLeaderHandsOver() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let survivors = cluster.nodes(except: leader).map(\.name)
                let told = ContinuousClock.now
                leader.signal(SIGTERM)
                try await watch.first("another leader", askedAfter: told, within: .hangLimit) { $0.view != nil && $0.node != leader.name }
                let ending = try #require(leader.current)
                #expect(try await ending.waitForEnd(within: .hangLimit) == .exited(0))
                let down = try await watch.first("\(leader.name) down", askedAfter: told, within: .hangLimit) {
                    $0.shows(leader.name, up: false)
                }
                #expect(down.view?.members[leader.name]?.reason == "stopped")
                await leader.expectLine("info", "this node no longer leads: it handed over")
                await cluster.expectLine("warn", "\(leader.name) is down: it was stopped")
                await pause(until: told + .seconds(3))
                expectNone(HistoryChecks.neverDown(survivors, in: watch.observations))
            }
        }
    }
}
