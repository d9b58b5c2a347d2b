import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// The probe before a page, with real probers. Target 1 is probed every two minutes, and target 2 once an hour.
struct RecheckTests {
    /// Just after the verdict that target 1 is down.
    private func outage(phase: Double = 0) throws -> ProbingCluster {
        var cluster = ProbingCluster(
            targets: 6, failure: .refused, phase: phase,
            adjust: { number, target in target.intervalMilliseconds = [1: 120_000, 2: 3_600_000][number] ?? 0 })
        cluster.dead = [1]
        for _ in 0..<140 where cluster.targets(.down).isEmpty { cluster.runRounds(seconds: 1) }
        try #require(cluster.targets(.down) == [1])
        return cluster
    }

    private func pages(_ cluster: ProbingCluster) -> Bool { cluster.leader.view.outage(ofTargetAt: 0)?.page != nil }

    private func probes(of target: UInt32, in cluster: ProbingCluster) -> [Int] {
        cluster.probers.map { $0.begun.count { $0.target == TargetID(target) } }
    }

    @Test(arguments: ["fails", "hangs", "has no result"]) func aDeadTargetGetsOneMoreProbeAndPagesOnTime(probe: String) throws {
        var cluster = try outage()
        cluster.runRounds(seconds: 10)
        let before = [probes(of: 1, in: cluster), probes(of: 2, in: cluster)]
        if probe == "has no result" { cluster.withoutResult = [1] }
        if probe == "hangs" {
            cluster.dead = []
            cluster.response = { target, _ in target == 1 ? (.silent, 1_000_000) : (nil, 1) }
        }
        cluster.runRounds(seconds: 18)
        #expect(!pages(cluster))
        cluster.runRounds(seconds: 2)
        #expect(pages(cluster))
        cluster.runRounds(seconds: 40)
        #expect(cluster.targets(.down) == [1])
        #expect([probes(of: 1, in: cluster), probes(of: 2, in: cluster)] == [before[0].map { $0 + 1 }, before[1]])
    }

    @Test(arguments: [0, 0.25, 0.5, 0.75]) func aRepairedTargetDoesNotPageAlsoWithTwoProbersAndANewLeader(phase: Double) throws {
        var cluster = try outage(phase: phase)
        cluster.stopped = [Int(phase * 4) % 3]
        cluster.runRounds(seconds: 18)
        cluster.changeLeader()
        cluster.dead = []
        for _ in 0..<25 {
            cluster.runRounds(seconds: 1)
            #expect(!pages(cluster))
        }
        #expect(cluster.targets(.down) == [])
    }

    @Test(arguments: [1_000, 5_000, 10_000, 120_000]) func eachProberSearchesOnceShortlyBeforeThePage(interval: UInt32) throws {
        var cluster = ProbingCluster(targets: 6, failure: .refused, adjust: { if $0 == 1 { $1.intervalMilliseconds = interval } })
        cluster.dead = [1]
        for _ in 0..<140 where cluster.targets(.down).isEmpty { cluster.runRounds(seconds: 1) }
        var counts: [[Int]] = []
        for seconds in [17, 10, 150] {
            for _ in 0..<seconds { cluster.runRounds(seconds: 1) }
            counts.append(cluster.probers.map(\.searches.count))
        }
        #expect(counts == [[0, 0, 0], [1, 1, 1], [1, 1, 1]])
    }

    @Test func aRepairedTargetWithARateLimitIsUpWithinFourIntervals() throws {
        var cluster = try outage()
        cluster.runRounds(seconds: 10)
        var (second, accepted) = (0, [-120, -120, -120])
        cluster.dead = []
        cluster.response = { target, prober in
            guard target == 1 else { return (nil, 1) }
            guard second >= accepted[prober] + 120 else { return (TargetProblem(status: 429), 1) }
            accepted[prober] = second
            return (nil, 1)
        }
        for _ in 0..<480 {
            cluster.runRounds(seconds: 1)
            second += 1
        }
        #expect(cluster.targets(.down) == [])
    }
}
