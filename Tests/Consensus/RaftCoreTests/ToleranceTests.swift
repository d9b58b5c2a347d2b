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

    @Test(arguments: [2, 3] as [UInt64]) func `a broken link costs the tolerance, and either end can be removed`(end: UInt64) throws {
        var bench = leader(of: 3)
        for (isHeard, seconds, tolerance) in [(true, 1, 1), (false, 4, 1), (true, 2, 1), (false, 4, 1), (false, 2, 0)] {
            bench.node.reported(by: NodeID(2), hears: isHeard, member: NodeID(3), now: bench.now)
            try work(&bench, seconds: seconds, voters: 3, storing: [2, 3])
            #expect(bench.node.failureTolerance == tolerance)
        }
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.remove(NodeID(1))) }
        _ = try bench.change(.remove(NodeID(end)))
    }

    @Test func `a new leader gives no grace to a link that it has never seen work`() throws {
        var bench = leader(of: 3)
        try work(&bench, seconds: 1, voters: 3, storing: [2, 3])
        bench.node.reported(by: NodeID(2), hears: false, member: NodeID(3), now: bench.now)
        #expect(bench.node.quorumReach?.faults == VoterFaults(brokenLinks: [VoterLink(NodeID(3), NodeID(2))]))
    }

    /// Each link is written as the digits of its ends.
    @Test(arguments: [([23], 2), ([23, 45], 2), ([23, 24], 1), ([23, 24, 25], 1), ([24, 25, 34, 35], 0)] as [([UInt64], Int)])
    func `five voters survive while one of the rest reaches two others`(links: [UInt64], tolerance: Int) {
        let faults: VoterFaults = VoterFaults(brokenLinks: links.map { VoterLink(NodeID($0 / 10), NodeID($0 % 10)) })
        #expect(QuorumReach(voters: (1...5).map { NodeID($0) }, faults: faults).tolerance == tolerance)
    }

    @Test func `a member replaces only a voter that is stuck or can be spared`() throws {
        var (three, four) = (leader(of: 3), leader(of: 4))
        let second: Membership.Member = try #require(three.node.membership?.member(NodeID(2)))
        try work(&three, seconds: 1, voters: 3, storing: [2, 3])
        #expect(throws: MembershipRefusal.needlessReplacement) { try three.change(.replace(NodeID(3), with: second)) }
        #expect(throws: MembershipRefusal.alreadyMember) { try three.change(.replace(NodeID(2), with: second)) }
        try work(&three, seconds: 3, voters: 3, storing: [2])
        _ = try three.change(.replace(NodeID(3), with: second))
        try work(&four, seconds: 3, voters: 4, storing: [3, 4])
        #expect(throws: MembershipRefusal.behind) { try four.change(.replace(NodeID(3), with: second)) }
        try work(&four, seconds: 1, voters: 4, storing: [2, 3, 4])
        _ = try four.change(.replace(NodeID(3), with: second))
        #expect([three, four].map { $0.node.membership?.voters.map(\.rawValue) } == [[1, 2], [1, 2, 4]])
    }

    @Test(arguments: [3, 12]) func `a stuck voter can be removed, and the one that keeps up cannot`(seconds: Int) throws {
        var bench = leader(of: 3)
        try work(&bench, seconds: seconds, voters: 3, storing: [2])
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.remove(NodeID(2))) }
        #expect(throws: MembershipRefusal.quorumAtRisk) { try bench.change(.demote(NodeID(2))) }
        _ = try bench.change(.remove(NodeID(3)))
    }
}
