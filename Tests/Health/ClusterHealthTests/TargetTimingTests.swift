import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// Targets with their own intervals and timeouts, beside plain ones.
@Suite struct TargetTimingTests {
    private static func timeouts(_ target: Target, module: Duration? = nil, _ defaults: TargetSetTiming = .standard) -> [Double] {
        let timing = TargetTiming(of: target, moduleTimeout: module, defaults: defaults)
        return [timing.connectTimeout / .seconds(1), timing.timeout / .seconds(1)]
    }

    @Test func `a timeout comes from the target, its module or the defaults`() throws {
        var page = Target(name: "a", address: "http://a/", probe: .http)
        #expect(Self.timeouts(Target(name: "a", address: "a:1")) == [1.25, 1.25])
        #expect(Self.timeouts(page) == [1.25, 5])
        #expect(Self.timeouts(page, try TargetSetTiming(interval: .seconds(60))) == [15, 30])
        #expect(Self.timeouts(page, try TargetSetTiming(interval: .seconds(5), timeout: .seconds(20))) == [1.25, 20])
        page.module = "web"
        #expect(Self.timeouts(page) + Self.timeouts(page, module: .seconds(12)) == [9.5, 9.5, 12, 12])
        page.timeoutMilliseconds = 3_000
        #expect(Self.timeouts(page, module: .seconds(12)) == [3, 3])
    }

    @Test func `the leader knows a prober's interval for URLs, which changes no timeout`() {
        var own: TargetSetTiming = .standard
        own.urlInterval = .seconds(15)
        var targets: [Target] = ["a:1", "http://a/", "a:1", "HTTPS://a/", "wss://a/"].map { Target(name: $0, address: $0) }
        targets[1].probe = .http
        for position in 2...4 { targets[position].module = "own" }
        let classes: TimingClasses = TimingClasses(targets, of: ProberTiming(own, for: targets) { _ in nil }, defaults: .standard)
        #expect(classes.ofRow.map { classes.limits[$0].interval } == [50, 150, 50, 150, 150])
        for target in targets { #expect(Self.timeouts(target, own) == Self.timeouts(target)) }
    }

    @Test(arguments: [30, 300] as [UInt32]) func `a failure is confirmed within five seconds at any interval`(seconds: UInt32) throws {
        var cluster = ProbingCluster(targets: 4, failure: .refused) { $1.intervalMilliseconds = seconds * 1_000 }
        #expect(cluster.targets(.up).count == 4, "the first probes do not wait for the interval")
        cluster.dead = [3]
        for _ in 0...seconds * 4 where cluster.probers.allSatisfy({ $0.stage(3) == nil }) { cluster.run(seconds: 0.25) }
        cluster.run(seconds: 4.75)
        #expect(cluster.targets(.down) == [3])
    }

    @Test func `each target is probed at its own interval`() {
        var cluster = ProbingCluster(targets: 3) { $1.intervalMilliseconds = [1_000, 0, 30_000][$0 - 1] }
        cluster.run(seconds: 30)
        let before = cluster.probers[0].begun.count
        cluster.run(seconds: 60)
        #expect((1...3).map { number in cluster.probers[0].begun[before...].count { $0.target == TargetID(number) } } == [60, 12, 2])
    }

    @Test func `hanging targets delay no other verdict, and go down together`() {
        func secondsToDown(hanging: Set<Int>) -> (Double, rounds: [Int]) {
            var cluster = ProbingCluster(targets: 30) { if $0 > 20 { $1.module = "web" } }
            cluster.dead = hanging
            cluster.run(seconds: 10)
            cluster.dead.insert(1)
            var seconds = 0.0
            for _ in 0..<80 {
                cluster.run(seconds: 0.25)
                if !cluster.everDown.contains(1) { seconds += 0.25 }
            }
            let times = cluster.leader.view.targetSet.rows.filter { $0.isUp == false }.map(\.since.milliseconds)
            return (seconds, Set(times).sorted().map { time in times.count { $0 == time } })
        }
        let beside = secondsToDown(hanging: Set(21...30))
        #expect(beside.0 == secondsToDown(hanging: []).0)
        #expect(beside.rounds == [1, 10])
    }

    @Test func `a rack without a route goes down in one round, however long its module would wait`() {
        for quarter in 0..<20 {
            var cluster = ProbingCluster(targets: 6, failure: TargetProblem(.unreachable)) { $1.module = "web" }
            cluster.run(seconds: 20 + Double(quarter) / 4)
            cluster.dead = [1, 2, 3]
            cluster.run(seconds: 25)
            let times = cluster.leader.view.targetSet.rows.filter { $0.isUp == false }.map(\.since.milliseconds)
            #expect(times.count == 3 && Set(times).count == 1, "after \(quarter) quarters of a second")
        }
    }

    @Test(arguments: [20, 45, 100]) func `lost uplinks take no target down while long timeouts hide them`(seconds: Double) {
        var cluster = ProbingCluster(targets: 23, moduleTimeout: .seconds(30)) { if $0 > 3 { $1.module = "web" } }
        cluster.cutOff = [0, 1]
        cluster.run(seconds: seconds)
        cluster.cutOff = []
        cluster.run(seconds: 60)
        #expect(cluster.everDown == [] && cluster.targets(.up).count == 23)
    }

    /// The probers never count as isolated, because the hanging probes have not ended. The quickest targets return first.
    @Test(arguments: [26, 29, 32, 35, 38, 41, 44, 47])
    func `returning uplinks take no target down while long timeouts have hidden the loss`(seconds: Double) {
        var cluster = ProbingCluster(targets: 15, moduleTimeout: .seconds(60)) { number, target in
            if number > 13 { target.module = "web" } else if number > 3 { target.intervalMilliseconds = 10_000 }
        }
        cluster.cutOff = [0, 1]
        cluster.run(seconds: seconds)
        cluster.cutOff = []
        cluster.run(seconds: 70)
        #expect(cluster.everDown == [] && cluster.targets(.up).count == 15)
    }

    @Test func `a restarted prober does not wait for a hanging target`() {
        var cluster = ProbingCluster(targets: 5) { if $0 == 5 { $1.timeoutMilliseconds = 60_000 } }
        cluster.dead = [5]
        cluster.start(0)
        cluster.run(seconds: 6.75)
        #expect(cluster.probers[0].report.isFit && cluster.probers[0].report.exceptions.map(\.stage) == [.unprobed])
        cluster.run(seconds: 125)
        #expect(cluster.targets(.down) == [5] && !cluster.wasBlind)
    }

    @Test(arguments: [6, 30], [(0, "web"), (60_000, "web"), (3_600_000, "")] as [(UInt32, String)])
    func `probers without an uplink take no target down, though slow targets still seem reached`(count: Int, slow: (UInt32, String)) {
        var cluster = ProbingCluster(targets: count) { if $0 > 2 { ($1.intervalMilliseconds, $1.module) = slow } }
        cluster.cutOff = [1, 2]
        cluster.run(seconds: 150)
        cluster.cutOff = []
        cluster.run(seconds: 90)
        #expect(cluster.everDown.isEmpty && cluster.targets(.up).count == count)
    }

    @Test(arguments: [5, 600]) func `repeated restarts show as quickly as the first, and the hold is the same at any interval`(seconds: Int)
        throws
    {
        var world = ProbedWorld(count: 1, timing: try TargetSetTiming(interval: .seconds(seconds)))
        world.run(seconds: 10)
        var delays: [Double] = []
        for problem in Array(repeating: [TargetProblem.refused, nil], count: 4).joined() {
            let first = world.begun.count
            world.answer = { _, _ in (problem, 0) }
            world.run(seconds: 2_000) { $0.stage(1) != (problem == nil ? nil : .lost) }
            delays.append((world.now - world.begun[first].at) / .seconds(1))
        }
        #expect(delays == [2.5, 2.5, 2.5, 17.5, 2.5, 37.5, 2.5, 37.5])
    }
}
