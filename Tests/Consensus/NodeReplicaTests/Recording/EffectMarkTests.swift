import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

@Suite struct EffectMarkTests {
    @Test func anElectionsCauseChangesTheMark() throws {
        let snapshot: ReplicaSnapshot = try TestedNode().node.published
        var other: ReplicaSnapshot = snapshot
        other.status.counters.electionCauses[0] += 1
        var marker = EffectMarker()
        let marks: [EffectMark] = marker.marks(of: [.publish(snapshot), .publish(other)])
        #expect(marks[0] != marks[1])
    }
}
