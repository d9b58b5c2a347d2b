import ClusterHealth
import RaftCore
import Testing

@testable import NodeReplica

/// Members that an operator puts aside, and times that nobody watched, over a cluster's life.
@Suite struct MaintenanceTests {
    private func settled() throws -> VirtualCluster {
        var cluster = try VirtualCluster(count: 3)
        #expect(cluster.run(for: .seconds(4)) { $0.everyoneIsUp })
        return cluster
    }

    @Test func aMemberInMaintenanceStaysSoUnderTheNextLeaderAndComesBackByItself() throws {
        var cluster = try settled()
        let leader = try #require(cluster.leader)
        let others = cluster.members.map(\.id).filter { $0 != leader }
        let time = try #require(cluster.nodes[leader]?.snapshot.view.clusterTime)
        let maintenance = Membership.Maintenance(endMilliseconds: time.milliseconds + 20_000, reason: "new disk")
        cluster.tell(leader, .changeMembership(.maintain(others[1], maintenance), ticket: 1))
        #expect(cluster.run(for: .milliseconds(500)) { $0.state(of: others[1], seenBy: others[0]) == .maintenance })
        cluster.kill(others[1])
        #expect(cluster.run(for: .seconds(5)) { $0.nodes[leader]?.snapshot.view.rows[others[1]]?.isUp == false })
        #expect(cluster.state(of: others[1], seenBy: leader) == .maintenance)
        try cluster.restart(others[1], number: 2)
        #expect(cluster.run(for: .seconds(5)) { $0.nodes[leader]?.snapshot.view.rows[others[1]]?.isUp == true })
        cluster.kill(leader)
        #expect(cluster.run(for: .seconds(3)) { $0.leader.map { $0 != leader } ?? false })
        let next = try #require(cluster.leader)
        _ = cluster.run(for: .seconds(2))
        #expect(cluster.state(of: others[1], seenBy: next) == .maintenance)
        #expect(cluster.run(for: .seconds(20)) { $0.state(of: others[1], seenBy: next) == .up })
        let end = try #require(cluster.nodes[next]?.snapshot.view.clusterTime)
        #expect((20_000...22_000).contains(end.millisecondsSince(time)), "\(end.millisecondsSince(time)) ms")
        #expect(cluster.divergences.isEmpty)
    }

    /// All three commands reach the leader before the first is committed.
    @Test(arguments: [true, false]) func offRightAfterOnEndsThatAndLeavesThePlan(isMember: Bool) throws {
        var cluster = try settled()
        let leader = try #require(cluster.leader)
        cluster.tell(leader, .changeTargetSet(.apply(TargetList([Target(name: "db", address: "db:1")]), at: "m1"), ticket: 1))
        let subject: MaintenancePlan.Subject = isMember ? .member(leader) : .target("db")
        let plan = MaintenancePlan(
            subject: subject, start: WallTime(milliseconds: 1 << 50), end: WallTime(milliseconds: 1 << 51), reason: "r")
        let maintenance = Membership.Maintenance(endMilliseconds: 1 << 44, reason: "deploy")
        cluster.tell(leader, .changeTargetSet(.plan(plan), ticket: 2))
        cluster.tell(
            leader,
            isMember
                ? .changeMembership(.maintain(leader, maintenance), ticket: 3) : .changeTargetSet(.maintain(["db"], maintenance), ticket: 3)
        )
        func off(_ ticket: UInt64, onlyPlans: Bool = false) -> MaintenanceEnding.Summary? {
            cluster.tell(leader, .changeTargetSet(.end(subject, onlyPlans: onlyPlans), ticket: ticket))
            _ = cluster.run(for: .seconds(2)) { $0.nodes[leader]?.outcomes[ticket] != nil }
            return if case .ended(_, let summary) = cluster.nodes[leader]?.outcomes[ticket] { summary } else { nil }
        }
        #expect(off(4) == .released(count: 1, wasPlanned: false, next: plan.start))
        let view = try #require(cluster.nodes[leader]?.snapshot.view)
        #expect(view.targetSet.schedule.plans == [plan] && view.targetSet.maintained.isEmpty && view.rows[leader]?.maintenance == nil)
        #expect(off(5) == nil)
        #expect(off(6, onlyPlans: true) == .cancelled(count: 1, first: plan.start))
        #expect(off(7, onlyPlans: true) == nil)
    }

    @Test func theLeaderIgnoresWindowsThatDoNotCount() throws {
        var cluster = try settled()
        let leader = try #require(cluster.leader)
        let follower = try #require(cluster.members.map(\.id).first { $0 != leader })
        let window = MaintenancePlan(
            subject: .labels([]), start: WallTime(milliseconds: 1 << 50), end: WallTime(milliseconds: 1 << 51), reason: "r",
            isRecurring: true)
        for (ticket, node, expected) in [(1, follower, []), (2, leader, [window])] as [(UInt64, NodeID, [MaintenancePlan])] {
            cluster.tell(leader, .changeTargetSet(.windows([window], of: node), ticket: ticket))
            #expect(cluster.run(for: .seconds(2)) { $0.nodes[leader]?.outcomes[ticket] != nil })
            #expect(cluster.nodes[leader]?.snapshot.view.targetSet.schedule.plans == expected)
        }
    }

    @Test func onlyAMemberThatIsPutAsideCanBeTakenBack() throws {
        var cluster = try settled()
        let leader = try #require(cluster.leader)
        cluster.tell(leader, .changeMembership(.maintain(leader, nil), ticket: 1))
        #expect(cluster.nodes[leader]?.outcomes[1] == .membershipRefused(.notInMaintenance))
        let maintenance = Membership.Maintenance(endMilliseconds: 1 << 61, reason: "")
        cluster.tell(leader, .changeMembership(.maintain(leader, maintenance), ticket: 2))
        #expect(cluster.run(for: .milliseconds(500)) { $0.state(of: leader, seenBy: leader) == .maintenance })
        cluster.tell(leader, .changeMembership(.maintain(leader, nil), ticket: 3))
        #expect(cluster.run(for: .milliseconds(500)) { $0.state(of: leader, seenBy: leader) == .up })
    }

    // MARK: Times without a view

    private func gaps(_ cluster: VirtualCluster) -> [Unwatched] {
        cluster.leader.flatMap { cluster.nodes[$0]?.snapshot.view.unwatched } ?? []
    }

    @Test func aChangeOfLeaderIsNoTimeWithoutAView() throws {
        var cluster = try settled()
        for number in 2...4 as ClosedRange<UInt64> {
            let leader = try #require(cluster.leader)
            // Frozen, it is missed only after an election timeout.
            cluster.freeze(leader)
            #expect(cluster.run(for: .seconds(5)) { $0.leader != nil && $0.leader != leader })
            _ = cluster.run(for: .seconds(3))
            cluster.thaw(leader)
            _ = cluster.run(for: .seconds(3))
            cluster.kill(leader)
            try cluster.restart(leader, number: number)
            _ = cluster.run(for: .seconds(3))
        }
        #expect(gaps(cluster) == [])
    }

    @Test func aLostQuorumIsRecordedFromTheLastRoundToTheNext() throws {
        var cluster = try settled()
        let ids = cluster.members.map(\.id)
        for one in ids { cluster.cut += ids.filter { $0 != one }.map { (one, $0) } }
        _ = cluster.run(for: .seconds(30))
        cluster.cut = []
        #expect(cluster.run(for: .seconds(10)) { !self.gaps($0).isEmpty })
        _ = cluster.run(for: .seconds(5))
        let found = gaps(cluster)
        #expect(found.count == 1)
        #expect((29_000...35_000).contains(found.first?.milliseconds ?? 0), "\(found)")
        for id in ids { #expect(cluster.nodes[id]?.snapshot.view.unwatched == found) }
        #expect(cluster.divergences.isEmpty)
    }

    @Test func theTimeInWhichAllNodesWereDownIsRecorded() throws {
        var cluster = try settled()
        let ids = cluster.members.map(\.id)
        for id in ids { cluster.kill(id) }
        _ = cluster.run(for: .seconds(600))
        for id in ids { try cluster.restart(id, number: 2) }
        #expect(cluster.run(for: .seconds(10)) { !self.gaps($0).isEmpty })
        _ = cluster.run(for: .seconds(5))
        #expect(gaps(cluster).count == 1)
        #expect((599_000...605_000).contains(gaps(cluster).first?.milliseconds ?? 0), "\(gaps(cluster))")
        #expect(cluster.divergences.isEmpty)
    }

    @Test func roundsThatArriveAfterAnOutageDoNotHideIt() throws {
        var cluster = try settled()
        _ = cluster.run(for: .seconds(3))
        let leader = try #require(cluster.leader)
        let others = cluster.members.map(\.id).filter { $0 != leader }
        // The paused follower's backlog holds the leader's last rounds. It has the lower rank, so it leads next.
        cluster.freeze(others[0])
        _ = cluster.run(for: .milliseconds(2_500))
        cluster.freeze(others[1])
        cluster.kill(leader)
        _ = cluster.run(for: .seconds(30))
        for id in others { cluster.thaw(id) }
        _ = cluster.run(for: .seconds(5))
        #expect(cluster.leader == others[0])
        #expect(gaps(cluster).count == 1)
        #expect((29_000...33_000).contains(gaps(cluster).first?.milliseconds ?? 0), "\(gaps(cluster))")
    }

    // MARK: What is left of peers

    @Test func aRemovedMembersHeartbeatsAreForgotten() throws {
        var cluster = try settled()
        let leader = try #require(cluster.leader)
        let victim = try #require(cluster.members.map(\.id).last { $0 != leader })
        #expect(cluster.nodes[leader]?.snapshot.counters.heartbeats.contains(victim) == true)
        cluster.tell(leader, .changeMembership(.remove(victim), ticket: 1))
        _ = cluster.run(for: .seconds(3))
        #expect(cluster.leader == leader)
        let counters = try #require(cluster.nodes[leader]?.snapshot.counters)
        #expect(counters.heartbeats.count == 1 && !counters.heartbeats.contains(victim))
        #expect(!counters.heartbeatFailures.contains(victim) && !counters.heartbeatRoundTrip.contains(victim))
    }
}
