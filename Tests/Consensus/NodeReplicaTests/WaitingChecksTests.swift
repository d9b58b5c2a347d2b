import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

/// A label such as `quorum_status` in a cluster of one, whose program is upgraded.
@Suite struct WaitingChecksTests {
    private var tested: TestedNode
    private var target: Target = Target(
        name: "w", address: "http://w/", probe: .http, labels: [Target.Label(name: "quorum_status", value: "401")])

    init() throws {
        tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])])
        _ = install(FeatureLevel.own)
    }

    private mutating func install(_ level: UInt32) -> [NodeEffect] {
        tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test", featureLevel: level)))
            + tested.pass(.seconds(3))
    }

    /// For each order, whether its targets have checks.
    private func checks(_ effects: [NodeEffect]) -> [[Bool]] {
        effects.compactMap { if case .watch(let order) = $0 { order.share.targets(of: order.targetSet).map(\.1.hasChecks) } else { nil } }
    }

    @Test mutating func aListWaitsForALaterLevel() {
        var list = TargetList([target])
        list.awaitedLevel = FeatureLevel.own + 1
        tested.take(.ownList(list))
        tested.pass(.seconds(2))
        #expect(tested.node.ownListRefusal?.contains("member a is too old") == true && tested.node.published.view.targetSet.isUnused)
        let effects: [NodeEffect] = install(FeatureLevel.own + 1)
        #expect(checks(effects) == [[true]] && tested.node.published.view.targetSet.requiredLevel == FeatureLevel.checks)
    }

    @Test mutating func theChecksOfAnImportTakeEffect() {
        target.source = "job"
        let poll: SourcePoll = SourcePoll(source: "P", interval: .seconds(30), result: .listed(TargetList([target])))
        let effects: [NodeEffect] = tested.take(.polled(poll)) + tested.pass(.seconds(3))
        #expect(checks(effects).last == [true] && tested.node.published.view.targetSet.requiredLevel == FeatureLevel.checks)
    }
}
