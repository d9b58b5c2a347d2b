import ClusterHealth
import Exposition
import MetricCatalog
import RaftCore
import Testing

/// Random rounds are applied to a view. The series that are made with what former views have left must equal those made from nothing.
@Suite struct KeptOutagesTests {
    @Test(arguments: 1...6 as ClosedRange<UInt64>) func keptOutagesChangeNoSeries(seed: UInt64) throws {
        var random = RandomSource(seed: seed)
        func roll(_ count: Int) -> Int { Int(random.number(below: UInt64(count))) }
        var view = ClusterHealthView()
        func seat(_ names: [String]) {
            let members = names.enumerated().map { number, name in
                Membership.Member(id: NodeID(UInt64(number + 1)), name: name, role: .voter, address: "", webURL: "")
            }
            view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        }
        seat(["a"])
        let targets = (0..<6).map { number in
            Target(name: "t\(number)", address: "t\(number):1", labels: number < 3 ? [] : [.init(name: Dependencies.label, value: "t0")])
        }
        var now: UInt64 = 1_000
        var prefix = ""
        var reading: ViewReading?
        var kept = DueLabels()
        var alerts = 0
        for step in 0..<400 {
            now += [1_000, 1_000, 1_000, 29_000][roll(4)]
            let (time, wall) = (ClusterTime(milliseconds: now), WallTime(milliseconds: Int64(now)))
            var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
            round.outages = OutageRound(holds: PageHolds())
            let id = TargetID(UInt32(1 + roll(6)))
            var command: TargetSetCommand?
            switch step == 0 ? 0 : 1 + roll(40) {
            case 0: command = .apply(TargetList(targets), at: "a")
            case 1...6:
                let problem: TargetProblem? = reading?.status(of: id)?.wasUp == false ? nil : .refused
                round.targetSet = TargetSetRound(fit: 1, verdicts: [TargetVerdict(target: id, problem: problem, probers: 1)])
            case 7: command = .maintain(["t\(roll(6))"], Membership.Maintenance(endMilliseconds: now + UInt64(roll(200_000)), reason: ""))
            case 8, 9: round.outages?.notes = [.init(id, .fails(reason: ["silent", "closed"][roll(2)]))]
            case 10: prefix += "x"
            case 11: seat(roll(2) == 0 ? ["a"] : ["a", "t4"])
            case 12, 13: round.decisions[NodeID(1)] = .init(state: roll(2) == 0 ? .up : .down, downReason: nil, flapping: false)
            default: break
            }
            if let command {
                let change = try view.targetSet.change(for: command, members: view.membership, at: time, wallTime: wall)
                round.targetSet = TargetSetRound(change: change)
            }
            _ = view.apply(round)
            let present = ViewReading(view, titles: targets.map { prefix + $0.name }, after: reading)
            reading = present
            let facts = ViewFacts(present, term: Term(1), index: .zero, tracking: ViewFacts.LeaderTracking(leader: NodeID(1)))
            var fresh = DueLabels()
            let expected = Catalog.committedFamilies(facts, [], &fresh)
            let found = Catalog.committedFamilies(facts, [], &kept)
            try #require(found == expected, "round \(step)")
            alerts += expected.first { $0.name == "quorum_alert_due" }?.points.seriesCount ?? 0
        }
        #expect(alerts > 100)
    }
}
