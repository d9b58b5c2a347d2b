import RaftCore
import Testing

@testable import ClusterHealth

/// Two views take the same random rounds. One of them forgets its schedule before each, so it runs the rule for every outage.
@Suite struct PageScheduleTests {
    @Test(arguments: 1...40 as ClosedRange<UInt64>) func `skipping the resting outages changes no decision`(seed: UInt64) throws {
        var world = World(seed: seed)
        var skipped = 0
        for step in 0..<400 {
            let round = try world.nextRound()
            var thorough = world.view
            thorough.pageSchedule = PageSchedule()
            _ = thorough.apply(round)
            _ = world.view.apply(round)
            try #require(world.view.uptime == thorough.uptime, "round \(step): \(round)")
            let view = world.view
            skipped += OpenOutages(undecided: view).targets.count {
                !view.pageSchedule.isDue($0.position, in: view.targetSet, at: round.clusterTime)
            }
        }
        #expect(skipped > 100)
    }

    private struct World {
        var view = ClusterHealthView()
        private var random: RandomSource
        private var now: UInt64 = 1_000
        private var settings = OutageRound(holds: PageHolds())

        init(seed: UInt64) {
            random = RandomSource(seed: seed)
            let member = Membership.Member(id: NodeID(1), name: "m", role: .voter, address: "", webURL: "")
            view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        }

        private mutating func roll(_ count: Int) -> Int { Int(random.number(below: UInt64(count))) }

        /// Twelve targets with parents, holds of their own, and shared addresses.
        private mutating func list() -> [Target] {
            (0..<12).map { number in
                var labels: [Target.Label] = []
                if number > 0, roll(3) > 0 { labels.append(.init(name: Dependencies.label, value: "t\(10 + roll(number))")) }
                if roll(4) == 0 { labels.append(.init(name: OwnHolds.label, value: ["0s", "10s", "8m"][roll(3)])) }
                // The last two are renamed now and then, and can become the second name of a target that pages.
                let name = number >= 10 && roll(2) == 0 ? "u\(number)" : "t\(10 + number)"
                return Target(name: name, address: "h\(number % 10):22", labels: labels.sorted { $0.name < $1.name })
            }
        }

        mutating func nextRound() throws -> HealthRound {
            now += [1_000, 1_000, 1_000, 999, 5_000, 29_000][roll(6)]
            let (time, wall) = (ClusterTime(milliseconds: now), WallTime(milliseconds: Int64(now)))
            var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
            if roll(150) == 0 { settings.holds = PageHolds(usual: .seconds(roll(60))) }
            if roll(150) == 0 { settings.appliesOwnHolds.toggle() }
            if roll(settings.restsOnProbes ? 300 : 30) == 0 { settings.restsOnProbes.toggle() }
            round.outages = settings
            let rows = view.targetSet.rows
            guard !rows.isEmpty, roll(120) > 0 else {
                let command = TargetSetCommand.apply(TargetList(list()), at: "m")
                let change = try view.targetSet.change(for: command, members: view.membership, at: time, wallTime: wall)
                round.targetSet = TargetSetRound(change: change)
                return round
            }
            let row = rows[roll(rows.count)]
            switch roll(40) {
            case 0..<6:
                let problem: TargetProblem? = row.isUp == false ? nil : .refused
                round.targetSet = TargetSetRound(fit: 1, verdicts: [TargetVerdict(target: row.id, problem: problem, probers: 1)])
            case 6:
                var change = TargetSetChange()
                let maintenance = Membership.Maintenance(endMilliseconds: now + UInt64(roll(200_000)), reason: "")
                change.maintained = [.init(target: row.id, maintenance: roll(4) == 0 ? nil : maintenance)]
                round.targetSet = TargetSetRound(change: change)
            case 7: round.outages?.notes = [.init(row.id, .fails(reason: "timeout"))]
            case 8: round.outages?.notes = [.init(row.id, .responds(recoveryTenths: 10))]
            case 9..<16:
                let asking = OpenOutages(undecided: view).targets.filter(\.details.awaitsProbes).map { rows[$0.position].id }
                round.outages?.responded = asking
                if roll(4) == 0 { round.outages?.independent = Array(asking.prefix(1)) }
            case 16 where view.targetSet.isBlind || roll(4) == 0: round.targetSet = TargetSetRound(isBlind: !view.targetSet.isBlind)
            case 17, 18, 19:
                round.targetSet = TargetSetRound(fit: 1)
                if roll(3) == 0 { round.targetSet?.dataLost = [row.id] } else { round.targetSet?.dataRegained = [row.id] }
            default: break
            }
            return round
        }
    }
}
