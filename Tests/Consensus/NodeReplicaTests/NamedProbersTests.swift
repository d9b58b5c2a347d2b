import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// The label `quorum_probers` in a cluster of one, named `a`.
@Suite struct NamedProbersTests {
    private func list(_ probers: String) -> TargetList {
        let label: Target.Label = Target.Label(name: Target.probersLabel, value: probers)
        return TargetList([Target(name: "p", address: "p:80", labels: [label]), Target(name: "w", address: "w:80")])
    }

    private func node(rounds: [HealthRound] = []) throws -> TestedNode {
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])], rounds: rounds)
        tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
        tested.pass(.seconds(3))
        return tested
    }

    /// The names of the targets in each order.
    private func probed(_ effects: [NodeEffect]) -> [[String]] {
        effects.compactMap { if case .watch(let order) = $0 { order.share.targets(of: order.targetSet).map(\.1.name) } else { nil } }
    }

    @Test func aNodeProbesWhatNamesItOrNobody() throws {
        var tested: TestedNode = try node()
        for (probers, expected) in [("b", ["w"]), ("b, a", ["p", "w"]), ("c", ["w"]), ("", ["p", "w"])] {
            let effects: [NodeEffect] = tested.take(.ownList(list(probers))) + tested.pass(.seconds(6))
            #expect(probed(effects) == [expected])
        }
    }

    @Test func aLabelThatWaitsInAnOldStoreTakesEffect() throws {
        var change: TargetSetChange = TargetSetChange()
        change.added = list("b").targets
        var round: HealthRound = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound(change: change)
        round.samples[TestedNode.own.id] = HealthSample(
            measuredAt: WallTime(milliseconds: 1), version: "", featureLevel: FeatureLevel.plans)
        let tested = try node(rounds: [round])
        #expect(probed(tested.effects).last == ["w"] && tested.node.published.view.targetSet.requiredLevel == FeatureLevel.probers)
    }
}
