import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

struct ResultCounterTests {
    struct Timing: CustomTestStringConvertible {
        let interval: Double
        /// How long a probe takes to fail; nil for an error response.
        var timeout: Double?

        var testDescription: String { "every \(interval) s, " + (timeout.map { "timeouts of \($0) s" } ?? "errors") }
        var failure: (TargetProblem?, after: Int64) { timeout.map { (.silent, Int64($0 * 1_000) + 3) } ?? (TargetProblem(status: 500), 3) }

        var ofTarget: TargetTiming {
            var target = Target(name: "t", address: "t:1")
            target.module = "own"
            target.intervalMilliseconds = .init(interval * 1_000)
            return TargetTiming(of: target, moduleTimeout: .seconds(timeout ?? 5), defaults: .standard)
        }

        func world(count: UInt32) -> ProbedWorld {
            var world = ProbedWorld(count: count, timings: Array(repeating: ofTarget, count: Int(count)))
            for number in 1...count { world.counters[TargetID(number)] = ResultCounter() }
            return world
        }
    }

    static let timings = [
        Timing(interval: 5), Timing(interval: 15), Timing(interval: 60), Timing(interval: 5, timeout: 1.25),
        Timing(interval: 5, timeout: 5), Timing(interval: 5, timeout: 6), Timing(interval: 5, timeout: 9.5),
        Timing(interval: 1, timeout: 5), Timing(interval: 15, timeout: 9.5),
    ]

    @Test(arguments: timings, [40, 100, 300] as [UInt64])
    func randomFailuresShowAtTheirRate(timing: Timing, thousandths: UInt64) {
        var world = timing.world(count: 8)
        var lots = SeededLots(seed: thousandths)
        world.answer = { _, _ in lots.draw(thousandths) ? timing.failure : (nil, 3) }
        world.run(seconds: 2_000 * timing.interval)
        let rate = Double(thousandths) / 1_000
        #expect(abs(world.errorRate - rate) < 0.005 + rate / 20, "\(world.errorRate)")
    }

    @Test(arguments: timings) func burstsShowAsTheirShareOfTheTime(timing: Timing) {
        var world = timing.world(count: 8)
        // The period is no multiple of the interval, and the lengths vary, so that bursts begin and end anywhere between two probes.
        let period = 60.37 * timing.interval
        world.answer = { target, now in
            let time = Double(now.nanoseconds) / 1e9 / period + Double(target.rawValue) / 8
            let length = 0.15 + 0.2 * (time.rounded(.down) * 0.618).truncatingRemainder(dividingBy: 1)
            return time - time.rounded(.down) < length ? timing.failure : (nil, 3)
        }
        world.run(seconds: 34 * period)
        #expect(abs(world.errorRate - 0.25) < 0.01, "\(world.errorRate)")
    }

    @Test func shortAndFrequentBurstsOfTimeoutsShowAsTheirShareOfTheTime() {
        let timing = Timing(interval: 5, timeout: 5)
        var world = timing.world(count: 8)
        let period = 67.3
        world.answer = { target, now in
            let time = Double(now.nanoseconds) / 1e9 / period + Double(target.rawValue) / 8
            let length = 0.15 + 0.3 * (time.rounded(.down) * 0.618).truncatingRemainder(dividingBy: 1)
            return time - time.rounded(.down) < length ? timing.failure : (nil, 3)
        }
        world.run(seconds: 144 * period)
        #expect(abs(world.errorRate - 0.3) < 0.01, "\(world.errorRate)")
    }

    @Test func slowSuccessesDoNotOutweighQuickErrors() {
        var world = Timing(interval: 1).world(count: 8)
        var lots = SeededLots(seed: 1)
        world.answer = { _, _ in lots.draw(300) ? (TargetProblem(status: 500), 3) : (nil, 3_500) }
        world.run(seconds: 6_000)
        #expect(abs(world.errorRate - 0.3) < 0.02, "\(world.errorRate)")
    }

    @Test(arguments: timings) func aDeadTargetHasOneFailureForEachInterval(timing: Timing) {
        var world = timing.world(count: 1)
        world.answer = { _, _ in timing.failure }
        world.run(seconds: 200 * timing.interval)
        // The slots of the probe in flight, and those that its predecessor has skipped, are not counted yet.
        let pending = 2 * ((timing.timeout ?? 0) / timing.interval + 1)
        #expect(world.counted.successes == 0 && (200 - pending...202).contains(Double(world.counted.failures)), "\(world.counted)")
    }

    @Test(arguments: [1.0, 5, 60]) func eachProbeOfAHealthyTargetCountsOnce(interval: Double) {
        var world = Timing(interval: interval).world(count: 50)
        world.answer = { _, _ in (nil, 0) }
        world.run(seconds: 30 * interval)
        #expect(world.counted == (UInt64(world.begun.count), 0))
    }

    @Test(arguments: [1.0, 5, 15, 60], [2, 3, 5]) func aRoundRobinWithOneFailingServerCountsEachInterval(interval: Double, servers: Int) {
        var world = Timing(interval: interval).world(count: 1)
        var requests = 0
        world.answer = { _, _ in
            requests += 1
            return (requests % servers == 0 ? TargetProblem(status: 500) : nil, 3)
        }
        world.run(seconds: 1_000 * interval)
        #expect((995...1_003).contains(world.counted.successes + world.counted.failures), "\(world.counted)")
    }

    @Test func theProbesThatConfirmAFailureAndARecoveryDoNotCount() {
        var world = Timing(interval: 60).world(count: 1)
        world.run(seconds: 600)
        let (probes, successes) = (world.begun.count, world.counted.successes)
        world.answer = { _, _ in (.refused, 1) }
        world.run(seconds: 180)
        world.answer = { _, _ in (nil, 1) }
        world.run(seconds: 180)
        #expect(world.begun.count - probes == 8)
        #expect(world.counted == (successes + 3, 3))
    }

    @Test func aProbeOfAnotherAddressLeavesItsSlotToTheNextProbe() {
        var world = Timing(interval: 5).world(count: 1)
        world.run(seconds: 51)
        let before = world.counted.successes
        world.isTrial = { _ in true }
        world.run(seconds: 5)
        #expect(world.counted == (before, 0))
        world.isTrial = { _ in false }
        world.run(seconds: 5)
        #expect(world.counted == (before + 2, 0))
    }

    @Test(arguments: timings) func aTargetThatIsStoppedOnlyDuringItsMaintenanceHasNoFailure(timing: Timing) {
        var world = timing.world(count: 2)
        let (maintained, other) = (TargetID(1), TargetID(2))
        world.run(seconds: 10.3 * timing.interval)
        world.watch(maintained: [maintained], timing)
        world.answer = { _, _ in timing.failure }
        world.run(seconds: 40 * timing.interval)
        // The probe in flight still fails.
        world.answer = { _, _ in (nil, 3) }
        world.watch(maintained: [], timing)
        world.run(seconds: 20 * timing.interval)
        #expect(world.counters[maintained]?.failures == 0 && (24...32).contains(world.counters[maintained]?.successes ?? 0))
        #expect((36...46).contains(world.counters[other]?.failures ?? 0))
    }

    @Test func probesWithoutAResultCountAsNeither() {
        var world = Timing(interval: 5).world(count: 1)
        world.run(seconds: 51)
        let before = world.counted
        world.isPermitted = { _, _ in false }
        world.run(seconds: 100)
        #expect(world.counted == before)
        world.isPermitted = { _, _ in true }
        world.run(seconds: 50)
        #expect(world.counted == (before.successes + 10, 0))
    }

    @Test(arguments: [Int64(1), 4_000]) func aPauseOfTheProberCountsAsNeither(milliseconds: Int64) {
        var world = Timing(interval: 5).world(count: 5)
        world.answer = { _, _ in (nil, milliseconds) }
        world.run(seconds: 50.5)
        world.freeze(seconds: 600)
        world.run(seconds: 50)
        #expect(world.counted.failures == 0 && (90...world.begun.count).contains(Int(world.counted.successes)), "\(world.counted)")
    }
}

extension ProbedWorld {
    fileprivate var counted: (successes: UInt64, failures: UInt64) {
        (counters.values.map(\.successes).reduce(0, +), counters.values.map(\.failures).reduce(0, +))
    }

    fileprivate mutating func watch(maintained: [TargetID], _ timing: ResultCounterTests.Timing) {
        let ids = counters.keys.sorted()
        prober.watch(
            ids, timings: ids.map { _ in timing.ofTarget }, maintained: maintained, knownThrough: ids[ids.count - 1], turn: 0, of: 1,
            at: now,
            wall: wall)
    }

    fileprivate var errorRate: Double { Double(counted.failures) / Double(counted.successes + counted.failures) }
}
