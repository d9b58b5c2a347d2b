import Alerting
import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

/// An edit does not restart an outage.
struct EditedOutageTests {
    private func paged() -> OutageWorld {
        var world = OutageWorld(Target("db"))
        world.decide(.refused, ["db"])
        world.wait(until: 40)
        return world
    }

    @Test func aDeadTargetThatKeepsMovingPagesOnTime() {
        var world = OutageWorld(Target("db"))
        for number in Int64(1)...5 {
            world.decide(number == 1 ? .refused : .silent, ["db"])
            world.wait(until: number * 20)
            world.edit([Target("db", at: "host\(number)")])
        }
        #expect(world.rules.firing.map { $0["reason"] } == ["refused"] && world.view.targetSet.events.count { $0.kind == .down } == 1)
        world.decide(nil, ["db"])
        #expect(world.pages == ["db 30"] && world.resolves == ["db recovered after 1 min 40 s"])
    }

    @Test(arguments: [false, true]) func aRenamedTargetKeepsItsAlert(areBothListed: Bool) {
        var world = paged()
        world.edit([Target("new", at: "db")] + (areBothListed ? [Target("db")] : []))
        world.decide(.refused, ["new"])
        world.wait(until: 100)
        world.edit([Target("new", at: "db")])
        #expect(world.rules.firing.map { $0.annotations["title"] } == ["new"])
        let due = DueAlerts(ViewReading(world.view), sender: OutageWorld.sender)
        let found = FiringAlerts(world.rules.firing, in: SilenceScope(["new"], in: ViewReading(world.view)), due: due, silences: []) { _ in
            nil
        }
        #expect(found.chosen == world.rules.firing && found.waiting == [])
        let plan = SilencePlan(
            silencing: found.chosen, as: Silence(author: "", comment: "", end: Timestamp(milliseconds: 0)), sender: OutageWorld.sender,
            existing: [])
        #expect(SilenceSummary([("one", plan.creations)], due: due, compile: { _ in { _ in true } }, title: { $0 }).ids(of: "new") != nil)
        world.decide(nil, ["new"])
        #expect(world.pages == ["db 30"] && world.resolves == ["new recovered after 1 min 40 s"])
    }

    @Test(arguments: [false, true]) func twoNamesOfOneTargetPageOnceThroughAMoveAndTheRecovery(keepsOld: Bool) {
        var world = paged()
        world.edit([Target("db"), Target("new", at: "db")])
        world.decide(.refused, ["new"])
        world.edit([Target("new", at: "moved")] + (keepsOld ? [Target("db", at: "moved")] : []))
        let names = (keepsOld ? ["db"] : []) + ["new"]
        world.decide(.refused, names)
        world.wait(until: 100)
        for name in names { world.decide(nil, [name]) }
        #expect(world.pages == ["db 30"] && world.resolves == ["\(names[0]) recovered after 1 min 40 s"])
    }

    @Test func aLateResolveTellsOfTheNextOutageAlsoDuringAnEdit() {
        var world = paged()
        let first = world.rules.firing[0]
        world.decide(nil, ["db"])
        world.decide(.silent, ["db"])
        world.wait(until: 100)
        world.edit([Target("db", at: "moved")])
        #expect(world.rules.resolved(first).annotations["resolution"] == "db is down again")
    }

    @Test func aResolveThatIsOwedOutlastsTheUpgrade() {
        var world = paged()
        world.holds = nil
        world.decide(nil, ["db"])
        world.holds = PageHolds()
        world.wait(until: 45)
        #expect(world.view.closedPagesOfTargets(holds: PageHolds()).map { $0.details.page?.subject.name } == ["db"])
    }

    @Test func aSecondNameWithAnotherOwnerPagesThatOwner() {
        var world = paged()
        world.edit([Target("db"), Target("new", at: "db", ["team": "web"])])
        world.decide(.refused, ["new"])
        world.wait(until: 80)
        #expect(world.pages == ["db 30", "new 70"] && world.resolves == [])
    }

    @Test func besideTheLastReleaseAnAlertGivesUpANameThatAnotherTargetTakes() {
        var world = paged()
        world.keepsMembers = false
        world.edit([Target("new", at: "db")])
        world.decide(.refused, ["new"])
        world.wait(until: 50)
        world.edit([Target("new", at: "db"), Target("db", at: "other")])
        world.decide(nil, ["db"])
        #expect(world.pages == ["db 30", "new 50"] && world.resolves == ["new is still down, and now alerts with other labels"])
    }

    /// The first team has the plain name.
    private func teams(_ teams: String..., hold: String = "30s") -> [Target] {
        teams.map { Target($0 == teams[0] ? "db" : "db#" + $0, at: "db", ["quorum_alert_for": $0 == "lab" ? "30s" : hold, "team": $0]) }
    }

    private func pagedForTwoTeams(hold: String = "30s") -> OutageWorld {
        var world = OutageWorld()
        world.edit(teams("lab", "shop", hold: hold))
        world.decide(.refused, ["db", "db#shop"])
        world.wait(until: 40)
        return world
    }

    @Test(arguments: ["lab", "shop"]) func aTeamThatDeletesItsEntryLeavesTheOthersPageOpen(staying: String) {
        var world = pagedForTwoTeams()
        let own = world.rules.firing.filter { $0["team"] == staying }.map(\.labels)
        world.edit(teams(staying))
        if staying == "shop" { world.decide(.refused, ["db"]) }
        world.wait(until: 100)
        #expect(world.rules.firing.map(\.labels) == own && world.pages.count == 2)
        #expect(world.resolves.count == 1 && world.resolves[0].hasSuffix(" was removed from the targets"))
    }

    @Test func twoPagesKeepTheirMembersThroughASwapAndASilenceIsForOne() {
        var world = pagedForTwoTeams()
        world.edit(teams("shop", "lab"))
        world.decide(.refused, ["db", "db#lab"])
        world.wait(until: 100)
        #expect(world.pages == ["db 30", "db#shop 30"] && world.resolves == [])
        let reading = ViewReading(world.view)
        for (name, team) in [("db", "shop"), ("db#lab", "lab")] {
            let chosen = DueAlerts(reading, sender: OutageWorld.sender).alerts(in: SilenceScope([name], in: reading))
            #expect(chosen.map { $0["team"] } == [team])
        }
    }

    @Test(arguments: [true, false]) func aLaterPageAvoidsTheMemberThatAnotherTeamMayHaveSilenced(isDeleted: Bool) {
        var world = pagedForTwoTeams(hold: "2m")
        world.edit(isDeleted ? teams("shop", hold: "2m") : teams("shop", "lab", hold: "2m"))
        world.decide(.refused, isDeleted ? ["db"] : ["db", "db#lab"])
        world.wait(until: 130)
        #expect(world.pages == ["db 30", "db#shop 120"])
    }

    @Test func aNewTeamIsPagedAndANewSettingIsNot() {
        var world = paged()
        world.edit([Target("db", behind: "z0")])
        world.wait(until: 50)
        world.edit([Target("db", ["team": "web"])])
        #expect(world.pages == ["db 30", "db 50"] && world.rules.firing.map { $0["since"] } == ["1970-01-01 00:00:00 UTC"])
    }

    @Test func anOutageThatSpansAnUpgradeAndADowngradePagesOnce() {
        var world = OutageWorld(Target("gateway"), Target("db", behind: "gateway"))
        world.holds = nil
        world.decide(.refused, ["db", "gateway"])
        for (second, holds) in [(Int64(40), PageHolds()), (60, nil), (80, PageHolds())] {
            world.wait(until: second)
            world.edit([Target("gateway"), Target("db", at: "host\(second)", behind: "gateway")])
            world.holds = holds
            world.decide(.silent, ["db"])
        }
        world.decide(nil, ["db"])
        #expect(world.pages == ["db 30", "gateway 30"] && world.resolves == ["db recovered after 1 min 20 s"])
    }

    @Test func aClosedPageIsKeptForAnHour() {
        var world = paged()
        world.edit([])
        world.commit { $0.clusterTime = ClusterTime(milliseconds: 3_640_000) }
        #expect(world.view.uptime?.targets.closedPages.count == 1 && world.resolves == ["db was removed from the targets"])
        world.commit { $0.clusterTime = ClusterTime(milliseconds: 3_641_000) }
        #expect(world.view.uptime?.targets.closedPages == [])
    }

    @Test func damagedDetailsAreRefusedOrReadWithoutATrap() throws {
        var (world, random) = (paged(), RandomSource(seed: 1))
        world.edit([Target("db", ["team": "web"])])
        let history = try #require(world.view.uptime)
        let read: [UptimeHistory] = (0..<2_000).compactMap { _ in
            var bytes = history.encodedDetails
            bytes[Int(random.number(below: UInt64(bytes.count)))] = UInt8(random.number(below: 256))
            return UptimeHistory(encoded: history.encoded, details: bytes)
        }
        #expect((1..<2_000).contains(read.count) && read.allSatisfy { UptimeHistory(archive: $0.archive) == $0 })
    }
}
