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
    typealias Kind = MaintenanceKind

    @Test(arguments: Kind.allCases) func anEntryKeepsItsMaintenanceThroughEveryEdit(kind: Kind) throws {
        var faults: [String] = []
        // Modules and teams are symmetric, so one entry stands for all.
        let marked = Entry.all[0]
        for before in Entry.lists where before.contains(marked) {
            var start = PlanningLeader()
            try start.take(Entry.command(before))
            try start.maintain(marked.name(in: before), kind)
            for after in Entry.lists where after.contains(marked) && after != before {
                var leader = start
                try leader.take(Entry.command(after))
                leader.reach(100)
                let covered = after.filter { leader.reasons[$0.name(in: after)] != nil }
                // A new entry with the same probe may share the maintenance.
                let others = covered.filter { $0 != marked && (before.contains($0) || $0.module != marked.module) }
                if !covered.contains(marked) || !others.isEmpty { faults.append("\(before) to \(after) covers \(covered)") }
                for reordered in Entry.lists where reordered.count == after.count && reordered.allSatisfy(after.contains) {
                    var later = leader
                    try later.take(Entry.command(reordered))
                    if after.filter({ later.reasons[$0.name(in: reordered)] != nil }) != covered {
                        faults.append("\(before) to \(after) to \(reordered) covers \(later.reasons)")
                    }
                }
            }
        }
        #expect(faults == [])
    }

    private func target(_ name: String, _ module: String = "ssh", _ labels: [String: String]) -> Target {
        var target = Target(
            name: name, address: "db:22", labels: labels.sorted { $0.key < $1.key }.map { Target.Label(name: $0, value: $1) })
        target.module = module
        return target
    }

    /// The names that are in maintenance after the edit, if `name` was or would have been.
    private func covered(_ name: String, _ kind: Kind, from before: [Target], to after: [Target]) throws -> [String] {
        var leader = PlanningLeader()
        try leader.take(.apply(TargetList(before), at: "a"))
        try leader.maintain(name, kind)
        try leader.take(.apply(TargetList(after), at: "a"))
        leader.reach(100)
        return leader.reasons.keys.sorted()
    }

    @Test(arguments: Kind.allCases, ["ssh", "ping"]) func theFirstEntryGainsOrLosesItsOwnName(kind: Kind, module: String) throws {
        let further = module == "ssh" ? "db#shop" : "db#ping"
        let plain = [target("db", "ssh", ["team": "lab"]), target(further, module, ["team": "shop"])]
        let named = [target("labdb", "ssh", ["team": "lab"]), target("db", module, ["team": "shop"])]
        for (one, other) in [("db", "labdb"), (further, "db")] {
            #expect(try covered(one, kind, from: plain, to: named) == [other])
            #expect(try covered(other, kind, from: named, to: plain) == [one])
        }
    }

    @Test(arguments: Kind.allCases) func aDeletedEntryLeavesNothingToTheNextTeam(kind: Kind) throws {
        let before = [target("db", "ssh", ["team": "lab"]), target("db#shop", "ssh", ["team": "shop"])]
        #expect(try covered("db", kind, from: before, to: [target("db", "ssh", ["team": "shop"])]) == [])
        #expect(try covered("db", kind, from: [before[0]], to: [target("db", "ssh", ["team": "shop"])]) == ["db"])
    }

    @Test(arguments: Kind.allCases) func ownNamesWithASuffixAreToldApartByTheirProbers(kind: Kind) throws {
        func list(_ names: [String]) -> [Target] { zip(names, ["m1", "m2"]).map { target($0, "ssh", ["quorum_probers": $1]) } }
        #expect(try covered("gw#2", kind, from: list(["gw#1", "gw#2"]), to: list(["gw#eu", "gw#us"])) == ["gw#us"])
    }

    @Test func anEndedMaintenanceDoesNotReturnWithAFormerName() throws {
        func list(_ team: String) -> TargetSetCommand {
            .apply(TargetList([target("db", "ssh", ["team": "lab"]), target("db#\(team)", "ssh", ["team": team])]), at: "a")
        }
        var leader = PlanningLeader()
        try leader.take(list("shop"))
        try leader.maintain("db#shop", .byHand)
        try leader.take(list("store"))
        #expect(Array(leader.reasons.keys) == ["db#store"])
        try leader.take(.maintain(["db#store"], nil))
        try leader.take(list("shop"))
        #expect(leader.reasons == [:])
    }

    @Test(arguments: Kind.allCases) func aDeletedEntryLeavesNothingToAThirdTeam(kind: Kind) throws {
        let all = [("db", "lab"), ("db#shop", "shop"), ("db#web", "web")].map { target($0, "ssh", ["team": $1]) }
        #expect(try covered("db#shop", kind, from: all, to: [all[0], all[2]]) == [])
    }
}
