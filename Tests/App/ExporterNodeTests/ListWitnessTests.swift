import ClusterHealth
import NodeReplica
import RaftCore
import Testing

@testable import ExporterNode

struct ListWitnessTests {
    @Test(arguments: [false, true]) func aLostReplyWaitsForTheListOrForALaterRound(wasActive: Bool) {
        let sent = TargetList([Target(name: "db", address: "db:22")]).digest
        let other = TargetList([Target(name: "web", address: "web:22")]).digest
        let witness = ListWitness(digest: sent, wasActive: wasActive, lostAt: MonotonicInstant(nanoseconds: 10))
        func outcome(_ active: ListDigest, roundAt: Int64) -> OperatorOutcome? {
            witness.outcome(
                active: active, appliedIndex: LogIndex(7), lastRoundAt: MonotonicInstant(nanoseconds: roundAt), unknown: .unknown("lost"))
        }
        #expect(outcome(other, roundAt: 9) == nil)
        #expect(outcome(other, roundAt: 11) == .unknown("lost"))
        #expect(outcome(sent, roundAt: 9) == (wasActive ? nil : .done(LogIndex(7))))
        #expect(outcome(sent, roundAt: 11) == .done(wasActive ? nil : LogIndex(7)))
    }
}
