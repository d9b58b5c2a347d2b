import ClusterHealth
import Findings
import RaftCore
import TargetAudits
import Testing

@Suite struct StrandedPlanTests {
    private let team: MaintenancePlan.Subject = .labels([Target.Label(name: "team", value: "db")])

    /// - Parameter chosen: the names that the plan has chosen; nil if it has not begun.
    private func plan(_ subject: MaintenancePlan.Subject, chosen: [String]? = nil, isRecurring: Bool = false) -> MaintenancePlan {
        var plan = MaintenancePlan(
            subject: subject, start: WallTime(milliseconds: 1), end: WallTime(milliseconds: 2), reason: "work", isRecurring: isRecurring)
        guard let chosen else { return plan }
        plan.given = Membership.Maintenance(endMilliseconds: 2, reason: "work")
        plan.chosen = chosen.map { NameKey.of($0) }.sorted()
        return plan
    }

    private func targetSet(_ plans: [MaintenancePlan], names: [String]) throws -> TargetSet {
        let start = ClusterTime(milliseconds: 0)
        let rows: [TargetRow] = names.indices.map { (position: Int) -> TargetRow in
            TargetRow(
                id: TargetID(UInt32(position + 1)), isUp: true, problem: nil, since: start, sinceWall: WallTime(milliseconds: 1),
                timesUp: 0, timesDown: 0, changeWeight: 0, changedAt: start)
        }
        let stored: TargetSet? = TargetSet(
            rows: rows, targets: names.map { Target(name: $0, address: "db:1") }, lastID: TargetID(UInt32(names.count)), list: nil,
            files: NodeMap(), maintained: [], isBlind: false, events: [], revision: 0, chain: 0, schedule: MaintenanceSchedule(plans: plans)
        )
        return try #require(stored)
    }

    private func reported(_ plans: [MaintenancePlan], names: [String]) throws -> [String] {
        TargetAudit.strandedPlans(in: try targetSet(plans, names: names))?.names ?? []
    }

    @Test func aPlanIsReportedWhileItsTargetIsGone() throws {
        for one in [plan(.target("db")), plan(.target("db"), chosen: ["db"])] {
            #expect(try reported([one], names: ["web"]) == ["db"])
            #expect(try reported([one], names: ["web", "db"]) == [])
        }
        #expect(try reported([plan(.target("db#removed"))], names: ["db"]) == ["db#removed"])
    }

    @Test func aRunningPlanThatHasFollowedARenameIsNotReported() throws {
        #expect(try reported([plan(.target("db"), chosen: ["db", "orders"])], names: ["orders"]) == [])
    }

    @Test func aPlanByLabelsIsReportedOnlyOnceItHasBegun() throws {
        #expect(try reported([plan(team)], names: ["web"]) == [])
        #expect(try reported([plan(team, chosen: [])], names: ["web"]) == ["targets with team=db"])
        #expect(try reported([plan(team, chosen: ["web"])], names: ["web"]) == [])
    }

    @Test func windowsAndPlansOfMembersAreNotReported() throws {
        #expect(try reported([plan(team, chosen: [], isRecurring: true), plan(.member(NodeID(1)))], names: ["web"]) == [])
    }

    @Test func fiftyPlansAreOneFinding() throws {
        let plans: [MaintenancePlan] = (0..<50).map { plan(.target("t\($0)")) }
        let finding: Finding? = TargetAudit.strandedPlans(in: try targetSet(plans, names: ["web"]))
        #expect(finding?.kind == .planWithoutTarget && finding?.count == 50)
    }

    @Test func aPlanIsFoundByItsMaskedNameAndByItsOwnURLOnly() throws {
        let url: String = "https://a/?token=abc"
        let name: String = try #require(MaskedName(url)).text()
        let stranded: TargetSet = try targetSet([plan(.target(name))], names: ["web"])
        let counts: [Int] = [name, url, "https://a/?token=other"].map { stranded.strandedPlans(named: $0).count }
        #expect(counts == [1, 1, 0])
    }
}
