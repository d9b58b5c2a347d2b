import RaftCore
import Testing

@testable import ClusterHealth

/// Edits of a file. An entry is written as `NAME ADDRESS MODULE TEAM`, and perhaps a severity.
@Suite struct LineageTests {
    private static let first = "https://a/tenants/550e8400-e29b-41d4-a716-446655440001/health"
    private static let second = "https://a/tenants/550e8400-e29b-41d4-a716-446655440002/health"

    private static func list(_ entries: [String]) -> TargetList {
        TargetList(
            entries.map { entry in
                let words = entry.split(separator: " ").map(String.init)
                let labels = zip(["team", "severity"], words.dropFirst(3)).map { Target.Label(name: $0, value: $1) }
                var target = Target(name: MaskedName(words[0])?.text() ?? words[0], address: words[1], labels: labels.reversed())
                target.module = words[2]
                return target
            })
    }

    /// - Returns: for each entry of `after`, the index of the one in `before` whose history, maintenance and plan it has.
    private func play(_ before: [String], _ after: [String]) throws -> [Int?] {
        var leader = PlanningLeader()
        var starts: [Int64?] = []
        let names = before.map { Self.list([$0]).targets[0].name }
        for (index, name) in names.enumerated() {
            leader.reach(Double(index + 1))
            try leader.take(.apply(Self.list(Array(before[...index])), at: "a"))
            starts.append(leader.historyStart(of: name))
            try leader.take(.maintain([name], Membership.Maintenance(endMilliseconds: 100_000, reason: "\(index)")))
            try leader.plan(name, reason: "\(index)", from: 200)
        }
        leader.reach(10)
        try leader.take(.apply(Self.list(after), at: "a"))
        let new = after.map { Self.list([$0]).targets[0].name }
        let histories = new.map { starts.firstIndex(of: leader.historyStart(of: $0)) }
        #expect(new.map { leader.reasons[$0].flatMap { Int($0) } } == histories, "the maintenance")
        leader.reach(250)
        #expect(new.map { leader.reasons[$0].flatMap { Int($0) } } == histories, "the plans")
        return histories
    }

    private static let edits: [(before: [String], after: [String], continued: [Int?])] = [
        // The first line is deleted, the second one is, or both swap.
        (["db:80 db:80 tcp lab", "db:80#http db:80 http lab"], ["db:80 db:80 http lab"], [1]),
        (["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"], ["db:80 db:80 tcp shop"], [1]),
        (["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"], ["db:80 db:80 tcp lab"], [0]),
        (["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"], ["db:80 db:80 tcp shop", "db:80#lab db:80 tcp lab"], [1, 0]),
        // A new line comes first.
        (["db:80 db:80 tcp lab"], ["db:80 db:80 tcp web", "db:80#lab db:80 tcp lab"], [nil, 0]),
        // A lone entry gets another module, team, or both.
        (["db:80 db:80 tcp lab"], ["db:80 db:80 http lab"], [0]),
        (["db:80 db:80 tcp lab"], ["db:80 db:80 tcp shop"], [0]),
        (["db:80 db:80 tcp lab"], ["db:80 http://db:80 http shop"], [0]),
        // One of two teams is deleted, and the other one is renamed. Nothing says which.
        (["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"], ["db:80 db:80 tcp store"], [nil]),
        (["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"], ["db:80 db:80 http store"], [nil]),
        // Two teams get a severity, and change places.
        (["db db tcp lab", "db#shop db tcp shop"], ["db db tcp shop info", "db#lab#info db tcp lab info"], [1, 0]),
        // A written name counts most, even if it is the host's.
        (["main db1:80 tcp lab", "spare db2:80 tcp lab"], ["main db2:80 tcp lab", "spare db1:80 tcp lab"], [0, 1]),
        (["db1 db1:80 tcp lab", "db2 db2:80 tcp lab"], ["db1 db2:80 tcp lab", "db2 db1:80 tcp lab"], [0, 1]),
        // Two teams share a written name.
        (["main db:80 tcp lab", "main#shop db:80 tcp shop"], ["main db:80 tcp shop"], [1]),
        (["main db:80 tcp lab"], ["main db:80 tcp web", "main#lab db:80 tcp lab"], [nil, 0]),
        (["pump#1 a:80 tcp lab"], ["pump#2 b:80 tcp lab"], [nil]),
        // Another tenant of another team is new, and another key of the same team is not.
        (["\(first) \(first) http lab"], ["\(second) \(second) http shop"], [nil]),
        (["\(first) \(first) http lab"], ["\(second) \(second) http lab"], [0]),
        // The name and the address change together, or two entries fit.
        (["main db1:80 tcp lab"], ["next db2:80 tcp lab"], [nil]),
        (["main db:80 tcp lab"], ["one db:80 tcp lab", "two db:80 tcp lab"], [nil, nil]),
    ]

    @Test(arguments: edits.indices) func anEntryKeepsItsOwnHistoryMaintenanceAndPlan(edit: Int) throws {
        let (before, after, continued) = Self.edits[edit]
        #expect(try play(before, after) == continued, "\(before) to \(after)")
    }

    @Test func fiftyFirstLinesAreDeletedAndReturn() throws {
        var leader = PlanningLeader()
        let hosts = (0..<50).map { "db\($0):80" }
        try leader.take(.apply(Self.list(hosts.map { "\($0) \($0) tcp lab" }), at: "a"))
        try leader.take(.maintain(hosts, Membership.Maintenance(endMilliseconds: 100_000, reason: "lab")))
        leader.reach(1)
        let both = Self.list(hosts.flatMap { ["\($0) \($0) tcp lab", "\($0)#shop \($0) tcp shop"] })
        try leader.take(.apply(both, at: "a"))
        let starts = both.targets.map { leader.historyStart(of: $0.name) }
        leader.reach(2)
        try leader.take(.apply(Self.list(hosts.map { "\($0) \($0) tcp shop" }), at: "a"))
        #expect(leader.reasons == [:] && hosts.allSatisfy { leader.historyStart(of: $0) == starts[1] } && starts[0] != starts[1])
        leader.reach(3)
        try leader.take(.apply(both, at: "a"))
        #expect(both.targets.map { leader.historyStart(of: $0.name) } == starts && leader.reasons.keys.sorted() == hosts.sorted())
    }

    /// Two names that came in one edit have no `Descent`, like those in a snapshot of 2.1.
    @Test(arguments: MaintenanceKind.allCases) func aRenameWhoseFirstStepLeftNoMarkKeepsTheMaintenance(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        try leader.take(.apply(Self.list(["main db:80 tcp lab", "next db:80 tcp lab", "other db:80 tcp shop"]), at: "a"))
        try leader.maintain("main", kind)
        try leader.take(.apply(Self.list(["next db:80 tcp lab", "other db:80 tcp shop"]), at: "a"))
        leader.reach(100)
        #expect(Array(leader.reasons.keys) == ["next"])
    }

    @Test func aDeletedEntrysPlanWaitsForItWhenItsNamePassesOn() throws {
        var leader = PlanningLeader()
        try leader.take(.apply(Self.list(["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"]), at: "a"))
        try leader.plan("db:80", reason: "lab", from: 200)
        let command = TargetSetCommand.apply(Self.list(["db:80 db:80 tcp shop"]), at: "a")
        let change = try #require(try leader.view.change(for: command, members: nil, at: leader.time, wallTime: leader.wall))
        #expect(Inheritance(leader.view.targetSet, change).ended == ["db:80"])
        try leader.take(command)
        #expect(leader.view.targetSet.schedule.plans.map(\.subject) == [.target("db:80#removed")])
        try leader.take(.apply(Self.list(["db:80 db:80 tcp lab", "db:80#shop db:80 tcp shop"]), at: "a"))
        leader.reach(250)
        #expect(leader.reasons == ["db:80": "lab"])
    }

    @Test(arguments: [FeatureLevel.oldestPeer, FeatureLevel.lineage]) func anEntryIsPairedOnlyOnceAllMembersKnowThat(level: UInt32) throws {
        var cluster = TargetSetFixture(voters: 3, list: Self.list(["db:80 db:80 tcp lab"]))
        cluster.level = level
        cluster.apply(nil)
        let time = ClusterTime(milliseconds: 2_000)
        let command = TargetSetCommand.apply(Self.list(["main db:80 tcp lab"]), at: "a")
        let change = try #require(try cluster.view.change(for: command, members: nil, at: time, wallTime: WallTime(milliseconds: 0)))
        let round = OutageRound(after: cluster.view, holds: PageHolds(), reports: [], at: time)
        #expect(change.heirs.count == 1 && change.isPaired == (level == FeatureLevel.lineage) && round.keepsMembers == change.isPaired)
    }
}

extension PlanningLeader {
    /// When the history of a target has begun.
    func historyStart(of name: String) -> Int64? {
        guard let position = view.targetSet.targets.firstIndex(where: { $0.name == name }) else { return nil }
        return view.uptime?.targets.track(of: UInt64(view.targetSet.rows[position].id.rawValue))?.spans.start
    }

    /// Plans 100 seconds of maintenance.
    mutating func plan(_ name: String, reason: String, from second: Int64) throws {
        let start = WallTime(milliseconds: second * 1_000)
        let end = WallTime(milliseconds: start.milliseconds + 100_000)
        try take(.plan(MaintenancePlan(subject: .target(name), start: start, end: end, reason: reason)))
    }
}
