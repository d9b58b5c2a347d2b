import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// Real probers and the replicas' pages. Target 1 is the gateway of targets 2 to 9, and the others are healthy.
struct DependencyProbeTests {
    private struct Site {
        var cluster: ProbingCluster
        /// The second at which each target's page first became due.
        private(set) var pages: [Int: Int] = [:]
        private var second = 0

        init(gateway: UInt32, targets: UInt32, phase: Double = 0) {
            cluster = ProbingCluster(
                targets: 24, phase: phase,
                adjust: { number, target in
                    guard number <= 9 else { return }
                    target.intervalMilliseconds = 1_000 * (number == 1 ? gateway : targets)
                    target.labels.insert(Target.Label(name: Dependencies.label, value: "t1"), at: 1)
                })
            cluster.runRounds(seconds: 20)
        }

        mutating func run(_ seconds: Int, dead: Set<Int>) {
            cluster.dead = dead
            for _ in 0..<seconds {
                cluster.runRounds(seconds: 1)
                second += 1
                for item in OpenOutages(undecided: cluster.leader.view).targets where item.details.page != nil {
                    pages[item.position + 1] = pages[item.position + 1] ?? second
                }
            }
        }
    }

    private static let all = Set(1...9)

    @Test(arguments: [(UInt32(60), UInt32(60)), (3_600, 5), (5, 480)])
    func onlyTheGatewayOfADeadSitePages(gateway: UInt32, targets: UInt32) {
        var site = Site(gateway: gateway, targets: targets)
        site.run(520, dead: Self.all)
        #expect(site.cluster.targets(.down) == Self.all && Array(site.pages.keys) == [1])
    }

    @Test func aTargetPagesAfterItsHoldOnceItsGatewayHasResponded() {
        var site = Site(gateway: 3_600, targets: 5)
        site.run(45, dead: [2])
        #expect(Array(site.pages.keys) == [2] && site.cluster.leader.view.wantedProbes.isEmpty)
    }

    @Test(arguments: [UInt32(5), 3_600]) func aShortOutageOfTheGatewayPagesNobody(gateway: UInt32) {
        var site = Site(gateway: gateway, targets: 120)
        site.run(25, dead: Self.all)
        site.run(150, dead: [])
        #expect(site.cluster.everDown.count > 1 && site.cluster.targets(.down).isEmpty && site.pages == [:])
    }

    @Test func afterTheGatewayOnlyATargetThatStaysDeadPages() throws {
        var site = Site(gateway: 5, targets: 480)
        site.run(500, dead: Self.all)
        site.run(130, dead: [2])
        #expect(site.cluster.targets(.down) == [2] && site.pages.keys.sorted() == [1, 2])
        #expect(try #require(site.pages[2]) < 545)
    }

    @Test(arguments: [(40, false), (120, true)]) func aTargetThatHasWorkedWithoutItsGatewayPages(after: Int, pages: Bool) {
        var site = Site(gateway: 5, targets: 5)
        site.run(after, dead: [1])
        site.run(60, dead: [1, 2])
        #expect((site.pages[2] != nil) == pages)
    }

    @Test func aProberThatHasNeverReachedATargetProvesNothing() {
        var site = Site(gateway: 5, targets: 3_600)
        site.run(120, dead: Self.all)
        for number in 0..<3 { site.cluster.start(number) }
        site.run(100, dead: Self.all)
        #expect(site.cluster.targets(.down) == Self.all && Array(site.pages.keys) == [1])
    }

    @Test func requestsCostATargetOneProbeIn15SecondsAndARateLimitDoesNoHarm() {
        var target = TargetSetFixture.target("t1")
        target.intervalMilliseconds = 120_000
        var world = ProbedWorld(count: 1, timings: [TargetTiming(of: target, defaults: .standard)])
        var accepted: MonotonicInstant?
        var isLimited = false
        world.answer = { _, now in
            if isLimited, let accepted, now < accepted + .seconds(120) { return (TargetProblem(status: 429), 1) }
            accepted = now
            return (nil, 1)
        }
        for second in 0..<UInt64(900) {
            isLimited = second >= 100
            let now = world.now
            let request = WantedProbe(target: TargetID(1), askedAt: ClusterTime(milliseconds: second * 1_000))
            world.prober.ask(ExtraProbes(awaited: [request]), at: now)
            world.run(seconds: 1)
            #expect(world.stage(1) != .lost)
        }
        let early = world.begun.map(\.at).filter { $0 < MonotonicInstant(nanoseconds: 100_000_000_000) }
        // One regular probe may follow an extra one sooner.
        #expect(early.count >= 5 && zip(early, early.dropFirst()).count { $1 - $0 < .seconds(15) } <= 1)
    }
}
