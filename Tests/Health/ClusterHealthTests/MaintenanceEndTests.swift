import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// What happens to a target in maintenance does not count against it afterwards.
@Suite struct MaintenanceEndTests {
    private func restart(_ cluster: inout ProbingCluster, times: Int, upFor seconds: Double) {
        for _ in 0..<times {
            cluster.dead = [1]
            cluster.run(seconds: 20)
            cluster.dead = []
            cluster.run(seconds: seconds)
        }
    }

    @Test(arguments: [TargetProblem.refused, .silent, TargetProblem(status: 503)], [0, 1.25, 2.5, 3.75])
    func `restarts in maintenance leave no outage, no flapping and no warning`(failure: TargetProblem, phase: Double) throws {
        var cluster: ProbingCluster = ProbingCluster(targets: 4, failure: failure, phase: phase)
        try cluster.setMaintenance(true)
        restart(&cluster, times: 3, upFor: 15)
        restart(&cluster, times: 1, upFor: 5)
        try cluster.setMaintenance(false)
        cluster.run(seconds: 20)
        let view: ClusterHealthView = cluster.leader.view
        #expect(view.targetSet.rows[0].timesDown == 4 && view.uptime?.targets.outages(of: 1) == [])
        #expect(!view.targetSet.rows[0].isFlapping(at: try #require(view.clusterTime)) && view.targetSet.warnings.targets == [])
    }

    @Test func `maintenance ends the penalty of earlier outages`() throws {
        var cluster: ProbingCluster = ProbingCluster(targets: 4, failure: .refused)
        restart(&cluster, times: 2, upFor: 40)
        cluster.dead = [1]
        cluster.run(seconds: 20)
        try cluster.setMaintenance(true)
        cluster.run(seconds: 10)
        try cluster.setMaintenance(false)
        #expect(cluster.leader.isUp("t1") == false)
        cluster.dead = []
        cluster.run(seconds: 8)
        #expect(cluster.leader.isUp("t1") == true)
    }

    @Test(arguments: [true, false])
    func `a target with a long interval is probed when its maintenance ends`(isRepaired: Bool) throws {
        var cluster: ProbingCluster = ProbingCluster(targets: 4, failure: .refused) { $1.intervalMilliseconds = 300_000 }
        try cluster.setMaintenance(true)
        cluster.dead = [1]
        cluster.run(seconds: 310)
        #expect(cluster.leader.isUp("t1") == false)
        cluster.dead = isRepaired ? [] : [1]
        try cluster.setMaintenance(false)
        cluster.run(seconds: 9)
        #expect(cluster.leader.isUp("t1") == isRepaired)
        let begun: Int = cluster.probers[0].begun.count { $0.target == TargetID(1) }
        cluster.run(seconds: 60)
        #expect(cluster.probers[0].begun.count { $0.target == TargetID(1) } <= begun + 1, "it is back at its interval")
    }
}
