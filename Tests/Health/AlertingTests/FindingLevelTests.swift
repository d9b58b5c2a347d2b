import ClusterHealth
import RaftCore
import Testing

@testable import Findings

@Suite struct FindingLevelTests {
    @Test(arguments: [FeatureLevel.own, FeatureLevel.own + 1]) func aNewKindIsPostedOnlyWhileAllMembersKnowIt(level: UInt32) {
        var member = MemberRow(name: "a", role: .voter, address: "a:10311", webURL: "")
        member.sample = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "", featureLevel: level)
        var rows = NodeMap<MemberRow>()
        rows[NodeID(1)] = member
        let members = [Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "a:10311", webURL: "")]
        let view = ClusterHealthView(
            membership: Membership(clusterID: ClusterID(high: 1, low: 1), members: members), rows: rows,
            clusterTime: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: 1), transitions: [],
            links: NodeMap<ObserverReport>(), targetSet: TargetSet())
        #expect(Finding(.secretPublished).row.isPosted(in: view))

        var row: FindingRow = Finding(.responseTimesDamaged, of: "a").row
        row.postedFrom = FeatureLevel.own + 1
        let posting = DueAlert.Posting(isOptional: true, level: row.postedFrom)
        let isKnown: Bool = level > FeatureLevel.own
        #expect(row.isPosted(in: view) == isKnown)
        #expect(posting.applies(in: view, sendsWarnings: true) == isKnown)
    }
}
