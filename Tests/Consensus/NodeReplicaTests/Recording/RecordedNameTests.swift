import RaftCore
import Testing

@testable import ClusterHealth
@testable import NodeReplica

/// A recording of a release replays only while its effects are described with the same names.
@Suite struct RecordedNameTests {
    @Test func anEventOfTheTargetSetKeepsItsRecordedNames() {
        let event = TargetSetEvent(
            kind: .up, count: 1, names: ["targetSet"], labels: [], problem: nil, clusterTime: ClusterTime(milliseconds: 1),
            wallTime: WallTime(milliseconds: 1))
        let expected = #"rosterEvent(ClusterHealth.RosterEvent(kind: ClusterHealth.RosterEvent.Kind.up, count: 1, names: ["targetSet"], "#
        #expect(ReplicaEffect.targetSetEvent(event).recordedDescription.hasPrefix(expected))
    }

    @Test func aRefusalKeepsItsRecordedNames() {
        let expected = "answerRequest(ticket: 1, NodeReplica.RequestOutcome.rosterRefused(ClusterHealth.RosterRefusal.tooMany))"
        #expect(ReplicaEffect.answerRequest(ticket: 1, .targetSetRefused(.tooMany)).recordedDescription == expected)
    }
}
