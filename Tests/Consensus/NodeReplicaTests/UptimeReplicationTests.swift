import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

@Suite struct UptimeReplicationTests {
    /// A snapshot of an earlier version has the view without its history.
    @Test(arguments: [false, true]) func nodesAgreeAgainAfterOneHasLostTheHistory(isLeader: Bool) throws {
        var cluster = try VirtualCluster(count: 3)
        _ = cluster.run(for: .seconds(30))
        let victim = try #require(cluster.nodes.nodes.first { ($0 == cluster.leader) == isLeader })
        let digest = cluster.nodes[victim].map { SnapshotCoding.digest(of: $0.replica.view, at: .zero) }
        cluster.damageView(of: victim) { $0.uptime = nil }
        #expect(cluster.nodes[victim].map { SnapshotCoding.digest(of: $0.replica.view, at: .zero) } == digest)
        _ = cluster.run(for: .seconds(3))
        let repaired = try #require(cluster.nodes[victim]?.replica.view.uptime)
        let isKept = repaired.nodes.totals(of: victim.rawValue, last: .max).up > 20_000
        #expect(isKept != isLeader)
        _ = cluster.run(for: .seconds(5))
        let agree = cluster.run(for: .seconds(2)) { all in
            all.nodes.values.allSatisfy { $0.replica.view == all.nodes[victim]?.replica.view }
        }
        #expect(agree && cluster.nodes[victim]?.replica.view.uptime?.installedAt == repaired.installedAt)
    }

    @Test func aLongHistoryIsInstalledInAnEntryThatEarlierVersionsRead() throws {
        var cluster = try VirtualCluster(count: 1)
        _ = cluster.run(for: .seconds(5))
        var replica = try #require(cluster.nodes.values.first?.replica)
        let history = try #require(longHistory(targets: 1_600))
        replica.view.uptime = history
        replica.followerWithoutUptimeAt = ClusterTime(milliseconds: 1)
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 2), wallTime: WallTime(milliseconds: 2), ruleVersion: 0, settings: VerdictSettings())
        round.uptime = replica.uptime(for: round)
        let (whole, sent, limit) = (history.encoded.count, HealthRoundCoding.encode(round).count, 4 << 20)
        let outages = round.uptime?.targets.totals(of: 1_600, last: .max).outages
        #expect((limit..<replica.configuration.raft.limits.entryBytes).contains(whole))
        #expect(sent <= limit)
        #expect(outages == 10)
    }

    /// Each target has had ten outages with the longest reason.
    private func longHistory(targets: UInt64) -> UptimeHistory? {
        var track = UptimeTrack(id: 0, nameChecksum: 0, at: 0)
        for _ in 0..<10 {
            track.enter(.down, isUp: false, reason: String(repeating: "\u{10000}", count: 64), at: 0, wall: 1 << 40)
            track.enter(.up, isUp: true, reason: "", at: 0, wall: 1 << 40)
        }
        // An empty history ends with its number of targets.
        var bytes = Array(UptimeHistory().encoded.dropLast())
        bytes.pack(Int64(targets))
        for id in 1...targets {
            track.id = id
            track.pack(into: &bytes)
        }
        return UptimeHistory(encoded: bytes)
    }
}
