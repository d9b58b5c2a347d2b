import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

struct LongProbeTests {
    @Test(arguments: [[Int64(12_000)], [90_000], [30_000, 1]]) func aTargetThatAlwaysFailsGoesDown(milliseconds: [Int64]) {
        var cluster = ProbingCluster(targets: 5)
        var counts = [0, 0, 0]
        cluster.response = { target, prober in
            guard target == 1 else { return (nil, 1) }
            counts[prober] += 1
            return (.silent, milliseconds[counts[prober] % milliseconds.count])
        }
        cluster.run(seconds: 320)
        #expect(cluster.targets(.down) == [1] && cluster.targets(.up) == [2, 3, 4, 5])
    }

    @Test func aProberThatPausesDuringEveryProbeOfATargetReportsThatItHasNoResult() throws {
        var world = ProbedWorld(count: 5)
        world.run(seconds: 10)
        world.answer = { target, _ in target == TargetID(1) ? (.silent, 40_000) : (nil, 1) }
        for _ in 0..<6 {
            world.freeze(seconds: 10)
            world.run(seconds: 20)
        }
        let exception = try #require(world.report.exceptions.first)
        #expect(exception.stage == .unprobed && exception.silenceTenths >= TargetSetTiming.standard.blindAfter.tenths)
    }
}
