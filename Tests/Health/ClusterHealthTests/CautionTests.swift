import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// The probers' own caution is no downtime, and no cause for a page.
struct CautionTests {
    @Test(arguments: [TargetProblem.refused, TargetProblem(status: 502)], [(times: 3, seconds: 15), (6, 30)])
    func `a flapping target is down for as long as it has failed`(failure: TargetProblem, failing: (times: Int, seconds: Int)) throws {
        var cluster = ProbingCluster(targets: 4, failure: failure)
        for _ in 0..<failing.times {
            cluster.dead = [1]
            cluster.runRounds(seconds: failing.seconds)
            cluster.dead = []
            cluster.runRounds(seconds: 60)
        }
        let ledger = try #require(cluster.leader.view.uptime?.targets)
        let outages = ledger.outages(of: 1)
        #expect(
            outages.count == failing.times && outages.allSatisfy { abs(Int($0.seconds) - failing.seconds) <= 3 },
            "\(outages.map(\.seconds))")
        #expect(outages.allSatisfy { $0.end?.milliseconds == $0.start.milliseconds + $0.downMilliseconds })
        #expect(ledger.totals(of: 1, last: .max).down == outages.reduce(0) { $0 + $1.downMilliseconds })
        #expect(failing.seconds >= 30 || ledger.closedPages == [])
    }

    @Test func `only an unbroken run of successes counts`() throws {
        var cluster = ProbingCluster(targets: 4, failure: .closed)
        for (isDead, seconds) in [(true, 20), (false, 30), (true, 20), (false, 10), (true, 10), (false, 60)] {
            cluster.dead = isDead ? [1] : []
            cluster.runRounds(seconds: seconds)
        }
        let lengths = cluster.leader.view.outages(ofTargetAt: 0).map(\.seconds)
        #expect(lengths.count == 2 && (37...43).contains(lengths[0]), "\(lengths)")
    }

    @Test(arguments: [true, false], [TargetProblem.refused, .silent])
    func `the first fresh probes after a maintenance decide`(isRepaired: Bool, failure: TargetProblem) throws {
        var cluster = ProbingCluster(targets: 4, failure: failure)
        try cluster.setMaintenance(true)
        cluster.dead = [1]
        cluster.runRounds(seconds: 20)
        cluster.dead = isRepaired ? [] : [1]
        try cluster.setMaintenance(false)
        let end = try #require(cluster.leader.view.wallTime)
        for _ in 0..<15 {
            cluster.runRounds(seconds: 1)
            #expect(!isRepaired || cluster.leader.view.outages(ofTargetAt: 0) == [])
        }
        #expect(cluster.leader.view.outages(ofTargetAt: 0).map(\.start) == (isRepaired ? [] : [end]))
        #expect(cluster.leader.view.uptime?.targets.totals(of: 1, last: .max).down == (isRepaired ? 0 : 15_000))
    }

    @Test func `the last cause is that of most probers`() {
        var cluster = ProbingCluster(targets: 4)
        for (changed, expected) in [(0, "refused"), (1, "refused"), (2, "closed")] {
            cluster.response = { target, prober in (target != 1 ? nil : prober < changed ? .closed : .refused, 1) }
            cluster.runRounds(seconds: 12)
            #expect(cluster.leader.view.outage(ofTargetAt: 0)?.lastReason == expected)
        }
    }
}

extension TargetProblem {
    fileprivate static let closed = TargetProblem(.closed)
}
