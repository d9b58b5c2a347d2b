import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct FeatureLevelTests {
    @Test func aClusterWithTargetsWaitsForAllMembersBeforeItUsesTheNextLevel() {
        var cluster = TargetSetFixture(targets: 3)
        let (next, wall) = (FeatureLevel.own + 1, WallTime(milliseconds: 0))
        var round = HealthRound(clusterTime: ClusterTime(milliseconds: 0), wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
        for (level, oldest) in [(FeatureLevel.own, "m2"), (next, nil)] {
            round.samples[NodeID(2)] = HealthSample(measuredAt: wall, version: "", featureLevel: level)
            _ = cluster.view.apply(round)
            #expect(cluster.view.member(below: next) == oldest)
        }
        #expect(cluster.view.targetSet.requiredLevel == FeatureLevel.targets)
        var part = TargetSetRound()
        part.requiredLevel = next
        cluster.apply(part)
        cluster.put(TargetSetFixture.list(4), from: "a")
        #expect(cluster.view.targetSet.requiredLevel == next)
    }

    @Test(arguments: [
        ("builtin:postgres_ping", FeatureLevel.ownHolds, TargetSetRefusal.memberLacksDatabases("m2")),
        ("builtin:mysql_ping", FeatureLevel.ownHolds, .memberLacksDatabases("m2")),
        ("builtin:redis_ping", FeatureLevel.ownHolds, .memberLacksDatabases("m2")),
        ("builtin:redis_ping", FeatureLevel.own, nil), ("redis_ping", FeatureLevel.ownHolds, nil),
    ])
    func `a list with a database module waits for all members, and stores no new level`(
        module: String, level: UInt32, refusal: TargetSetRefusal?
    ) {
        var cluster = TargetSetFixture(targets: 3)
        let wall = WallTime(milliseconds: 0)
        var round = HealthRound(clusterTime: ClusterTime(milliseconds: 0), wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
        round.samples[NodeID(2)] = HealthSample(measuredAt: wall, version: "", featureLevel: level)
        _ = cluster.view.apply(round)
        var target = Target(name: "db", address: "db:1")
        target.module = module
        for command in [TargetSetCommand.apply(TargetList([target]), at: "m1"), .file(TargetList([target]), of: NodeID(1), name: "m1")] {
            #expect(cluster.view.levelRefusal(of: command) == refusal)
            #expect(command.requiredLevel == FeatureLevel.modules)
        }
    }
}
