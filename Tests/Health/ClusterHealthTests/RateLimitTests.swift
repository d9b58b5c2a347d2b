import ClusterHealth
import ProbeScheduling
import RaftCore
import Testing

/// A target that refuses each probe which comes too soon after the last one that it took.
@Suite struct RateLimitTests {
    private struct World {
        var isDead = false
        /// The probe with this number is lost on its way.
        var dropped = -1
        private(set) var isLost = false
        var wasLost = false
        private(set) var probes: [MonotonicInstant] = []
        private var prober: Prober
        private var now: MonotonicInstant
        private var taken: MonotonicInstant?
        private let limit: Duration
        private let refusal: TargetProblem

        init(interval: Duration, limit: Duration, refusal: TargetProblem, phase: Int) throws {
            now = MonotonicInstant(nanoseconds: 1 << 40) + interval * phase / 12
            prober = Prober(timing: try TargetSetTiming(interval: interval), startedAt: now)
            (self.limit, self.refusal) = (limit, refusal)
            prober.watch([TargetID(1)], knownThrough: TargetID(1), turn: 0, of: 1, at: now, wall: wall)
        }

        private var wall: WallTime { WallTime(milliseconds: now.nanoseconds / 1_000_000) }

        mutating func run(for duration: Duration) {
            let end = now + duration
            for _ in 0..<100_000 {
                guard prober.nextDue <= end else { break }
                now = max(now, prober.nextDue)
                for target in prober.takeDue(at: now, wall: wall) {
                    let isTaken = !isDead && probes.count != dropped && taken.map { now - $0 >= limit } ?? true
                    if isTaken { taken = now }
                    probes.append(now)
                    prober.ended(target, isTaken ? nil : isDead ? .silent : refusal, at: now)
                }
                isLost = prober.report(observer: NodeID(1), at: now).exceptions.first?.stage == .lost
                wasLost = wasLost || isLost
            }
            now = end
        }
    }

    private static let limits: [(interval: Duration, limit: Duration)] = [
        (.seconds(5), .seconds(5)), (.seconds(15), .seconds(6)), (.seconds(15), .seconds(15)), (.seconds(3_600), .seconds(3_600)),
    ]

    @Test(arguments: limits.indices, [TargetProblem(status: 429), .refused, TargetProblem(status: 503), .silent])
    func itIsLostOnlyInAnOutageOrAfterTheStartAndIsBackWithinThreeIntervals(index: Int, refusal: TargetProblem) throws {
        let (interval, limit) = Self.limits[index]
        for phase in 0..<12 {
            var world = try World(interval: interval, limit: limit, refusal: refusal, phase: phase)
            // A limit that sends no status looks like a dead server for three intervals after the start.
            world.run(for: interval * 3)
            if refusal.kind != .status { world.wasLost = world.isLost }
            world.run(for: interval * 67)
            #expect(!world.wasLost, "phase \(phase)")
            // A second outage soon after the first needs more successes. Only a refusal that is no loss of packets makes up for that.
            for _ in 0..<(refusal == .silent ? 1 : 2) {
                world.isDead = true
                world.run(for: interval * 3)
                #expect(world.isLost)
                world.isDead = false
                world.run(for: interval * 3)
                #expect(!world.isLost, "phase \(phase)")
            }
        }
    }

    @Test func anHourlyTargetWithoutALimitIsBackSecondsAfterItsFirstSuccess() throws {
        var world = try World(interval: .seconds(3_600), limit: .zero, refusal: .silent, phase: 0)
        world.isDead = true
        world.run(for: .seconds(7_200))
        world.isDead = false
        let before = world.probes.count
        for _ in 0..<3_600 where world.probes.count == before { world.run(for: .seconds(1)) }
        world.run(for: .seconds(3))
        #expect(world.wasLost && !world.isLost)
    }

    @Test func oneLostProbeDelaysAnHourlyTargetsSecondRecoveryByOneInterval() throws {
        var world = try World(interval: .seconds(3_600), limit: .zero, refusal: .silent, phase: 0)
        for isDead in [true, false, true] {
            world.isDead = isDead
            world.run(for: .seconds(7_200))
        }
        (world.isDead, world.dropped) = (false, world.probes.count + 2)
        #expect(world.isLost)
        world.run(for: .seconds(7_300))
        #expect(!world.isLost)
    }

    @Test(arguments: limits.indices) func probesAreAtLeastAConfirmationApart(index: Int) throws {
        var world = try World(interval: Self.limits[index].interval, limit: .zero, refusal: .silent, phase: 5)
        var random = RandomSource(seed: 3)
        for _ in 0..<200 {
            world.isDead = random.number(below: 2) == 0
            world.run(for: Self.limits[index].interval * Int(1 + random.number(below: 9)) / 3)
        }
        let probes = world.probes
        #expect(zip(probes, probes.dropFirst()).map { $1 - $0 }.min() ?? .zero >= .milliseconds(2_500))
    }
}
