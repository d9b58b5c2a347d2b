import ClusterHealth
import ProbeRuntime
import RaftCore
import Testing

@testable import ExporterNode

@Suite struct LatencyTests {
    @Test(arguments: [(90, true), (180, false)]) func aResultOfAnHourlyTargetGoesStale(minutes: Int64, isFresh: Bool) throws {
        var target = Target(name: "db1", address: "db1:5432")
        target.intervalMilliseconds = 3_600_000
        var result = ProbeResult(outcome: .success)
        result.ended = MonotonicInstant(nanoseconds: result.ended.nanoseconds - minutes * 60_000_000_000)
        let timing = TargetTiming(of: target, moduleTimeout: nil, defaults: try TargetSetTiming(interval: .seconds(5)))
        #expect(timing.isFresh(result) == isFresh)
    }
}
