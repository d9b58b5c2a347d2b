import RaftCore
import TestSupport
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

@Suite(.slow) struct UptimeReplicationTests {
    private func agree(_ cluster: inout VirtualCluster, within limit: Duration) -> Bool {
        cluster.run(for: limit) { all in all.nodes.values.allSatisfy { $0.replica.view == all.nodes.values[0].replica.view } }
    }

    /// A snapshot in an old store has the view without its history.
    @Test(arguments: [[true], [false], [true, false]]) func nodesThatHaveLostTheHistoryGetItBack(areLeaders: [Bool]) throws {
        var cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(30))
        let victims = try areLeaders.map { isLeader in try #require(cluster.nodes.nodes.first { ($0 == cluster.leader) == isLeader }) }
        for victim in victims { cluster.damageView(of: victim) { $0.uptime = nil } }
        _ = cluster.run(for: .seconds(3))
        #expect(agree(&cluster, within: .seconds(40)) && cluster.divergences.isEmpty)
        // The log does not give it, so the node must have stored it.
        _ = cluster.run(for: .seconds(1))
        cluster.kill(victims[0])
        try cluster.restart(victims[0], number: 9)
        for node in cluster.nodes.values {
            #expect(node.replica.view.uptime?.nodes.totals(of: victims[0].rawValue, last: .max).up ?? 0 > 30_000)
        }
    }

    @Test func aHistoryThatExceedsAnEntryOfEarlierVersionsArrivesWhole() throws {
        var cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(5))
        let history = try #require(longHistory(targets: 1_600))
        let donor = try #require(cluster.nodes.nodes.first { $0 != cluster.leader })
        #expect(history.archive.count > 4 << 20)
        cluster.damageView(of: donor) { $0.uptime = history }
        let term = cluster.nodes[donor]?.snapshot.status.term
        #expect(agree(&cluster, within: .seconds(60)) && cluster.nodes[donor]?.snapshot.status.term == term)
        #expect(cluster.nodes.values.allSatisfy { $0.replica.view.uptime?.targets.outages(of: 1_600).count == 10 })
    }

    /// Each target has had ten outages with the longest reason.
    private func longHistory(targets: UInt64) -> UptimeHistory? {
        var track = UptimeTrack(id: 0, nameChecksum: 0, at: 0)
        for _ in 0..<10 {
            track.enter(.down, isUp: false, reason: String(repeating: "\u{10000}", count: 64), on: UptimeTimeline(), wall: 1 << 40)
            track.enter(.up, isUp: true, reason: "", on: UptimeTimeline(), wall: 1 << 40)
        }
        // An empty history ends with its targets' clock, their gaps and their number.
        var bytes = Array(UptimeHistory().encoded.dropLast(3))
        for number in [1_000_000, 0, Int64(targets)] { bytes.pack(number) }
        for id in 1...targets {
            track.id = id
            track.pack(into: &bytes)
        }
        return UptimeHistory(encoded: bytes)
    }
}
