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

    @Test(arguments: ["", "job"]) func `a header that an old version stored raises the level, unless it is imported`(source: String) {
        var target = Target(name: "w", address: "http://w/", probe: .http, labels: [Target.Label(name: "quorum_headers", value: "A: b")])
        target.source = source
        var cluster = TargetSetFixture(targets: 0)
        var part = TargetSetRound(change: TargetSetChange())
        part.change?.added = [target]
        part.requiredLevel = FeatureLevel.checks
        cluster.apply(part)
        #expect(cluster.view.targetSet.asProbed(target).hasChecks == !source.isEmpty)
        #expect(PublishedTarget(target).labels.map(\.value) == ["xxxxx"] && target.label("quorum-headers") == "xxxxx")
        #expect(cluster.view.dueLevel == (source.isEmpty ? FeatureLevel.requests : nil))
    }

    @Test(arguments: 0...FeatureLevel.own + 1)
    func `the last sample of an old store holds nothing back that every peer knows`(level: UInt32) {
        var cluster = TargetSetFixture(targets: 3)
        let wall = WallTime(milliseconds: 0)
        var round = HealthRound(clusterTime: ClusterTime(milliseconds: 0), wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
        round.samples[NodeID(2)] = HealthSample(measuredAt: wall, version: "", featureLevel: 0)
        _ = cluster.view.apply(round)
        #expect(cluster.view.member(below: level) == (level > 13 ? "m2" : nil))
    }
}
