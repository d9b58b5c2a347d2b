import ClusterHealth
import RaftCore
import Testing

@testable import ClusterSimulator

@Suite struct UptimeTruthTests {
    @Test(arguments: [900, 1_000, 1_100] as [Int64]) func aHistoryThatIsNotTrueTimeIsFound(booked: Int64) {
        var checker = UptimeTruth(hasTrueRates: true, tolerance: 5_000)
        var view = ClusterHealthView()
        let member = Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "", webURL: "")
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        var found: String?
        for second in Int64(0)..<5 {
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(second * booked)), wallTime: WallTime(milliseconds: second * booked),
                ruleVersion: 0, settings: VerdictSettings())
            round.uptime = second == 0 ? UptimeHistory() : nil
            round.decisions[member.id] = HealthRound.Decision(state: .up)
            do { try checker.proposed(round, in: Term(1), view, at: second * 1_000 * RunPlan.millisecond) } catch { found = error.checker }
            _ = view.apply(round)
        }
        #expect(found == (booked == 1_000 ? nil : "uptime"))
    }

    /// The checker is told of a run of successes of 2 s, and the history gets the given one.
    @Test(arguments: [20, 21, 60] as [Int32]) func moreDowntimeTakenBackThanWasConfirmedIsFound(bookedTenths: Int32) {
        var checker = UptimeTruth(hasTrueRates: true, tolerance: 5_000)
        var view = ClusterHealthView()
        let member = Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "", webURL: "")
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        let target = TargetID(1)
        var change = TargetSetChange()
        change.added = [Target(name: "db", address: "db:22")]
        var found: String?
        for second in Int64(0)..<20 {
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(second * 1_000)), wallTime: WallTime(milliseconds: second * 1_000),
                ruleVersion: 0, settings: VerdictSettings())
            round.uptime = second == 0 ? UptimeHistory() : nil
            if second == 1 { round.targetSet = TargetSetRound(change: change) }
            if second == 2 || second == 16 {
                round.targetSet = TargetSetRound(
                    fit: 1, verdicts: [TargetVerdict(target: target, problem: second == 2 ? .silent : nil, probers: 1)])
            }
            round.outages = OutageRound(holds: PageHolds(), notes: second == 12 ? [.init(target, .responds(recoveryTenths: 20))] : [])
            do { try checker.proposed(round, in: Term(1), view, at: second * 1_000 * RunPlan.millisecond) } catch { found = error.checker }
            if second == 12 { round.outages?.notes = [.init(target, .responds(recoveryTenths: bookedTenths))] }
            _ = view.apply(round)
        }
        #expect(found == (bookedTenths == 20 ? nil : "uptime"))
    }

    @Test func aClockThatIsSetBackAfterAMaintenanceShortensOnlyTheTimeOfTheRestart() throws {
        var checker = UptimeTruth(hasTrueRates: true, tolerance: 5_000)
        checker.wallError = 600_000
        var view = ClusterHealthView()
        let member = Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "", webURL: "")
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        let target = TargetID(1)
        var (addition, maintenance) = (TargetSetChange(), TargetSetChange())
        addition.added = [Target(name: "db", address: "db:22")]
        maintenance.maintained = [.init(target: target, maintenance: .init(endMilliseconds: 7_500, reason: ""))]
        let parts: [Int64: TargetSetRound] = [
            1: TargetSetRound(change: addition), 5: TargetSetRound(change: maintenance),
            6: TargetSetRound(fit: 1, verdicts: [TargetVerdict(target: target, problem: .silent, probers: 1)]),
        ]
        for second in Int64(0)..<12 {
            let wall = WallTime(milliseconds: second * 1_000 + ((3..<9).contains(second) ? 600_000 : 0))
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(second * 1_000)), wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
            round.unwatched = second == 3 ? Unwatched(from: WallTime(milliseconds: 2_000), to: wall) : nil
            round.targetSet = parts[second]
            round.outages = OutageRound(holds: PageHolds(), notes: second == 10 ? [.init(target, .fails(reason: "silent"))] : [])
            try checker.proposed(round, in: Term(1), view, at: second * 1_000 * RunPlan.millisecond)
            _ = view.apply(round)
        }
        #expect(view.uptime?.targets.totals(of: 1, last: .max).down == 3_000)
    }

    @Test func aNodeThatLeavesAndReturnsBetweenTwoRoundsKeepsItsStateUntilTheSecond() throws {
        var checker = UptimeTruth(hasTrueRates: true, tolerance: 5_000)
        var view = ClusterHealthView()
        let members = [1, 2].map { Membership.Member(id: NodeID($0), name: "m\($0)", role: .voter, address: "m\($0):1", webURL: "") }
        let both = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        view.apply(both)
        for second in Int64(0)..<6 {
            if second == 3 {
                view.apply(Membership(clusterID: both.clusterID, members: [members[0]]))
                view.apply(both)
            }
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(second * 1_000)), wallTime: WallTime(milliseconds: second * 1_000),
                ruleVersion: 0, settings: VerdictSettings())
            for member in members { round.decisions[member.id] = HealthRound.Decision(state: .up) }
            try checker.proposed(round, in: Term(1), view, at: second * 1_000 * RunPlan.millisecond)
            _ = view.apply(round)
        }
        #expect(view.uptime?.nodes.totals(of: 2, last: .max).up == 5_000)
    }
}
