import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// What marks are made of stays what it is: a recording of an earlier version must replay.
@Suite struct EffectMarkTests {
    /// Effects that are small or seldom are summed as they are worded, and words are made of stored properties: one more of them, be it
    /// only a copy of what is there, is another mark.
    @Test func aConfigurationIsWordedAsItWas() {
        let effect = ReplicaEffect.log(.membershipChanged(RecordedInputTests.membership))
        let member =
            "RaftCore.Membership.Member(id: 3, name: \"a\", role: RaftCore.Membership.Role.voter, address: \"a:1\", "
            + "webURL: \"http://a:2\", maintenance: nil, extra: [])"
        let id = RecordedInputTests.membership.clusterID
        #expect(
            "\(effect)"
                == "log(RaftCore.RaftFact.membershipChanged(RaftCore.Membership(clusterID: \(id), members: [\(member)], extra: [])))")
    }

    @Test(arguments: [(UInt64(1), false), (RecordingEncoder.format, true)])
    func anElectionsCauseChangesTheMarkExceptInTheFirstFormat(format: UInt64, differs: Bool) throws {
        let snapshot: ReplicaSnapshot = try TestedNode().node.published
        var other: ReplicaSnapshot = snapshot
        other.status.counters.electionCauses[0] += 1
        var marker = EffectMarker(format: format)
        let marks: [EffectMark] = marker.marks(of: [.publish(snapshot), .publish(other)])
        #expect((marks[0] != marks[1]) == differs)
    }
}
