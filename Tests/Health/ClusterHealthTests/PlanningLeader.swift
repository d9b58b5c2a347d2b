import RaftCore
import Testing

@testable import ClusterHealth

enum MaintenanceKind: CaseIterable { case byHand, runningPlan, waitingPlan }

/// A leader with the targets a and b in rack r1, and c in r2. Times are seconds of the wall clock.
struct PlanningLeader {
    var view = TargetSetFixture(
        voters: 3, list: TargetList([("a", "r1"), ("b", "r1"), ("c", "r2")].map { TargetSetFixture.target($0, rack: $1) })
    ).view
    var planner = MaintenancePlanner()
    var wall = WallTime(milliseconds: 0)
    var time = ClusterTime(milliseconds: 5_000)
    /// How many entries the planner has asked for.
    var steps = 0

    /// The reason of each target and member that is in maintenance.
    var reasons: [String: String] {
        let targets = zip(view.targetSet.rows, view.targetSet.targets).map { ($1.name, view.targetSet.maintenance(of: $0.id, at: time)) }
        let members = (view.membership?.members ?? []).map { ($0.name, $0.maintenance?.holds(at: time) == true ? $0.maintenance : nil) }
        return Dictionary(uniqueKeysWithValues: targets + members).compactMapValues { $0?.reason }
    }

    mutating func take(_ command: TargetSetCommand) throws(TargetSetRefusal) {
        if let change = try view.change(for: command, members: view.membership, at: time, wallTime: wall) { apply(change) }
        settle()
    }

    mutating func maintain(_ name: String, until seconds: Int64) throws {
        let end = time.milliseconds + UInt64(seconds * 1_000 - wall.milliseconds)
        try take(.maintain([name], Membership.Maintenance(endMilliseconds: end, reason: "by hand")))
    }

    /// The maintenance ends at 300 s. A waiting plan begins at 50 s.
    mutating func maintain(_ name: String, _ kind: MaintenanceKind) throws {
        guard kind != .byHand else { return try maintain(name, until: 300) }
        let start = WallTime(milliseconds: kind == .waitingPlan ? 50_000 : 0)
        try take(.plan(MaintenancePlan(subject: .target(name), start: start, end: WallTime(milliseconds: 300_000), reason: "work")))
    }

    /// - Parameter isStopped: all nodes were down meanwhile.
    mutating func reach(_ seconds: Double, isStopped: Bool = false) {
        let next = Int64(seconds * 1_000)
        if isStopped {
            planner = MaintenancePlanner()
        } else {
            time = ClusterTime(milliseconds: time.milliseconds + UInt64(next - wall.milliseconds))
        }
        wall = WallTime(milliseconds: next)
        settle()
    }

    private mutating func settle() {
        for _ in 0..<10 {
            switch planner.plan(view, time: time, wall: wall) {
            case .targetSet(let change): apply(change)
            case .membership(.maintain(let id, let maintenance)):
                let members = (view.membership?.members ?? []).map {
                    Membership.Member(
                        id: $0.id, name: $0.name, role: .voter, address: "", webURL: "",
                        maintenance: $0.id == id ? maintenance : $0.maintenance)
                }
                view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
                // A commit takes time.
                (time, wall) = (ClusterTime(milliseconds: time.milliseconds + 2), WallTime(milliseconds: wall.milliseconds + 2))
            case .membership, nil: return
            }
            steps += 1
        }
        Issue.record("the planner does not come to rest")
    }

    private mutating func apply(_ change: TargetSetChange) {
        var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: VerdictRule.version, settings: VerdictSettings())
        round.targetSet = TargetSetRound(change: change)
        _ = view.apply(round)
        planner.viewChanged()
    }
}
