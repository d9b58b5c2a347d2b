import ClusterHealth
import RaftCore
import Testing

@testable import ClusterSimulator

/// The checkers of targets with named probers.
@Suite struct ProberCheckerTests {
    /// What the checker says to a round about a target of `a`, when all three voters report no exception.
    private func judge(_ verdict: TargetVerdict, isSkipped: Bool = false) throws -> String? {
        let (voters, now): ([NodeID], MonotonicInstant) = ([Forged.a, Forged.b, Forged.c], MonotonicInstant(nanoseconds: 0))
        let members: Membership = Membership(
            clusterID: ClusterID(high: 1, low: 1),
            members: zip(voters, ["a", "b", "c"]).map { Membership.Member(id: $0, name: $1, role: .voter, address: "", webURL: "") })
        var change: TargetSetChange = TargetSetChange()
        change.added = [Target(name: "s00", address: "s00:80", labels: [Target.Label(name: Target.probersLabel, value: "a")])]
        var round: HealthRound = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound(change: change)
        var (view, checker): (ClusterHealthView, TargetEvidence) = (ClusterHealthView(), TargetEvidence())
        _ = view.apply(round)
        checker.led(Forged.a, Term(2), local: now)
        for voter in voters {
            var health: HealthAttachment = HealthAttachment()
            health.targets = TargetReport(observer: voter, isFit: true, knownThrough: TargetID(1))
            health.targets?.skipped = isSkipped ? [TargetID(1)] : []
            let reply: Message = Message(term: Term(2), body: .heartbeatReply(HeartbeatReply(round: 1)))
            checker.delivered(reply, health, from: voter, to: Forged.a, term: Term(2), local: now)
        }
        let part: TargetSetRound = TargetSetRound(fit: 7, verdicts: [verdict])
        return try objection {
            try checker.proposed(part, in: Forged.entry(9, 2), by: Forged.a, view.targetSet, voters: voters, members, local: now)
        }
    }

    @Test func aVerdictByAVoterOutsideTheSetOrWithoutAProbeIsFound() throws {
        func up(by probers: UInt8) -> TargetVerdict { TargetVerdict(target: TargetID(1), problem: nil, probers: probers) }
        #expect(try judge(up(by: 1)) == nil)
        #expect(try judge(up(by: 3)) == "named-probers")
        #expect(try judge(up(by: 1), isSkipped: true) == "target-evidence")
    }
}
