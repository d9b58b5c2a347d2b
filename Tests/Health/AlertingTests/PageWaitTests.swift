import Alerting
import ClusterHealth
import RaftCore
import Testing

/// A page means that somebody must act, and no wait loses one.
struct PageWaitTests {
    private var world = OutageWorld(Target("gateway", behind: "gateway"), Target("host", behind: "gateway"), Target("app", behind: "host"))

    @Test mutating func aChainPagesAtItsRootAndThenWhereItStaysDead() {
        world.decide(.silent, ["app", "host"])
        world.wait(until: 10)
        world.decide(.silent, ["gateway"])
        world.wait(until: 400)
        #expect(world.rules.firing.filter { $0.name == .serverDown }.map { $0.annotations["waiting_targets"] } == ["2"])
        world.decide(nil, ["gateway"])
        world.wait(until: 420)
        #expect(world.outage("host")?.wait == .dependency)
        world.wait(until: 500)
        world.decide(nil, ["host"])
        world.wait(until: 600)
        #expect(world.pages == ["gateway 40", "host 430", "app 530"])
    }

    @Test(arguments: [Int64(300), 301]) mutating func besideAnOlderMemberALateFailurePages(second: Int64) {
        world.restsOnProbes = false
        world.decide(.silent, ["gateway"])
        world.wait(until: second)
        world.decide(.silent, ["host"])
        world.wait(until: 400)
        #expect(world.pages == ["gateway 30"] + (second > 300 ? ["host 331"] : []))
    }

    @Test mutating func besideAnOlderMemberTheHoldAfterAParentOutlastsTheInterval() {
        world.restsOnProbes = false
        world.holds = PageHolds(interval: .seconds(60))
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 100)
        world.decide(nil, ["gateway"])
        world.wait(until: 200)
        #expect(world.pages == ["gateway 30", "host 165"])
    }

    @Test mutating func aTimeWithoutDataBreaksARunOfSuccesses() {
        world.decide(.silent, ["app"])
        world.see("app", .responds(recoveryTenths: 0))
        world.commit { $0.targetSet = TargetSetRound(isBlind: true) }
        #expect(world.outage("app")?.respondsAgain == false)
    }

    @Test mutating func aParentThatDoesNotAlertAddsAMinute() {
        for _ in 0..<4 { for problem in [TargetProblem.silent, nil] { world.decide(problem, ["gateway"]) } }
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 100)
        #expect(world.pages == ["host 90"] && world.outage("gateway")?.wait == .flapping)
    }

    @Test mutating func aPageThatIsDueStaysDue() {
        world.decide(.silent, ["host"])
        world.wait(until: 35)
        world.decide(.silent, ["gateway"])
        world.see("host", .responds(recoveryTenths: 0))
        world.wait(until: 100)
        #expect(world.pages == ["host 30", "gateway 65"] && world.resolves == [])
        let alert = world.rules.firing[1]
        #expect(alert.annotations["cause"] == "first timed out, now responds again")
        world.decide(nil, ["host"])
        #expect(
            world.resolves == ["host recovered after 35 s"] && world.rules.resolved(alert).annotations["cause"] == "the probe timed out")
    }

    @Test(arguments: ["warning", "maintenance", "unknown", "missing", "cycle"]) mutating func someParentsWithholdNothing(kind: String) {
        world.restsOnProbes = kind != "maintenance"
        let host = Target("host", behind: "gateway")
        world.decide(.silent, ["gateway", "host"])
        switch kind {
        case "warning": world.edit([Target("gateway", ["severity": "warning"]), host])
        case "maintenance": world.maintain("gateway", until: 100)
        case "unknown": world.edit([Target("gateway", at: "other"), host])
        case "missing": world.edit([host])
        default: world.edit([Target("gateway", behind: "host"), host])
        }
        world.wait(until: 30)
        let dependencies = world.view.targetSet.dependencies
        #expect(world.pages.contains("host 30"))
        #expect(dependencies.orphans.count == (kind == "missing" ? 1 : 0) && dependencies.cyclic.count == (kind == "cycle" ? 2 : 0))
    }

    @Test(arguments: ["info", "none"]) mutating func aParentThatPagesNobodyWithholdsNothing(severity: String) {
        world.edit([Target("gateway", ["severity": severity]), Target("host", behind: "gateway")])
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 30)
        #expect(world.pages == ["gateway 30", "host 30"])
    }

    @Test(arguments: [Int64(50), 200]) mutating func aTargetThatRespondsAgainWaitsTwoMinutesAtMost(failsAt: Int64) {
        world.decide(.silent, ["app"])
        world.see("app", .responds(recoveryTenths: 0))
        world.wait(until: failsAt)
        world.see("app", .fails(reason: "silent"))
        #expect(world.pages == ["app \(min(failsAt, 150))"])
    }

    @Test(arguments: [(DownReason.stopped, 0, 30), (.stopped, 300, 300), (.refused, 300, 30)])
    mutating func onlyACleanShutdownHasTheLongerHold(reason: DownReason, stopped: Int, expected: Int) {
        world.holds = PageHolds(stopped: .seconds(stopped))
        world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: reason) }
        world.wait(until: 310)
        #expect(world.pages == ["m \(expected)"])
    }

    @Test(arguments: [(Int64(30), ["m 360", "m 480"]), (Int64(600), [String]())])
    mutating func theTimesAwayAddUpUntilAMemberHasRunForTenMinutes(running: Int64, expected: [String]) {
        world.holds = PageHolds(stopped: .seconds(300))
        for start in (0..<4).map({ $0 * (120 + running) }) {
            world.wait(until: start)
            world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: .stopped) }
            world.wait(until: start + 120)
            world.commit {
                $0.samples[NodeID(1)] = HealthSample(measuredAt: $0.wallTime, version: "")
                $0.decisions[NodeID(1)] = HealthRound.Decision(state: .up, downReason: nil)
            }
        }
        #expect(world.pages == expected)
    }

    @Test mutating func rebootsThatAreNineMinutesApartAddUpToo() {
        world.holds = PageHolds(stopped: .seconds(300))
        for start: Int64 in [0, 660, 1_320] {
            world.wait(until: start)
            world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: .stopped) }
            world.wait(until: start + 120)
            world.commit {
                $0.samples[NodeID(1)] = HealthSample(measuredAt: $0.wallTime, version: "")
                $0.decisions[NodeID(1)] = HealthRound.Decision(state: .up, downReason: nil)
            }
        }
        #expect(world.pages == ["m 1380"])
    }

    @Test mutating func aCleanShutdownAfterACrashExcusesNothing() {
        world.holds = PageHolds(stopped: .seconds(300))
        for reason in [DownReason.closed, .stopped] {
            world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: reason) }
        }
        world.wait(until: 40)
        #expect(world.pages == ["m 30"])
    }

    @Test(arguments: [true, false]) mutating func aLongWaitWarnsWhateverTheParentDoes(flaps: Bool) {
        world.decide(.silent, ["gateway", "host"])
        for start in stride(from: Int64(20), to: 290, by: 20) where flaps {
            world.wait(until: start)
            world.decide(start % 40 == 0 ? .silent : nil, ["gateway"])
        }
        world.wait(until: 299)
        #expect(world.outage("host")?.hasWaitedLong == false)
        world.wait(until: 300)
        #expect(world.outage("host")?.hasWaitedLong == true)
        world.decide(nil, ["gateway"])
        world.wait(until: 329)
        #expect(world.outage("host")?.hasWaitedLong == true)
        world.wait(until: 330)
        #expect(world.outage("host")?.hasWaitedLong == false && world.pages.last == "host 330")
    }

    @Test mutating func aParentInMaintenanceWithholdsPagesUntilItsOwn() throws {
        world.maintain("gateway", until: 400)
        world.decide(.silent, ["gateway", "host", "app"])
        world.wait(until: 399)
        let app = try #require(world.view.targetSet.position(of: world.id("app")))
        let parent = try #require(OpenOutages(undecided: world.view).awaitedParent(of: app, in: world.view))
        #expect(world.view.targetSet.targets[parent.position].name == "gateway" && parent.isInMaintenance)
        #expect(world.pages == [] && world.outage("app")?.hasWaitedLong == true)
        world.wait(until: 600)
        #expect(world.pages == ["gateway 460"])
    }

    @Test mutating func theWarningOfARenamedTargetGoesOnUnderItsNewName() throws {
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 400)
        let warning = try #require(world.rules.firing.first { $0["alertname"] == "QuorumServerWaiting" })
        world.edit([Target("gateway", behind: "gateway"), Target("renamed", at: "host", behind: "gateway")])
        world.decide(.silent, ["renamed"])
        #expect(world.rules.firing.filter { $0["alertname"] == "QuorumServerWaiting" }.map { $0["member"] } == ["renamed"])
        #expect(world.rules.resolved(warning).annotations["resolution"] == "host was renamed, or removed from the targets")
    }

    @Test mutating func theWarningWaitsAgainAfterTheTargetsOwnMaintenance() {
        world.maintain("host", until: 400)
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 699)
        #expect(world.outage("host")?.hasWaitedLong == false)
        world.wait(until: 700)
        #expect(world.outage("host")?.hasWaitedLong == true)
    }

    @Test(arguments: [(UInt64(9), false), (10, true)])
    mutating func onlyAProbeAfterTheVerdictClearsTheParent(askedAt: UInt64, isAnswered: Bool) throws {
        world.answers = false
        world.commit { $0.samples[NodeID(1)] = HealthSample(measuredAt: $0.wallTime, version: "", featureLevel: FeatureLevel.own) }
        world.wait(until: 10)
        world.decide(.silent, ["host"])
        let last = try #require(world.view.targetSet.rows.last).id
        var report = TargetReport(observer: NodeID(1), isFit: true, knownThrough: last)
        report.responses = [WantedProbe(target: world.id("gateway"), askedAt: ClusterTime(milliseconds: askedAt * 1_000))]
        let round = OutageRound(after: world.view, holds: PageHolds(), reports: [report], at: ClusterTime(milliseconds: 11_000))
        #expect(round.responded == (isAnswered ? [world.id("host")] : []))
    }

    @Test mutating func eachWaitForProbesHasABound() {
        world.answers = false
        world.decide(.silent, ["app"])
        world.wait(until: 100)
        world.decide(.silent, ["gateway", "host"])
        world.wait(until: 200)
        world.decide(nil, ["gateway"])
        world.wait(until: 400)
        #expect(world.pages == ["app 90", "gateway 130", "host 320"])
    }

    @Test mutating func aDeadTargetHasAllItsAncestorsProbed() {
        world.answers = false
        world.decide(.silent, ["app"])
        #expect(world.view.wantedProbes.map(\.target) == ["gateway", "host"].map(world.id).sorted())
    }

    @Test mutating func aSecondNamePagesOnceTheFirstGoesIntoMaintenance() {
        let list = [Target("gateway"), Target("db", behind: "gateway")]
        world.edit(list)
        world.decide(.silent, ["db"])
        world.wait(until: 40)
        world.edit(list + [Target("second", at: "db")])
        world.decide(.silent, ["second"])
        world.wait(until: 100)
        #expect(world.outage("second")?.wait == .duplicate)
        world.maintain("db", until: 1_000)
        world.wait(until: 200)
        #expect(world.pages == ["db 30", "second 131"])
    }

    @Test(arguments: [true, false]) mutating func theHoldBeginsAgainWhenAMaintenanceExpires(hasFreshFailure: Bool) {
        world.decide(.silent, ["app"])
        world.maintain("app", until: 100)
        world.wait(until: 103)
        if hasFreshFailure { world.see("app", .fails(reason: "silent")) }
        world.wait(until: 200)
        #expect(world.pages == ["app \(hasFreshFailure ? 130 : 160)"])
    }
}
