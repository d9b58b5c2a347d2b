import ClusterHealth
import RaftCore
import TestSupport
import Testing

/// Targets that lose packets rarely change their state. Each run draws its losses from its seed.
@Suite(.slow) struct LossyTargetTests {
    /// The hours at which a prober changes its mind about one target that fails so many of 1,000 probes.
    private func changes(thousandths: UInt64, seed: UInt64, hours: Double) -> [Double] {
        var lots = SeededLots(seed: seed)
        var world = ProbedWorld(count: 1)
        world.answer = { _, _ in lots.draw(thousandths) ? (.silent, 1_250) : (nil, 1) }
        var isLost = false
        var changes: [Double] = []
        world.run(seconds: hours * 3_600) { world in
            let isLostNow = world.stage(1) == .lost
            if isLostNow != isLost { changes.append(Double(world.now.nanoseconds) / 3.6e12) }
            isLost = isLostNow
            return true
        }
        return changes
    }

    /// Late changes are most frequent at 30 % loss, about 7 in 100, so it takes many runs to tell them from the limit.
    @Test(arguments: [(200, 20), (300, 300), (500, 20), (640, 20), (800, 20), (920, 20)] as [(UInt64, Int)])
    func aLossyTargetSettles(thousandths: UInt64, probers: Int) {
        let runs = (1...probers).map { changes(thousandths: thousandths, seed: UInt64($0), hours: 5) }
        let counts = runs.map(\.count).sorted()
        let late = runs.count { $0.contains { $0 > 4 } }
        #expect(counts[probers / 2] <= 6 && counts[probers * 9 / 10] <= 8)
        #expect(counts[probers - 1] <= 10, "the worst run, as docs/verdicts.md has it")
        #expect(late <= probers / 10, "so that two of three hardly ever change together")
    }

    @Test func aHealthyTargetThatFailsOneOfThousandProbesIsNeverLost() {
        #expect((1...10).allSatisfy { changes(thousandths: 1, seed: $0, hours: 5).isEmpty })
    }
}
