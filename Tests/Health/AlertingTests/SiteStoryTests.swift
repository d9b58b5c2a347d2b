import Alerting
import ClusterHealth
import Foundation
import RaftCore
import TestSupport
import Testing

/// Gateways and reboots, from the probes to the receivers. `OwnerChecks` runs in each story.
@Suite(.slow) struct SiteStoryTests {
    private typealias Host = Site.Host

    private static let gateway: Host = Host(name: "gateway")
    private static let db: Host = Host(name: "db", parent: "gateway")

    /// All hosts are up when the story begins.
    private func play(_ hosts: [Host], _ story: (inout DeliverySimulation) -> Void) {
        var world = DeliverySimulation(Site(hosts))
        world.wait(30)
        story(&world)
        #expect(world.violations == [])
    }

    /// `QUORUM_DELIVERY_SEEDS` asks for more runs, and `QUORUM_SITE_SEED` for one of them.
    @Test func whateverStaysDownReachesItsOwner() {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        let count: UInt64 = environment["QUORUM_DELIVERY_SEEDS"].flatMap(UInt64.init) ?? 1
        let hosts: [Host] = [
            Self.gateway, Self.db, Host(name: "rack", parent: "gateway", intervalSeconds: 60), Host(name: "app", parent: "rack"),
            Host(name: "rare", parent: "rack", intervalSeconds: 480), Host(name: "hourly", parent: "gateway", intervalSeconds: 3_600),
        ]
        for seed in environment["QUORUM_SITE_SEED"].flatMap(UInt64.init).map({ $0...$0 }) ?? 1...count {
            var world = DeliverySimulation(Site(hosts), seed: seed)
            world.wait(2_700)
            #expect(world.violations == [], "seed \(seed)")
        }
    }

    @Test(arguments: ["silenced", "in maintenance", "flapping", "moved"]) func noParentMutesItsTargets(parent: String) {
        play([Self.gateway, Self.db]) { world in
            world.site?["gateway"].isInMaintenance = parent == "in maintenance"
            if parent == "flapping" { world.site?["gateway"].flapping = (dead: 100, alive: 20) }
            for name in ["gateway", "db"] { world.set(name, fault: .dead) }
            for _ in 0..<16 {
                world.wait(60)
                if parent == "silenced" { world.silence("gateway") }
                if parent == "moved" { world.site?["gateway"].moves += 1 }
            }
            guard parent == "silenced" || parent == "in maintenance" else { return }
            #expect(world.paged == (parent == "silenced" ? ["gateway"] : []) && world.warned == ["db"])
        }
    }

    @Test(arguments: ["recovers", "pages", "goes into maintenance"]) func theWarningEndsWhenItsTarget(ending: String) {
        play([Self.gateway, Self.db]) { world in
            for name in ["gateway", "db"] { world.set(name, fault: .dead) }
            world.wait(290)
            #expect(world.waiting == [])
            world.wait(30)
            #expect(world.waiting == ["db"])
            if ending == "recovers" { world.set("db", fault: nil) }
            if ending == "goes into maintenance" { world.site?["db"].isInMaintenance = true } else { world.set("gateway", fault: nil) }
            world.wait(120)
            #expect(world.waiting == [] && world.paged == (ending == "pages" ? ["gateway", "db"] : ["gateway"]))
        }
    }

    @Test func anOldAlertmanagerIsNotReloadedWhileATargetWarnsThatItWaits() {
        play([Self.gateway, Self.db]) { world in
            func reloads(within seconds: Int) -> [Int] {
                (0..<seconds).flatMap { _ -> [Int] in
                    world.wait(1)
                    let now: MonotonicInstant = world.instant
                    return world.nodes[0].delivery.reloads(at: now)
                }
            }
            world.site?["gateway"].isInMaintenance = true
            for name in ["gateway", "db"] { world.set(name, fault: .dead) }
            world.wait(420)
            for (condition, seconds) in [(DeliverySimulation.Condition.stopped, Int64(60)), (.healthy, 0)] {
                (world.servers[1].condition, world.servers[1].changedAt) = (condition, world.now)
                world.wait(seconds)
            }
            let during: [Int] = reloads(within: 20)
            world.site?["db"].isInMaintenance = true
            let after: [Int] = reloads(within: 30)
            #expect([during, after] == [[], [1]])
        }
    }

    @Test func aTargetThatHasWorkedWithoutItsParentPages() {
        play([Self.gateway, Self.db]) { world in
            world.set("gateway", fault: .deaf)
            world.wait(120)
            world.set("db", fault: .refuses)
            world.wait(110)
            #expect(world.paged == ["gateway", "db"])
        }
    }

    @Test func targetsThatHaveNeverWorkedWithoutTheirParentWait() {
        let rare: [Host] = (0..<3).map { Host(name: "rare\($0)", parent: "gateway", intervalSeconds: 480) }
        play([Self.gateway, Host(name: "new", parent: "gateway", isListed: false)] + rare) { world in
            world.set("gateway", fault: .dead)
            world.wait(400)
            world.site?["new"].isListed = true
            world.wait(200)
            #expect(world.paged == ["gateway"] && world.down.count == 5)
        }
    }

    @Test(arguments: [UInt32(60), 3_600]) func aParentThatIsSeldomProbedPagesAlone(interval: UInt32) {
        let behind: [Host] = (0..<3).map { Host(name: "db\($0)", parent: "rack", intervalSeconds: 60) }
        let rack = Host(name: "rack", parent: "gateway", intervalSeconds: interval)
        play([Host(name: "gateway", intervalSeconds: interval), rack] + behind) { world in
            world.wait(20)
            world.set("gateway", fault: .dead)
            world.wait(180)
            #expect(world.paged == ["gateway"])
        }
    }

    @Test(arguments: [Int64(25), 200]) func healthyTargetsReturnWithTheirParent(away: Int64) {
        let intervals: [UInt32] = [60, 60, 60, 120, 120, 120]
        let behind: [Host] = intervals.indices.map { Host(name: "db\($0)", parent: "gateway", intervalSeconds: intervals[$0]) }
        play([Self.gateway, Host(name: "hourly", parent: "gateway", intervalSeconds: 3_600, isListed: false)] + behind) { world in
            world.set("gateway", fault: .dead)
            world.site?["hourly"].isListed = true
            world.wait(away)
            #expect(world.down.contains("hourly"))
            world.set("gateway", fault: nil)
            world.wait(200)
            #expect(world.paged == (away > 30 ? ["gateway"] : []) && world.down == [])
        }
    }

    @Test func anHourlyTargetThatStaysDeadPagesSoonAfterItsParentReturns() {
        play([Self.gateway, Host(name: "hourly", parent: "gateway", intervalSeconds: 3_600, isListed: false)]) { world in
            for name in ["gateway", "hourly"] { world.set(name, fault: .dead) }
            world.site?["hourly"].isListed = true
            world.wait(100)
            world.set("gateway", fault: nil)
            world.wait(110)
            #expect(world.paged == ["gateway", "hourly"])
        }
    }

    @Test(arguments: [nil, "gateway"], [Site.Fault.dead, .refuses]) func aRepairWithinTheHoldPagesNobody(parent: String?, fault: Site.Fault)
    {
        let intervals: [UInt32] = [5, 15, 60, 180, 3_600]
        let hosts = intervals.indices.map { Host(name: "db\($0)", parent: parent, intervalSeconds: intervals[$0], isListed: false) }
        play([Self.gateway] + hosts) { world in
            for host in hosts {
                world.set(host.name, fault: fault)
                world.site?[host.name].isListed = true
            }
            var verdicts: [String: Int] = [:]
            for second in 0..<100 {
                world.wait(1)
                for name in world.down where verdicts[name] == nil { verdicts[name] = second }
                for (name, at) in verdicts where second == at + 17 { world.set(name, fault: nil) }
            }
            #expect(verdicts.count == hosts.count && world.paged == [] && world.down == [])
        }
    }

    @Test func servicesThatStartLongAfterTheirHostDoNotPage() {
        let services = (0..<4).map { Host(name: "db\($0)", parent: "gateway", intervalSeconds: $0 < 2 ? 60 : 300, isListed: false) }
        play([Self.gateway] + services) { world in
            world.set("gateway", fault: .dead)
            for host in services {
                world.set(host.name, fault: .refuses)
                world.site?[host.name].isListed = true
            }
            world.wait(80)
            world.set("gateway", fault: nil)
            world.wait { !$0.down.contains("gateway") }
            world.wait(17)
            for host in services { world.set(host.name, fault: nil) }
            world.wait(90)
            #expect(world.paged == ["gateway"] && world.down == [])
        }
    }

    /// The probe that `db` has asked for takes the gateway down, when `db` has recovered and asks no more.
    @Test func anHourlyGatewayDoesNotPageAfterAShortLoss() {
        play([Host(name: "gateway", intervalSeconds: 3_600), Host(name: "db", parent: "gateway", intervalSeconds: 1)]) { world in
            world.set("gateway", fault: .dead)
            world.wait { $0.down == ["db"] }
            world.set("gateway", fault: .deaf)
            world.wait { $0.down == ["gateway"] }
            world.set("gateway", fault: nil)
            world.wait(90)
            #expect(world.paged == [] && world.down == [])
        }
    }

    /// In some of these phases, the extra probe and its confirmation both meet the five seconds.
    @Test(arguments: Int64(17)...22, [Site.Fault.dead, .refuses]) func anHourlyTargetThatKeepsCrashingPages(
        firstStart: Int64, fault: Site.Fault
    ) {
        play([Host(name: "db", intervalSeconds: 3_600, fault: fault, isListed: false)]) { world in
            world.site?["db"].isListed = true
            world.wait { $0.down == ["db"] }
            world.wait(firstStart)
            world.site?["db"].fault = .dead
            world.site?["db"].flapping = (dead: 25, alive: 5)
            world.wait(45 - firstStart)
            #expect(world.paged == ["db"])
        }
    }

    /// The probes that the page waits for come soon after the verdict, so they can meet the short time in which it runs.
    @Test(arguments: Int64(0)...9) func aHealthyParentHidesNoCrashLoop(firstStart: Int64) {
        play([Self.gateway, Host(name: "db", parent: "gateway", intervalSeconds: 3_600, fault: .refuses, isListed: false)]) { world in
            world.site?["db"].isListed = true
            world.wait { $0.down == ["db"] }
            world.wait(firstStart)
            world.site?["db"].fault = nil
            world.site?["db"].flapping = (dead: 20, alive: 10)
            world.wait(180)
            #expect(world.paged == ["db"])
        }
    }

    @Test func aSecondNamePagesWhenTheFirstGoesIntoMaintenance() {
        play([Self.gateway, Self.db]) { world in
            world.set("db", fault: .dead)
            world.wait(60)
            world.site?["db"].hasSecondName = true
            world.wait(60)
            #expect(world.paged == ["db"])
            world.site?["db"].isInMaintenance = true
            world.wait(1_000)
            #expect(world.paged == ["db", "db.second"])
        }
    }

    @Test func aMemberThatKeepsRebootingPages() {
        play([]) { world in
            world.members[0].rebooting = (away: 120, running: 30)
            world.wait(280)
            #expect(world.paged == [])
            world.wait(950)
            #expect(world.paged.first == "m0")
        }
    }

    @Test func aMemberThatHasRunForTenMinutesMayRebootAgain() {
        play([]) { world in
            world.members[0].rebooting = (away: 280, running: 610)
            world.stop("m0")
            world.wait(1_200)
            #expect(world.paged == [])
        }
    }

    @Test func aCleanExitDuringAnOutageIsNoExcuse() {
        play([]) { world in
            world.set("m0", isDown: true)
            world.wait(5)
            world.members[0].isStopped = true
            world.wait(40)
            #expect(world.paged == ["m0"])
        }
    }
}

// These are about the first Alertmanager.
extension DeliverySimulation {
    /// The name in each alert that a receiver got, once for each set of labels.
    fileprivate func notified(_ names: String...) -> [String] {
        var known: Set<[String]> = []
        let alerts: [Alert] = servers[0].model.notifier.sent.flatMap(\.firing).filter { names.contains($0["alertname"]) }
        return alerts.filter { known.insert($0.identity).inserted }.map { $0["member"] }
    }

    fileprivate mutating func wait(until isDone: (DeliverySimulation) -> Bool) {
        for _ in 0..<60 where !isDone(self) { wait(1) }
        #expect(isDone(self))
    }

    fileprivate var paged: [String] { notified("QuorumServerDown", "QuorumNodeDown") }

    fileprivate var warned: [String] { notified(OwnerChecks.waiting) }

    fileprivate var waiting: [String] {
        servers[0].model.firing(at: clock(of: 0)).map(\.alert).filter { $0["alertname"] == OwnerChecks.waiting }.map(\.who)
    }

    fileprivate var down: [String] { zip(recorder.targetSet.rows, recorder.targetSet.targets).filter { $0.0.isUp == false }.map(\.1.name) }
}
