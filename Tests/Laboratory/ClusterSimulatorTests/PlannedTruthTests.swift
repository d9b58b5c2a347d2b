import RaftCore
import Testing

@testable import ClusterHealth
@testable import ClusterSimulator

@Suite struct PlannedTruthTests {
    private let given = Membership.Maintenance(endMilliseconds: 20_500, reason: PlannedTruth.windowPrefix + "1")

    private func round(at seconds: Int64, _ change: TargetSetChange? = nil) -> HealthRound {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(seconds) * 1_000), wallTime: WallTime(milliseconds: seconds * 1_000),
            ruleVersion: VerdictRule.version, settings: VerdictSettings())
        round.targetSet = change.map { TargetSetRound(change: $0) }
        round.targetSet?.requiredLevel = FeatureLevel.plans
        return round
    }

    /// With one target, and a window over all from 10 to 20 s.
    private func objection(
        to next: HealthRound, given: Membership.Maintenance?, target: Membership.Maintenance?, isExempt: Bool = false
    ) -> String? {
        var window = MaintenancePlan(
            subject: .labels([]), start: WallTime(milliseconds: 10_000), end: WallTime(milliseconds: 20_000), reason: "", isRecurring: true)
        window.given = given
        var (view, change) = (ClusterHealthView(), TargetSetChange())
        change.added = [Target(name: "s00", address: "s00:80")]
        change.maintained = [.init(target: TargetID(1), maintenance: target)]
        change.schedule = MaintenanceSchedule(plans: [window]).exempting(isExempt ? change.added : [])
        _ = view.apply(round(at: 0, change))
        do {
            try PlannedTruth.proposed(next, view)
            return nil
        } catch {
            return error.checker
        }
    }

    @Test func aTargetThatItsOwnPlanHasNotChosenIsFound() {
        var plan = MaintenancePlan(
            subject: .target("s00"), start: WallTime(milliseconds: 10_000), end: WallTime(milliseconds: 20_000), reason: "")
        plan.given = given
        var (view, change) = (ClusterHealthView(), TargetSetChange())
        (change.added, change.schedule) = ([Target(name: "s00", address: "s00:80")], MaintenanceSchedule(plans: [plan]))
        _ = view.apply(round(at: 0, change))
        #expect(throws: Violation.self) { try PlannedTruth.proposed(round(at: 15), view) }
    }

    @Test func anOffThatCancelsAPlanInPlaceOfEndingMaintenanceIsFound() throws {
        let plan = MaintenancePlan(
            subject: .target("s00"), start: WallTime(milliseconds: 10_000), end: WallTime(milliseconds: 20_000), reason: "")
        var (before, change, cancelling, ending) = (ClusterHealthView(), TargetSetChange(), TargetSetChange(), TargetSetChange())
        (change.added, change.schedule) = ([Target(name: "s00", address: "s00:80")], MaintenanceSchedule(plans: [plan]))
        change.maintained = [.init(target: TargetID(1), maintenance: given)]
        _ = before.apply(round(at: 0, change))
        (cancelling.schedule, ending.maintained) = (MaintenanceSchedule(), [.init(target: TargetID(1), maintenance: nil)])
        for (change, onlyPlans) in [(cancelling, true), (ending, false)] {
            var after = before
            _ = after.apply(round(at: 1, change))
            try PlannedTruth.ended(plan.subject, onlyPlans: onlyPlans, before: before, after: after)
            #expect(throws: Violation.self) { try PlannedTruth.ended(plan.subject, onlyPlans: !onlyPlans, before: before, after: after) }
        }
    }

    @Test func windowsOfAFollowerWithoutAFileAreFound() throws {
        try PlannedTruth.tookWindows(of: NodeID(1), leader: NodeID(1), ClusterHealthView())
        #expect(throws: Violation.self) { try PlannedTruth.tookWindows(of: NodeID(2), leader: NodeID(1), ClusterHealthView()) }
    }

    @Test func roundsThatLeaveAPlanUndoneAreFound() {
        let (byHand, late) = (Membership.Maintenance(endMilliseconds: 30_000, reason: "work"), round(at: 20))
        var takeover = TargetSetChange()
        takeover.maintained = [.init(target: TargetID(1), maintenance: given)]
        #expect(objection(to: round(at: 9), given: nil, target: nil) == nil)
        #expect(objection(to: round(at: 15), given: given, target: given) == nil)
        #expect(objection(to: round(at: 15), given: given, target: byHand) == nil)
        let found = [
            objection(to: round(at: 10), given: nil, target: nil), objection(to: late, given: given, target: given),
            objection(to: round(at: 15), given: given, target: nil), objection(to: round(at: 15), given: byHand, target: byHand),
            objection(to: round(at: 15), given: given, target: given, isExempt: true),
            objection(to: round(at: 15, takeover), given: given, target: byHand),
        ]
        #expect(found == Array(repeating: "planned-maintenance", count: 6))
    }
}
