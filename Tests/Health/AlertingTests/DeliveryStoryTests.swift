import Alerting
import ClusterHealth
import StatusDocuments
import TestSupport
import Testing

/// Cases that are too rare to leave to the seeds. The simulation's checks run in them too.
@Suite(.slow) struct DeliveryStoryTests {
    private func calm(_ story: (inout DeliverySimulation) throws -> Void) rethrows {
        var world = DeliverySimulation(seed: nil)
        world.wait(20)
        try story(&world)
        #expect(world.violations == [])
    }

    @Test(arguments: [false, true]) func aMembersSecondDeathPagesAfterASilencedOne(isUnsilenced: Bool) {
        calm { world in
            world.set("m0", isDown: true, for: 30)
            world.silence("m0")
            world.set("m0", isDown: false, for: 130)
            if isUnsilenced { world.unsilence("m0") }
            world.set("m0", isDown: true, for: 30)
            #expect(world.notified(.nodeDown).count == 2)
        }
    }

    @Test func aSecondDeathInAMassFailurePages() {
        calm { world in
            let names = ["t0", "t1", "t3", "t4", "t6", "t7"]
            for name in names { world.set(name, isDown: true, for: 1) }
            world.wait(20)
            for name in names { world.silence(name) }
            #expect(Set(world.stored(.serverDown).map { $0["since"] }).count == 1 && world.stored(.mostServersDown).count == 1)
            world.set("t1", isDown: false, for: 6)
            world.set("t1", isDown: true, for: 75)
            #expect(Set(world.stored(.serverDown).map { $0["incident"] }).count == 1)
            #expect(world.notified(.serverDown).count { $0["member"] == "t1" } == 2)
        }
    }

    @Test func aNewLeaderTakesNoAlertOfAnEarlierOutageForThePresentOne() {
        calm { world in
            for name in ["t0", "t1", "m0"] { world.set(name, isDown: true, for: 1) }
            world.wait(20)
            let former = world.stored(.serverDown) + world.stored(.nodeDown)
            world.loseLeader(for: 10_000)
            for isDown in [false, true] { for name in ["t1", "m0"] { world.set(name, isDown: isDown, for: 2) } }
            world.wait(30)
            let present = world.stored(.serverDown) + world.stored(.nodeDown)
            #expect(
                present.count == 3 && present.filter { one in former.contains { $0.labels == one.labels } }.map { $0["member"] } == ["t0"])
        }
    }

    @Test func eachLossOfTheQuorumPagesOnceAlsoWhenASurvivorRestarts() {
        calm { world in
            for count in 1...2 {
                world.loseLeader(for: 150_000)
                world.wait(50)
                world.restart(2)
                world.wait(80)
                #expect(world.notified(.noLeader).count == count && world.stored(.noLeader).count == 1)
                world.silence("QuorumNoLeader")
                world.wait(100)
            }
        }
    }

    @Test func aLeaderThatOnlyGetsStatus400HandsOver() {
        calm { world in
            (world.nodes[0].isCutOff, world.nodes[0].isRefused, world.nodes[0].changedAt) = (true, true, world.now)
            world.set("t0", isDown: true, for: 40)
            #expect(world.leader != 0 && world.notified(.serverDown).count == 1)
        }
    }

    @Test func aSuccessorThatIsRefusedTooLeadsOn() throws {
        try calm { world in
            (world.nodes[0].isCutOff, world.nodes[0].isRefused, world.nodes[0].changedAt) = (true, true, world.now)
            world.wait(40)
            let successor = try #require(world.leader)
            (world.nodes[successor].isCutOff, world.nodes[successor].isRefused, world.nodes[successor].changedAt) = (true, true, world.now)
            world.wait(60)
            #expect(successor != 0 && world.leader == successor)
        }
    }

    @Test func aDeadPagerStopsTheHeartbeatThroughRestartsUntilOneSuccess() {
        calm { world in
            world.set("pager", isBroken: true)
            world.set("t0", isDown: true, for: 110)
            #expect(world.failing == ["to pager or tickets (slack)"])
            world.set("t0", isDown: false, for: 30)
            let (alarm, heartbeats) = (world.stored(.pagesFailing), world.notified(.heartbeat).count)
            for node in world.nodes.indices { world.restart(node) }
            world.wait(200)
            #expect(alarm.count == 1 && world.stored(.pagesFailing).map(\.labels) == alarm.map(\.labels))
            #expect(world.notified(.heartbeat).count == heartbeats && world.stored(.heartbeat).count == 1)
            world.set("pager", isBroken: false)
            world.wait(125)
            #expect(world.stored(.pagesFailing) == [] && world.notified(.heartbeat).count > heartbeats)
            world.wait(400)
            #expect(world.stored(.receiverFailing).count == 1)
            world.wait(90)
            #expect(world.failing == [] && world.stored(.receiverFailing) == [] && world.notified(.receiverFailing).count == 1)
        }
    }

    @Test func aLostPageIsReportedWhileNewerPagesKeepComing() {
        calm { world in
            world.set("pager", isBroken: true)
            for name in ["t0", "t1", "t3"] { world.set(name, isDown: true, for: 45) }
            #expect(world.stored(.pagesFailing).count == 1)
        }
    }

    @Test func aPagerThatWorksAtOneAlertmanagerLeavesTheSwitchFed() {
        calm { world in
            world.set("pager", isBroken: true)
            world.servers[1].model.notifier.failing = []
            world.set("t0", isDown: true, for: 120)
            #expect(world.stored(.pagesAtRisk) == [])
            #expect(world.stored(.receiverFailing).map { $0["integration"] } == ["slack"] && world.stored(.pagesFailing) == [])
        }
    }

    @Test(arguments: [false, true]) func oneRefusalRaisesAnAlarmOnlyIfThePageIsLost(endsBeforeTheRetry: Bool) {
        calm { world in
            world.set("pager", isBroken: true)
            world.set("t0", isDown: true, for: 25)
            world.set("pager", isBroken: false)
            if endsBeforeTheRetry { world.set("t0", isDown: false) }
            for _ in 0..<60 {
                world.wait(5)
                #expect(world.stored(.pagesAtRisk) + world.stored(.receiverFailing) == [])
            }
            #expect([.serverDown, .pagesFailing].map { world.notified($0).count } == (endsBeforeTheRetry ? [0, 1] : [1, 0]))
        }
    }

    @Test(arguments: [1, 12]) func outagesThatEndDuringARebootAreResolvedOnce(reboots: Int) {
        calm { world in
            for name in ["t0", "t1", "m0"] { world.set(name, isDown: true, for: 1) }
            world.wait(30)
            let pages: [Alert] = world.stored(.serverDown) + world.stored(.nodeDown)
            world.set("t3", isDown: true, for: 2)
            for number in 0..<reboots {
                world.reboot(recovering: number == 0 ? ["t0", "t1", "t3", "m0"] : [])
                world.wait(Int64(3 + number))
            }
            world.wait(200)
            #expect(world.resolved.count == 3 && Set(world.resolved.map(\.identity)) == Set(pages.map(\.identity)))
            #expect(world.resolved.allSatisfy { $0.annotations["outcome"] == "recovered" })
        }
    }

    @Test func aNewLeaderRepeatsNoResolveInAGroupThatStillFires() {
        calm { world in
            for name in ["t0", "t1", "t3"] { world.set(name, isDown: true, for: 1) }
            world.wait(30)
            for name in ["t0", "t1"] { world.set(name, isDown: false, for: 70) }
            world.loseLeader(for: 1_000)
            world.wait(130)
            #expect(world.resolved.map { $0["member"] } == ["t0", "t1"])
        }
    }

    @Test func aResolveOutlastsAnAlertmanagerThatStopsForLong() {
        calm { world in
            world.set("t0", isDown: true, for: 30)
            world.set("t0", isDown: false, for: 10)
            world.servers[0].model.restart()
            for condition in [DeliverySimulation.Condition.stopped, .healthy] {
                (world.servers[0].condition, world.servers[0].changedAt) = (condition, world.now)
                world.wait(400)
            }
            #expect(world.resolved.map { $0["member"] } == ["t0"])
        }
    }

    /// No post fails, so only the start of the heartbeat shows the restart, and this leader has never read an earlier one.
    @Test(arguments: [DeliverySimulation.Condition.refusesReads, .hasSlowReads])
    func aResolveOutlastsAQuickRestartBeforeTheLeadersFirstRead(condition: DeliverySimulation.Condition) {
        calm { world in
            world.reboot(recovering: [])
            world.set(condition, for: 20)
            world.set("t0", isDown: true, for: 30)
            world.set("t0", isDown: false, for: 10)
            world.servers[0].model.restart()
            world.set(.healthy, for: 200)
            #expect(world.resolved.map { $0["member"] } == ["t0"])
        }
    }

    @Test(arguments: [DeliverySimulation.Condition.refusesReads, .redirects, .redirectsAndRefusesReads])
    func aResolveOutlastsAQuickRestartThatStaysHiddenForLong(condition: DeliverySimulation.Condition) {
        calm { world in
            world.set("t0", isDown: true, for: 30)
            world.set(condition, for: 1)
            world.set("t0", isDown: false, for: 10)
            world.servers[0].model.restart()
            world.set(condition, for: 600)
            world.set(.healthy, for: 200)
            #expect(world.resolved.map { $0["member"] } == ["t0"])
        }
    }

    @Test func readsThatFailWithoutARestartRepeatNoResolve() {
        calm { world in
            world.reboot(recovering: [])
            world.set(.refusesReads, for: 20)
            for name in ["t0", "t1", "t3"] { world.set(name, isDown: true, for: 1) }
            world.wait(30)
            for name in ["t0", "t1"] { world.set(name, isDown: false, for: 70) }
            world.set(.healthy, for: 200)
            #expect(world.resolved.map { $0["member"] } == ["t0", "t1"])
        }
    }

    /// With one of these phases, the read that was lost times out after posts have begun to work again.
    @Test(arguments: [0, 13, 26, 39, 52, 65]) func aShortLossOfTheLinkRepeatsNoResolve(phase: Int64) {
        calm { world in
            for name in ["t0", "t1", "t3"] { world.set(name, isDown: true, for: 1) }
            world.wait(30)
            for name in ["t0", "t1"] { world.set(name, isDown: false, for: 70) }
            world.wait(phase)
            for (isCutOff, span) in [(true, Int64(5)), (false, 130)] {
                (world.nodes[0].isCutOff, world.nodes[0].changedAt) = (isCutOff, world.now)
                world.wait(span)
            }
            #expect(world.resolved.map { $0["member"] } == ["t0", "t1"])
        }
    }

    @Test func aRemovedTargetLendsItsIncidentToNoLaterOutage() {
        calm { world in
            world.set("t3", isDown: true, for: 6)
            world.set("t3", isDown: false, for: 2)
            world.remove("t3")
            world.set("t0", isDown: true, for: 30)
            world.reboot(recovering: ["t0"])
            world.wait(200)
            #expect(world.resolved.map { $0["member"] } == ["t0"])
        }
    }

    @Test(arguments: [20_000, 90_000, 7_200_000], [2_000, 14_000, 30_000])
    func noResolvePagesAgainBehindAProxyWhoseClockIsAhead(ahead: Int64, leaderless: Int64) {
        calm { world in
            // A new leader's first read overtakes its first heartbeat.
            (world.servers[0].dateAhead, world.servers[0].postDelay) = (ahead, 500)
            world.set("t0", isDown: true, for: 30)
            world.set("t0", isDown: false, for: 70)
            #expect(world.resolved.count == 1)
            world.reboot(recovering: [])
            world.loseLeader(for: leaderless)
            let firingSeconds = (0..<100).count { _ in
                world.wait(1)
                return !world.stored(.serverDown).isEmpty
            }
            #expect(firingSeconds == 0)
            world.servers[0].model.restart()
            world.set(.healthy, for: 200)
            #expect(world.notified(.serverDown).count == 1 && world.resolved.count { $0.name == .serverDown } == 1)
            // Only the longest time without a leader may raise an alert of its own.
            #expect(world.resolved.count { leaderless < 30_000 || $0.name != .noLeader } == 1)
        }
    }

    @Test func aLostQuorumThatARebootEndsIsResolved() {
        calm { world in
            world.loseLeader(for: 100_000)
            world.wait(99)
            world.reboot(recovering: [])
            world.wait(70)
            #expect(world.resolved.map(\.name) == [.noLeader])
        }
    }

    @Test(arguments: ["m0", "t0"]) func aCrashLoopEndsWithTheRecovery(name: String) {
        calm { world in
            world.set(name, isDown: true, for: 30)
            for _ in 0..<10 {
                world.crash(name)
                world.wait(8)
            }
            world.set(name, isDown: false, for: 70)
            #expect(world.resolved.map { $0.annotations["outcome"] } == ["recovered"])
        }
    }

    @Test func aDeadSwitchIsNamedToPeople() {
        calm { world in
            world.set("heartbeat", isBroken: true)
            world.wait(200)
            #expect(world.stored(.pagesAtRisk) == [])
            #expect(world.failing == ["to heartbeat (webhook)"] && world.notified(.receiverFailing).count == 1)
        }
    }

    @Test(arguments: ["pager", "heartbeat"]) func aSharedIntegrationIsNamedWithoutABreakAndCountsAsAPager(receiver: String) {
        calm { world in
            for position in world.servers.indices {
                world.servers[position].model.notifier.integrations = ["pager": "webhook", "heartbeat": "webhook"]
            }
            world.set(receiver, isBroken: true)
            world.set("t0", isDown: true, for: 120)
            #expect(world.stored(.pagesAtRisk).count == 1)
            for _ in 0..<40 {
                world.wait(5)
                #expect(world.failing == ["to heartbeat or pager (webhook)"] && world.stored(.pagesFailing) == [])
            }
        }
    }

    @Test func failingWarningsOnThePagersIntegrationWakeNobody() {
        calm { world in
            for position in world.servers.indices { world.servers[position].model.notifier.failing = ["tickets"] }
            world.set("t2", isDown: true, for: 60)
            world.wait(600)
            #expect(world.notified(.pagesFailing) == [] && world.stored(.pagesFailing) == [])
            #expect(world.failing == ["to pager or tickets (slack)"])
            world.set("t0", isDown: true, for: 120)
            #expect(world.notified(.pagesFailing) == [] && world.notified(.serverDown).count == 1)
        }
    }

    @Test func warningsThatArriveOnThePagersIntegrationDoNotFeedTheSwitchForLong() {
        calm { world in
            world.set("pager", isBroken: true)
            for position in world.servers.indices { world.servers[position].model.notifier.failing = ["pager"] }
            world.set("t0", isDown: true, for: 240)
            let heartbeats = world.notified(.heartbeat).count
            world.wait(900)
            #expect(!world.notified(.receiverFailing).isEmpty && world.notified(.heartbeat).count == heartbeats)
        }
    }

    @Test func anAlertmanagerThatTakesPostsAndRefusesAPageIsAWarning() {
        calm { world in
            world.sendsWarnings = true
            world.loseLeader(for: 1_000)
            (world.servers[1].condition, world.servers[1].changedAt) = (.refusesOneTarget, world.now)
            world.set("t0", isDown: true, for: 150)
            #expect(world.failingAlertmanagers == ["two"])
            world.set("t0", isDown: false, for: 60)
            #expect(world.failingAlertmanagers == [])
        }
    }

    @Test func countersThatCannotBeReadAreOnlyANote() {
        calm { world in
            for position in world.servers.indices {
                (world.servers[position].condition, world.servers[position].changedAt) = (.refusesReads, world.now)
            }
            world.set("pager", isBroken: true)
            world.set("t0", isDown: true, for: 60)
            let report = world.nodes[0].delivery.reports(at: world.instant)[0]
            #expect(report.countersError == "status 503" && report.error == nil && world.stored(.pagesFailing) == [])
        }
    }
}

extension DeliverySimulation {
    fileprivate mutating func set(_ name: String, isDown: Bool, for seconds: Int64) {
        set(name, isDown: isDown)
        wait(seconds)
    }

    /// These are about the first Alertmanager.
    fileprivate mutating func set(_ condition: Condition, for seconds: Int64) {
        (servers[0].condition, servers[0].changedAt) = (condition, now)
        wait(seconds)
    }

    fileprivate var failingAlertmanagers: [String] {
        servers[0].model.list(at: clock(of: 0)).map(\.alert).filter { $0["alertname"] == "QuorumAlertmanagerFailing" }.map {
            $0["alertmanager"]
        }
    }

    fileprivate func stored(_ name: Alert.Name) -> [Alert] { servers[0].model.list(only: [name], at: clock(of: 0)).map(\.alert) }

    fileprivate func notified(_ name: Alert.Name) -> [Alert] { servers[0].model.notifier.sent.flatMap(\.firing).filter { $0.name == name } }

    fileprivate var resolved: [Alert] { servers[0].model.notifier.sent.filter { $0.receiver == "pager" }.flatMap(\.resolved) }

    fileprivate var failing: [String] { nodes[1].delivery.reports(at: instant)[0].failingReceivers.map(\.words) }
}
