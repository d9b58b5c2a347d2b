import ClusterHealth
import RaftCore
import Testing

@testable import Alerting

/// What a node says after it, or the leader, has been away.
struct ReturningNodeTests {
    private func paged() -> DeliverySimulation {
        var world: DeliverySimulation = DeliverySimulation(seed: nil)
        world.wait(20)
        world.set("t0", isDown: true)
        return world
    }

    private func firing(_ name: Alert.Name, in world: DeliverySimulation) -> [Alert] {
        world.servers[0].model.list(only: [name], at: world.clock(of: 0)).map(\.alert)
    }

    @Test func refusalsAddUpAcrossARollingRestart() {
        var world: DeliverySimulation = paged()
        world.set("pager", isBroken: true)
        world.wait(35)
        for node in world.nodes.indices {
            world.restart(node)
            world.wait(8)
        }
        #expect(firing(.receiverFailing, in: world) == [])
        world.wait(35)
        #expect(firing(.receiverFailing, in: world).count == 1 && world.violations == [])
    }

    @Test(arguments: [[0, 1], [0]]) func aResolveThatNoAlertmanagerHasHadOutlastsItsLeader(away: [Int]) {
        var world: DeliverySimulation = paged()
        world.set("t1", isDown: true)
        world.wait(30)
        for position in away {
            world.servers[position].model.restart()
            (world.servers[position].condition, world.servers[position].changedAt) = (.stopped, world.now)
        }
        world.set("t0", isDown: false)
        world.wait(320)
        for node in world.nodes.indices { world.restart(node) }
        world.wait(30)
        for position in away { (world.servers[position].condition, world.servers[position].changedAt) = (.healthy, world.now) }
        world.wait(200)
        let resolved: [Alert] = world.servers.flatMap { $0.model.notifier.sent }.flatMap(\.resolved).filter { $0.name == .serverDown }
        #expect(resolved.map { $0["member"] } == away.map { _ in "t0" } && world.violations == [])
    }

    @Test func aStandInSaysThatItsNewsIsOld() {
        var world: DeliverySimulation = paged()
        world.wait(30)
        let original: [String] = firing(.serverDown, in: world).map { $0.annotations["description"] }
        world.loseLeader(for: 70_000)
        world.wait(60)
        // Other nodes remove exactly these words, so they never change.
        let doubt: String = "This may be over: the node that repeats it has lost contact with the leader.\n"
        #expect(firing(.serverDown, in: world).map { $0.annotations["description"].hasPrefix(doubt) } == [true])
        world.wait(30)
        #expect(firing(.serverDown, in: world).map { $0.annotations["description"] } == original && world.violations == [])
    }

    @Test(arguments: [(60, [1], [1]), (8, [1], []), (60, [0, 1], [])] as [(Int64, [Int], [Int])])
    func anAlertmanagerIsReloadedOnceAfterItsResolvesIfAnotherStoodIn(seconds: Int64, away: [Int], expected: [Int]) {
        var world: DeliverySimulation = paged()
        func put(_ condition: DeliverySimulation.Condition) {
            for position in away { (world.servers[position].condition, world.servers[position].changedAt) = (condition, world.now) }
        }
        world.wait(30)
        put(.stopped)
        world.set("t0", isDown: false)
        world.wait(seconds)
        put(.healthy)
        world.servers[1].postDelay = 3_000
        var reloaded: [Int] = []
        for _ in 0..<30 {
            world.wait(1)
            let now: MonotonicInstant = world.instant
            for node in world.nodes.indices { reloaded += world.nodes[node].delivery.reloads(at: now) }
            #expect(reloaded.isEmpty || world.servers[1].model.list(only: [.serverDown], at: world.clock(of: 1)).isEmpty)
        }
        #expect(reloaded == expected && world.violations == [])
    }

    @Test(arguments: [(nil, false), ("0.9.1", false), ("0.29.0", false), ("0.30.0-rc.0", true), ("1.0.0", true)] as [(String?, Bool)])
    func anOldAlertmanagerIsReloadedOnlyOnceNoOutageFires(version: String?, isReloadedAtOnce: Bool) {
        var world: DeliverySimulation = paged()
        func reloads(within seconds: Int) -> [Int] {
            (0..<seconds).flatMap { _ -> [Int] in
                world.wait(1)
                let now: MonotonicInstant = world.instant
                return world.nodes[0].delivery.reloads(at: now)
            }
        }
        world.servers[1].model.notifier.version = version
        for (condition, seconds) in [(DeliverySimulation.Condition.stopped, Int64(60)), (.healthy, 0)] {
            world.wait(30)
            (world.servers[1].condition, world.servers[1].changedAt) = (condition, world.now)
            world.wait(seconds)
        }
        let during: [Int] = reloads(within: 25)
        world.set("t0", isDown: false)
        let after: [Int] = reloads(within: 25)
        #expect([during, after] == (isReloadedAtOnce ? [[1], []] : [[], [1]]))
    }

    @Test func noAlertmanagerIsReloadedWhileThePagerFails() {
        var world: DeliverySimulation = paged()
        world.servers[1].model.notifier.version = "0.30.0"
        world.set("pager", isBroken: true)
        for (condition, seconds) in [(DeliverySimulation.Condition.stopped, 120), (.healthy, 30)] {
            (world.servers[1].condition, world.servers[1].changedAt) = (condition, world.now)
            for _ in 0..<seconds {
                world.wait(1)
                let now: MonotonicInstant = world.instant
                let reloaded: [Int] = world.nodes[0].delivery.reloads(at: now)
                #expect(reloaded == [])
            }
        }
    }

    @Test func aNodeThatWakesUpLooksForALeaderBeforeItPages() {
        let world: DeliverySimulation = paged()
        var delivery: Delivery = world.nodes[2].delivery
        let alone: Delivery.Standing = Delivery.Standing(
            sender: world.sender(2), isLeader: false, hasView: false, unreachedWithoutView: [], lastView: ClusterHealthView())
        delivery.observe(alone, at: world.instant + .seconds(80))
        #expect(delivery.alarmed == [])
        delivery.observe(alone, at: world.instant + .seconds(95))
        #expect(delivery.alarmed == [0, 1])
    }

    @Test(arguments: ["http://a:1", "https://x.example/status/a", "http://b/a"]) func linksLeadToTheNodeThatPosts(former: String) {
        func sender(_ url: String) -> AlertSender { AlertSender(clusterName: "c", clusterID: "1", member: "m", url: url) }
        let made: Alert = sender(former).alert(.serverDown, ["member": "t"], texts: ["page_url": former + "/?target=t&outage=1"])
        let posted: Alert = sender("http://b").relaying(made, isStandIn: false)
        #expect(posted.labels == made.labels && posted.annotations["page_url"] == "http://b/?target=t&outage=1")
        #expect(posted.annotations["runbook_url"] == "http://b/runbooks#quorumserverdown")
    }

    @Test func notesThatCanBeReadAreWrittenAlike() {
        var random: RandomSource = RandomSource(seed: 81)
        let parts: [String] = ["0 ", "1 9 3 ", "4294967295 ", "99999999999 ", "-1 ", " ", "\n", "slack ", "ü b"]
        var read: Int = 0
        for _ in 0..<2_000 {
            let text: String = (0..<8).map { _ in parts[Int(random.number(below: UInt64(parts.count)))] }.joined()
            let notes: [StreakNote] = StreakNote.all(in: text)
            #expect(StreakNote.all(in: StreakNote.text(of: notes)) == notes)
            read += notes.count
        }
        #expect(read > 0)
    }
}
