import Testing

@testable import RaftCore

/// The failure tolerance counts the voters that keep up.
@Suite struct ToleranceTests {
    private func leader(of voters: Int) -> Bench {
        var bench = Bench(voters: voters)
        let peers = Array(2...UInt64(voters))
        bench.lead(with: peers)
        bench.acknowledge(peers)
        return bench
    }

    /// One entry a second. All peers respond to heartbeats, and some store the entries, so many seconds late.
    private func work(_ bench: inout Bench, seconds: Int, voters: UInt64, storing: [UInt64], late: UInt64 = 0) throws {
        let first = bench.node.lastLogIndex
        for _ in 0..<seconds {
            let index = try bench.propose()
            bench.confirm()
            bench.acknowledge(storing, through: LogIndex(max(first.rawValue + late, index.rawValue) - late))
            for _ in 0..<10 {
                bench.pass(heartbeatInterval)
                bench.answerHeartbeat(Array(2...voters))
            }
        }
    }

    @Test func `a voter that responds and stores nothing counts for ten seconds, and again once it has caught up`() throws {
        var bench = leader(of: 3)
        try work(&bench, seconds: 9, voters: 3, storing: [2])
        #expect(bench.node.failureTolerance == 1)
        try work(&bench, seconds: 2, voters: 3, storing: [2])
        #expect(bench.node.failureTolerance == 0)
        try work(&bench, seconds: 1, voters: 3, storing: [2, 3])
        #expect(bench.node.failureTolerance == 1)
    }

    @Test func `disks that are all slow cost nothing`() throws {
        var bench = leader(of: 5)
        try work(&bench, seconds: 40, voters: 5, storing: [2, 3, 4, 5], late: 4)
        #expect(bench.node.failureTolerance == 2)
        _ = try bench.change(.remove(NodeID(5)))
    }

    @Test func `a lag counts against the leader's own writes`() throws {
        var bench = leader(of: 3)
        for _ in 0..<4 {
            let former = bench.node.lastLogIndex
            _ = try bench.propose()
            for _ in 0..<120 {
                bench.pass(heartbeatInterval)
                bench.answerHeartbeat([2, 3])
            }
            bench.confirm()
            bench.acknowledge([2, 3], through: former)
            #expect(bench.node.failureTolerance == 1)
            bench.acknowledge([2, 3])
        }
    }

    @Test func `a new leader does not count a voter before it has stored something`() {
        var bench = Bench()
        bench.lead(with: [2, 3])
        bench.answerHeartbeat([2, 3])
        bench.acknowledge([2])
        #expect(bench.node.failureTolerance == 0)
        bench.acknowledge([3])
        #expect(bench.node.failureTolerance == 1)
    }

    @Test(arguments: [3, 12]) func `a stuck voter can be removed, and the one that keeps up cannot`(seconds: Int) throws {
        var bench = leader(of: 3)
        try work(&bench, seconds: seconds, voters: 3, storing: [2])
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.remove(NodeID(2))) }
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.demote(NodeID(2))) }
        _ = try bench.change(.remove(NodeID(3)))
    }
}
