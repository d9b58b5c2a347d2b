import RaftCore
import Testing

@testable import ClusterHealth

/// One of several entries of an address.
private struct Entry: Equatable, CustomStringConvertible {
    let module: String
    let team: String

    var description: String { "\(module)/\(team)" }

    static let all = ["ssh", "ping"].flatMap { module in ["lab", "shop"].map { Entry(module: module, team: $0) } }

    /// Every list of one to three entries.
    static let lists: [[Entry]] = (1..<3).reduce(into: [all.map { [$0] }]) { byLength, length in
        byLength.append(byLength[length - 1].flatMap { list in all.filter { !list.contains($0) }.map { list + [$0] } })
    }.flatMap(\.self)

    func name(in list: [Entry]) -> String {
        "db" + (module == list[0].module ? "" : "#\(module)") + (list.first { $0.module == module } == self ? "" : "#\(team)")
    }

    static func command(_ list: [Entry]) -> TargetSetCommand {
        let targets = list.map { entry in
            var target = Target(name: entry.name(in: list), address: "db:22", labels: [Target.Label(name: "team", value: entry.team)])
            target.module = entry.module
            return target
        }
        return .apply(TargetList(targets), at: "a")
    }
}

@Suite struct TakeoverTests {
    enum Kind: CaseIterable { case byHand, runningPlan, waitingPlan }

    @Test(arguments: Kind.allCases) func anEntryKeepsItsMaintenanceThroughEveryEdit(kind: Kind) throws {
        var faults: [String] = []
        // Modules and teams are symmetric, so one entry stands for all.
        let marked = Entry.all[0]
        for before in Entry.lists where before.contains(marked) {
            var start = PlanningLeader()
            try start.take(Entry.command(before))
            let plan = MaintenancePlan(
                subject: .target(marked.name(in: before)), start: WallTime(milliseconds: kind == .waitingPlan ? 50_000 : 0),
                end: WallTime(milliseconds: 300_000), reason: "work")
            if kind == .byHand { try start.maintain(marked.name(in: before), until: 300) } else { try start.take(.plan(plan)) }
            for after in Entry.lists where after.contains(marked) && after != before {
                var leader = start
                try leader.take(Entry.command(after))
                leader.reach(100)
                let covered = after.filter { leader.reasons[$0.name(in: after)] != nil }
                // A new entry with the same probe may share the maintenance.
                let others = covered.filter { $0 != marked && (before.contains($0) || $0.module != marked.module) }
                if !covered.contains(marked) || !others.isEmpty { faults.append("\(before) to \(after) covers \(covered)") }
            }
        }
        #expect(faults == [])
    }

    @Test(arguments: [0, 50_000]) func anEntryKeepsItsPlanWhenItGetsItsOwnNameAndAnotherComesFirst(start: Int64) throws {
        var leader = PlanningLeader()
        try leader.take(Entry.command([Entry(module: "ssh", team: "lab"), Entry(module: "ping", team: "lab")]))
        let end = WallTime(milliseconds: 300_000)
        try leader.take(.plan(MaintenancePlan(subject: .target("db"), start: WallTime(milliseconds: start), end: end, reason: "work")))
        var targets = leader.view.targetSet.targets
        for index in targets.indices { targets[index].name = targets[index].module == "ssh" ? "login" : "db" }
        try leader.take(.apply(TargetList(targets), at: "a"))
        leader.reach(100)
        #expect(leader.reasons == ["login": "work"])
    }
}
