import RaftCore
import Testing

@testable import ClusterHealth

private func rack(_ name: String) -> MaintenancePlan.Subject { .labels([Target.Label(name: "rack", value: name)]) }

private func plan(_ subject: MaintenancePlan.Subject, _ seconds: Range<Int64>, _ reason: String = "planned") -> MaintenancePlan {
    MaintenancePlan(
        subject: subject, start: WallTime(milliseconds: seconds.lowerBound * 1_000),
        end: WallTime(milliseconds: seconds.upperBound * 1_000),
        reason: reason)
}

private func window(_ subject: MaintenancePlan.Subject, _ seconds: Range<Int64>, _ reason: String = "window") -> MaintenancePlan {
    var window = plan(subject, seconds, reason)
    window.isRecurring = true
    return window
}

private func list(_ racks: KeyValuePairs<String, String>) -> TargetSetCommand {
    .apply(TargetList(racks.map { TargetSetFixture.target($0, rack: $1) }), at: "a")
}

@Suite struct PlannedMaintenanceTests {
    private var leader = PlanningLeader()

    @Test mutating func offEndsARunningPlanOfLabelsWithAllThatIsInIt() throws {
        try leader.maintain("b", until: 300)
        for seconds in [0..<100, 500..<600] as [Range<Int64>] { try leader.take(.plan(plan(rack("r1"), seconds))) }
        try leader.take(list(["a": "r2", "b": "r1"]))
        #expect(leader.reasons == ["a": "planned", "b": "by hand"])
        try leader.take(.end(rack("r1"), onlyPlans: false))
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.plans == [plan(rack("r1"), 500..<600)])
    }

    @Test(arguments: [false, true], [false, true]) mutating func eachTeamKeepsItsMaintenanceWhenAnotherEntryComesFirst(
        isSwap: Bool, isPlanned: Bool
    ) throws {
        try leader.take(entries(teams: ["lab", "shop"]))
        if isPlanned { try leader.take(.plan(plan(.target("db"), 0..<300, "by hand"))) } else { try leader.maintain("db", until: 300) }
        try leader.take(.plan(plan(.target("db#shop"), 500..<600)))
        try leader.take(entries(teams: isSwap ? ["shop", "lab"] : ["shop"]))
        #expect(leader.reasons == (isSwap ? ["db#lab": "by hand"] : [:]))
        leader.reach(550)
        #expect(leader.reasons == ["db": "planned"])
    }

    /// The first module has the plain name.
    private func entries(modules: [String], hosts: [String] = ["db"]) -> TargetSetCommand {
        let targets = hosts.flatMap { host in
            modules.enumerated().map { index, module in
                var target = Target(name: index == 0 ? host : "\(host)#\(module)", address: "\(host):22")
                target.module = module
                return target
            }
        }
        return .apply(TargetList(targets), at: "a")
    }

    @Test(arguments: [false, true], [false, true]) mutating func eachModuleKeepsItsMaintenanceWhenAnotherEntryComesFirst(
        isSwap: Bool, isPlanned: Bool
    ) throws {
        let hosts = ["db"] + (1..<50).map { "db\($0)" }
        try leader.take(entries(modules: ["ssh", "ping"], hosts: hosts))
        if isPlanned { try leader.take(.plan(plan(.target("db"), 0..<300, "by hand"))) } else { try leader.maintain("db", until: 300) }
        try leader.maintain("db7#ping", until: 300)
        try leader.take(.plan(plan(.target("db#ping"), 500..<600)))
        try leader.take(.plan(plan(.target("db9"), 500..<600)))
        try leader.take(entries(modules: isSwap ? ["ping", "ssh"] : ["ping"], hosts: hosts))
        #expect(leader.reasons == (isSwap ? ["db#ssh": "by hand", "db7": "by hand"] : ["db7": "by hand"]))
        leader.reach(550)
        #expect(leader.reasons == (isSwap ? ["db": "planned", "db9#ssh": "planned"] : ["db": "planned"]))
    }

    /// The first team has the plain name.
    private func entries(teams: [String], hosts: [String] = ["db"]) -> TargetSetCommand {
        let targets = hosts.flatMap { host in
            teams.enumerated().map { index, team in
                Target(
                    name: index == 0 ? host : "\(host)#\(team)", address: "\(host):22", labels: [Target.Label(name: "team", value: team)])
            }
        }
        return .apply(TargetList(targets), at: "a")
    }

    @Test(arguments: [["new", "old"], ["old", "new"]], [false, true])
    mutating func aRunningPlanLeavesOutTheEntryOfANewTeam(teams: [String], isByLabel: Bool) throws {
        let hosts = ["db"] + (1..<50).map { "db\($0)" }
        try leader.take(entries(teams: ["old"], hosts: hosts))
        try leader.take(.plan(plan(isByLabel ? .labels([Target.Label(name: "team", value: "old")]) : .target("db"), 0..<300)))
        try leader.take(entries(teams: teams, hosts: hosts))
        leader.reach(100)
        #expect(leader.reasons.keys.sorted() == (isByLabel ? hosts : ["db"]).map { teams[0] == "old" ? $0 : "\($0)#old" }.sorted())
        leader.reach(300)
        #expect(leader.reasons == [:])
    }

    @Test(arguments: [["new", "old"], ["old", "new"]]) mutating func offHoldsOnlyForTheEntryOfItsTeam(teams: [String]) throws {
        try leader.take(entries(teams: ["old"], hosts: ["db", "web"]))
        try leader.take(.windows([window(.labels([]), 0..<200)]))
        try leader.take(.maintain(["db"], nil))
        try leader.take(entries(teams: teams, hosts: ["db", "web"]))
        leader.reach(100)
        #expect(leader.reasons.keys.sorted() == [teams[0] == "new" ? "db" : "db#new", "web", "web#\(teams[1])"])
    }

    @Test(arguments: [false, true]) mutating func aRenamedEntryKeepsItsMaintenanceWhenItComesFirst(isPlanned: Bool) throws {
        var (ssh, ping) = (Target(name: "db", address: "db:22"), Target(name: "dbping", address: "db:22"))
        (ssh.module, ping.module) = ("ssh", "ping")
        try leader.take(.apply(TargetList([ssh, ping]), at: "a"))
        if isPlanned {
            try leader.take(.plan(plan(.target("dbping"), 0..<300, "by hand")))
        } else {
            try leader.maintain("dbping", until: 300)
        }
        try leader.take(.plan(plan(.target("dbping"), 500..<600, "ping")))
        try leader.take(.plan(plan(.target("db"), 500..<600, "ssh")))
        try leader.take(entries(modules: ["ping", "ssh"]))
        leader.reach(100)
        #expect(leader.reasons == ["db": "by hand"])
        leader.reach(550)
        #expect(leader.reasons == ["db": "ping", "db#ssh": "ssh"])
    }

    @Test(arguments: [false, true]) mutating func anEntryKeepsItsPlansWhenANewOneComesFirst(isOfTeam: Bool) throws {
        func entries(_ words: [String]) -> TargetSetCommand { isOfTeam ? self.entries(teams: words) : self.entries(modules: words) }
        let (before, after) = (entries(["old"]), entries(["new", "old"]))
        try leader.take(before)
        try leader.maintain("db", until: 300)
        try leader.take(.plan(plan(.target("db"), 500..<600)))
        try leader.take(after)
        #expect(leader.reasons == ["db#old": "by hand"])
        leader.reach(550)
        #expect(leader.reasons == ["db#old": "planned"])
    }

    @Test mutating func aDeletedEntryLeavesItsMaintenanceToNoOtherTeam() throws {
        func entry(_ name: String, _ module: String, _ team: String) -> Target {
            var target = Target(name: name, address: "db:22", labels: [Target.Label(name: "team", value: team)])
            target.module = module
            return target
        }
        let before = [entry("db", "ssh", "lab"), entry("db#ping", "ping", "lab"), entry("db#shop", "ssh", "shop")]
        try leader.take(.apply(TargetList(before), at: "a"))
        try leader.maintain("db", until: 300)
        try leader.take(.apply(TargetList([entry("db", "ping", "lab"), entry("db#ssh", "ssh", "shop")]), at: "a"))
        #expect(leader.reasons == [:])
    }

    @Test mutating func aTargetKeepsItsMaintenanceWhenOnlyItsModuleChanges() throws {
        try leader.take(entries(modules: ["ssh", "ping"]))
        try leader.maintain("db", until: 300)
        try leader.take(.plan(plan(.target("db"), 500..<600)))
        try leader.take(entries(modules: ["banner"]))
        #expect(leader.reasons == ["db": "by hand"])
        leader.reach(550)
        #expect(leader.reasons == ["db": "planned"])
    }

    @Test mutating func offPlannedEndsNothing() throws {
        for seconds in [0..<100, 500..<600] as [Range<Int64>] { try leader.take(.plan(plan(.target("a"), seconds))) }
        try leader.take(.end(.target("a"), onlyPlans: true))
        #expect(leader.reasons == ["a": "planned"] && leader.view.targetSet.schedule.upcoming == [])
        #expect(throws: TargetSetRefusal.noPlanWaiting) { try leader.take(.end(.target("a"), onlyPlans: true)) }
        #expect(throws: TargetSetRefusal.notInMaintenance("b")) { try leader.take(.end(.target("b"), onlyPlans: false)) }
    }

    @Test mutating func offEndsBothAMembersOwnMaintenanceAndItsRunningPlan() throws {
        let own = Membership.Maintenance(endMilliseconds: 900_000, reason: "by hand")
        let member = Membership.Member(id: NodeID(1), name: "m1", role: .voter, address: "", webURL: "", maintenance: own)
        leader.view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        try leader.take(.plan(plan(.member(member.id), 0..<100)))
        #expect(leader.reasons == ["m1": "by hand"])
        try leader.take(.end(.member(member.id), onlyPlans: false))
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.plans == [])
    }

    @Test mutating func aPlanIsReplacedAndCancelledByEitherNameOfALabel() throws {
        let subjects: [MaintenancePlan.Subject] = ["role", "exported_role"].map { .labels([Target.Label(name: $0, value: "db")]) }
        for subject in subjects { try leader.take(.plan(plan(subject, 100..<200))) }
        #expect(leader.view.targetSet.schedule.plans.count == 1)
        try leader.take(.end(subjects[0], onlyPlans: true))
        #expect(leader.view.targetSet.schedule.plans == [])
    }

    @Test mutating func labelsAreEvaluatedAtTheStartAndOnlyThen() throws {
        try leader.take(.plan(plan(rack("r1"), 100..<200)))
        try leader.take(list(["a": "r1", "b": "r2", "d": "r1"]))
        leader.reach(99.999)
        #expect(leader.reasons == [:])
        leader.reach(100)
        try leader.take(list(["a": "r2", "b": "r2", "d": "r1", "e": "r1"]))
        leader.reach(199.999)
        #expect(leader.reasons == ["a": "planned", "d": "planned"])
        leader.reach(200)
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule == MaintenanceSchedule())
        #expect(leader.steps == 2)
    }

    @Test(arguments: [plan(.target("a"), 100..<200), plan(.member(NodeID(2)), 100..<200), window(rack("r2"), 100..<200)])
    mutating func itEndsByTheWallClockAlsoWhenAllNodesWereDown(plan: MaintenancePlan) throws {
        try leader.take(plan.isRecurring ? .windows([plan]) : .plan(plan))
        for seconds in [120.0, 190] {
            leader.reach(seconds, isStopped: true)
            let maintenance = try #require(leader.view.targetSet.schedule.plans.first?.given)
            #expect(leader.reasons.count == 1 && leader.view.end(of: maintenance) == plan.end)
        }
        leader.reach(200, isStopped: true)
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.plans == [])
    }

    @Test mutating func aPlanThatPassedWhileAllNodesWereDownNeverBegins() throws {
        try leader.take(.plan(plan(.target("a"), 100..<200)))
        leader.reach(300, isStopped: true)
        #expect(leader.view.targetSet.maintained == [] && leader.view.targetSet.schedule.plans == [])
    }

    @Test mutating func aLeaderWhoseClockWasAheadLeavesThePlanWaiting() throws {
        try leader.take(.plan(plan(.target("a"), 100..<200)))
        leader.reach(150, isStopped: true)
        leader.reach(10, isStopped: true)
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.upcoming.count == 1)
    }

    @Test mutating func aPlanTakesOverWhenAnOperatorsMaintenanceExpires() throws {
        try leader.maintain("b", until: 300)
        try leader.take(.plan(plan(rack("r1"), 100..<200)))
        leader.reach(100)
        try leader.maintain("a", until: 150)
        #expect(leader.reasons == ["a": "by hand", "b": "by hand"])
        leader.reach(150)
        #expect(leader.reasons == ["a": "planned", "b": "by hand"])
        try leader.take(.maintain(["a"], nil))
        #expect(leader.reasons == ["b": "by hand"])
        leader.reach(200)
        #expect(leader.reasons == ["b": "by hand"])
    }

    @Test mutating func aRenamedTargetStaysInItsPlanUntilTheEnd() throws {
        try leader.take(.plan(plan(.target("a"), 0..<200)))
        try leader.take(.apply(TargetList([TargetSetFixture.target("new", address: "a:80")]), at: "a"))
        leader.reach(100, isStopped: true)
        #expect(leader.reasons == ["new": "planned"])
        leader.reach(200, isStopped: true)
        #expect(leader.reasons == [:])
    }

    @Test(arguments: [false, true]) mutating func aWaitingPlanFollowsARenameButNoSecondName(keepsName: Bool) throws {
        try leader.take(.plan(plan(.target("a"), 100..<200)))
        let names: [String] = keepsName ? ["a", "new"] : ["new"]
        try leader.take(.apply(TargetList(names.map { TargetSetFixture.target($0, address: "a:80") }), at: "a"))
        leader.reach(100)
        #expect(leader.reasons == [names[0]: "planned"])
    }

    @Test(arguments: [.target("c"), rack("r2")])
    mutating func aPlanTakesOverATargetThatMovedOrWasRenamedInAnOperatorsMaintenance(subject: MaintenancePlan.Subject) throws {
        try leader.take(.plan(plan(subject, 0..<200)))
        try leader.maintain("c", until: 50)
        try leader.take(.apply(TargetList([TargetSetFixture.target("c", address: "c:81")]), at: "a"))
        leader.reach(50)
        #expect(leader.reasons == ["c": "planned"])
        try leader.maintain("c", until: 100)
        try leader.take(.apply(TargetList([TargetSetFixture.target("new", address: "c:81")]), at: "a"))
        leader.reach(100)
        #expect(leader.reasons == ["new": "planned"])
    }

    @Test mutating func aTargetThatIsAwayAtTheStartOfItsPlanIsCoveredWhenItReturns() throws {
        try leader.take(.plan(plan(.target("c"), 100..<200)))
        try leader.take(list(["a": "r1"]))
        leader.reach(100)
        try leader.take(list(["a": "r1", "c": "r2"]))
        #expect(leader.reasons == ["c": "planned"])
    }

    @Test mutating func aTargetThatReturnsLeavesItsPlanByTheWallClock() throws {
        leader.view.offer(UptimeHistory())
        try leader.take(.plan(plan(rack("r2"), 0..<200)))
        try leader.take(list(["a": "r1"]))
        leader.reach(150, isStopped: true)
        try leader.take(list(["a": "r1", "c": "r2"]))
        #expect(leader.reasons == ["c": "planned"])
        leader.reach(200)
        #expect(leader.reasons == [:])
    }

    @Test mutating func similarNamesShareNeitherAPlanNorAnExemption() throws {
        try leader.take(list(["db-rack1-n09": "r1", "db-rack9-n02": "r9"]))
        try leader.take(.plan(plan(rack("r1"), 0..<100)))
        #expect(leader.reasons == ["db-rack1-n09": "planned"])
        try leader.take(.windows([window(.labels([]), 0..<200)]))
        try leader.take(.maintain(["db-rack1-n09"], nil))
        #expect(leader.reasons == ["db-rack9-n02": "window"])
    }

    @Test mutating func offHoldsForARenamedTarget() throws {
        try leader.take(.windows([window(.labels([]), 0..<200)]))
        try leader.take(.maintain(["c"], nil))
        try leader.take(.apply(TargetList([TargetSetFixture.target("a"), TargetSetFixture.target("new", address: "c:80")]), at: "a"))
        #expect(leader.reasons == ["a": "window"])
    }

    @Test mutating func aSuccessorWithItsOwnMaintenanceJoinsThePlan() throws {
        let successor = TargetSetFixture.target("new", address: "c:80")
        try leader.take(.apply(TargetList([TargetSetFixture.target("c", rack: "r2"), successor]), at: "a"))
        try leader.maintain("new", until: 50)
        try leader.take(.plan(plan(rack("r2"), 0..<200)))
        try leader.take(.apply(TargetList([successor]), at: "a"))
        leader.reach(50)
        #expect(leader.reasons == ["new": "planned"])
    }

    @Test func aFullPlanForgetsOnlyNamesThatAreGone() {
        let names = (0..<TargetList.maximumTargets).map { "10.20.\($0 / 254).\($0 % 254 + 1):9100" }
        var full = plan(.labels([]), 0..<200)
        (full.given, full.chosen) = (Membership.Maintenance(endMilliseconds: 1, reason: ""), NameKey.all(of: names))
        #expect(full.chosen.count == names.count)
        let listed = names.dropFirst() + ["new"]
        let next = MaintenanceSchedule(plans: [full]).following(
            [], copies: [Inheritance.Move(former: names[0], new: "new")], foreign: [], listed: Array(listed))
        #expect(next.plans[0].chosen == NameKey.all(of: Array(listed)))
    }

    @Test mutating func plansWithTheSameEndAndReasonKeepTheirOwnTargets() throws {
        for name in ["r1", "r2"] { try leader.take(.plan(plan(rack(name), 0..<200))) }
        try leader.take(.end(rack("r1"), onlyPlans: false))
        #expect(leader.reasons == ["c": "planned"])
    }

    @Test mutating func aMemberGoesFromPlanToPlanInOneStepAndLeavesACancelledOne() throws {
        try leader.take(.plan(plan(.member(NodeID(2)), 0..<100, "one")))
        try leader.take(.plan(plan(.member(NodeID(2)), 100..<200, "two")))
        leader.steps = 0
        leader.reach(100)
        // The configuration, and then the schedule.
        #expect(leader.reasons == ["m2": "two"] && leader.steps == 2)
        try leader.take(.end(.member(NodeID(2)), onlyPlans: false))
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.plans == [])
    }

    @Test mutating func offHoldsForATargetThatMovesOrReturnsButNotForALaterWindow() throws {
        try leader.take(.windows([window(rack("r2"), 0..<900), window(rack("r2"), 100..<200, "later")]))
        try leader.take(.maintain(["c"], nil))
        try leader.take(list(["a": "r1"]))
        try leader.take(.apply(TargetList([TargetSetFixture.target("c", rack: "r2", address: "c:81")]), at: "a"))
        #expect(leader.reasons == [:])
        leader.reach(100)
        #expect(leader.reasons == ["c": "later"])
        leader.reach(200)
        #expect(leader.reasons == [:])
    }

    @Test mutating func twoPlansOfAMemberWithTheSameEndComeToRest() throws {
        try leader.take(.plan(plan(.member(NodeID(2)), 100..<200, "one")))
        try leader.take(.plan(plan(.member(NodeID(2)), 101..<200, "two")))
        leader.reach(150)
        #expect(leader.reasons == ["m2": "one"])
    }

    @Test mutating func aCancelledPlanNeverBeginsAndARunningOneIsNotCancelled() throws {
        let plans = [plan(.target("a"), 100..<200), plan(.target("b"), 100..<200)]
        for plan in plans { try leader.take(.plan(plan)) }
        try leader.take(.end(.target("a"), onlyPlans: true))
        leader.reach(100)
        #expect(throws: TargetSetRefusal.noPlanWaiting) { try leader.take(.end(.target("b"), onlyPlans: true)) }
        #expect(leader.reasons == ["b": "planned"])
    }

    @Test mutating func plansAreBoundedAndTheSameStartReplaces() throws {
        for start in 1...Int64(MaintenanceSchedule.maximumPlans) { try leader.take(.plan(plan(.target("a"), start..<300))) }
        #expect(throws: TargetSetRefusal.tooManyPlans) { try leader.take(.plan(plan(.target("b"), 1..<300))) }
        try leader.take(.plan(plan(.target("a"), 1..<5, "other")))
        #expect(leader.view.targetSet.schedule.plans.filter { $0.start.milliseconds == 1_000 }.map(\.reason) == ["other"])
        #expect(throws: TargetSetRefusal.planIsOver) { try leader.take(.plan(plan(.target("a"), -5..<0))) }
    }

    @Test mutating func aWindowFollowsTheLabels() throws {
        try leader.take(.windows([window(rack("r1"), 0..<200)]))
        try leader.take(list(["a": "r1", "b": "r2", "c": "r1", "d": "r1"]))
        #expect(leader.reasons == ["a": "window", "c": "window", "d": "window"])
    }

    @Test mutating func theLabelMemberIsTheName() throws {
        try leader.take(.windows([window(.labels([Target.Label(name: "member", value: "b")]), 0..<200)]))
        #expect(leader.reasons == ["b": "window"])
    }

    @Test mutating func aWindowWaitsForAnOperatorsMaintenance() throws {
        try leader.maintain("a", until: 150)
        try leader.take(.windows([window(rack("r1"), 100..<200)]))
        leader.reach(100)
        try leader.maintain("b", until: 300)
        #expect(leader.reasons == ["a": "by hand", "b": "by hand"])
        leader.reach(150)
        #expect(leader.reasons == ["a": "window", "b": "by hand"])
        leader.reach(200)
        #expect(leader.reasons == ["b": "by hand"])
    }

    @Test mutating func offHoldsForTheOccurrenceAlsoWhenTheFileOrTheLeaderChanges() throws {
        try leader.take(.windows([window(rack("r1"), 0..<200)]))
        try leader.take(.maintain(["a"], nil))
        leader.reach(50, isStopped: true)
        try leader.take(.windows([window(rack("r1"), 0..<200, "edited"), window(rack("r1"), 300..<400)]))
        #expect(leader.reasons == ["b": "edited"])
        leader.reach(300)
        #expect(leader.reasons == ["a": "window", "b": "window"] && leader.view.targetSet.schedule.exemptions == [])
    }

    /// The calendar cuts a long occurrence anew each day.
    @Test mutating func offHoldsWhenTheStartOfARunningOccurrenceMoves() throws {
        try leader.take(.windows([window(rack("r1"), 0..<900)]))
        try leader.take(.maintain(["a"], nil))
        leader.reach(100)
        let moved = [window(rack("r1"), 50..<950), window(rack("r1"), 200..<300)]
        try leader.take(.windows(moved))
        #expect(leader.reasons == ["b": "window"])
        leader.reach(200)
        #expect(leader.view.targetSet.schedule.replacingWindows(by: moved, at: leader.wall) == leader.view.targetSet.schedule)
        #expect(leader.reasons == ["a": "window", "b": "window"])
        leader.reach(300)
        #expect(leader.reasons == ["b": "window"])
    }

    @Test mutating func windowsThatFollowEachOtherLeaveNoGap() throws {
        try leader.take(.windows([window(rack("r2"), 0..<100, "one"), window(rack("r2"), 100..<200, "two")]))
        // The cluster's time gains on the wall clock.
        for tenth in 1..<1_010 {
            leader.time = ClusterTime(milliseconds: leader.time.milliseconds + 3)
            leader.reach(Double(tenth) / 10 + 0.0001)
            #expect(leader.reasons == ["c": tenth < 1_000 ? "one" : "two"])
        }
    }

    @Test mutating func aWindowThatIsDeletedEndsAlsoForATargetThatWasAway() throws {
        let windows = [window(.labels([]), 0..<200), window(.labels([]), 300..<400)]
        try leader.take(.windows(windows))
        #expect(leader.view.targetSet.schedule.replacingWindows(by: windows, at: leader.wall) == leader.view.targetSet.schedule)
        leader.view.offer(UptimeHistory())
        try leader.take(list(["a": "r1", "b": "r1", "c": "r1"]))
        try leader.take(list(["a": "r1"]))
        try leader.take(.windows([]))
        try leader.take(list(["a": "r1", "b": "r1"]))
        #expect(leader.reasons == [:] && leader.view.targetSet.schedule.plans == [])
    }
}
