import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// An operator who asks for changes that make no sense, or that would cost the cluster its majority.

extension Simulator {
    mutating func askCarelessly() throws(Violation) {
        guard let slot = randomAsked(), let membership = machines[slot].node?.membership else { return }
        guard let command = carelessCommand(membership, at: slot) else { return }
        report.faults.count(.careless)
        switch command {
        case .changeMembership(let change): try self.command(command, .change(change), at: slot)
        case .transferLeadership: try self.command(command, .transfer, at: slot)
        case .changeTargetSet: break
        }
    }

    private mutating func carelessCommand(_ membership: Membership, at slot: Int) -> OperatorRequest.Command? {
        let members = membership.members
        guard let one = members.isEmpty ? nil : random.element(of: members) else { return nil }
        let other = random.element(of: members)
        let unknown = strangerHello(number: random.number(below: 1 << 40)).incarnation
        func node(_ id: NodeID, _ name: String, _ address: String) -> Membership.Member {
            Membership.Member(id: id, name: name, role: .voter, address: address, webURL: "")
        }
        switch random.number(below: 12) {
        case 0: return .changeMembership(.add(node(unknown, one.name, "new:1")))
        case 1: return .changeMembership(.add(node(unknown, "new", one.address)))
        case 2: return .changeMembership(.add(node(one.id, "new", "new:1")))
        case 3:
            // With a vote for a member whose disk is gone, the cluster may have lost its majority for good.
            let isLost = checkers.ledger.configurations.lost.contains(one.id)
            return .changeMembership(.promote(isLost ? unknown : random.element(of: [one.id, unknown])))
        case 4: return .changeMembership(.demote(unknown))
        case 5: return .changeMembership(.remove(unknown))
        case 6: return .changeMembership(.replace(unknown, with: node(unknown, "new", "new:1")))
        case 7 where one != other: return .changeMembership(.relocate(one.id, address: other.address, webURL: one.webURL))
        case 8 where one.maintenance == nil: return .changeMembership(.maintain(one.id, nil))
        case 9: return .transferLeadership(random.element(of: [one.id, unknown]))
        case 10 where membership.voters.count == 1: return .changeMembership(.remove(membership.voters[0]))
        default: return dangerousChange(membership, at: slot).map { .changeMembership($0) }
        }
    }

    /// A voter that the leader hears is to go, though it does not hear enough others.
    private mutating func dangerousChange(_ membership: Membership, at slot: Int) -> MembershipChange? {
        let id = machines[slot].identity.id
        guard machines[slot].standing.isLeader, membership.voters.count > 1 else { return nil }
        let victim = random.element(of: membership.voters)
        let left = membership.voters.filter { $0 != victim }
        let since = local(slot) + configuration.raft.electionTimeout * -1
        let heard = left.count { $0 == id || checkers.rounds.isHeard($0, by: id, since: since) }
        guard heard < Quorum.majority(of: left.count) else { return nil }
        return random.number(below: 2) == 0 ? .remove(victim) : .demote(victim)
    }

    /// Puts a member aside for a while, or takes it back.
    mutating func inMaintenance(for duration: Int64) throws(Violation) {
        guard let slot = randomAsked(), let membership = machines[slot].node?.membership, !membership.members.isEmpty else { return }
        let member = random.element(of: membership.members)
        let time = machines[slot].node?.inspectedView.clusterTime?.milliseconds ?? 0
        let isBack = member.maintenance != nil && random.number(below: 2) == 0
        let length = UInt64(max(1, min(duration, plan.timing.heartbeat * 20) / RunPlan.millisecond))
        let maintenance = Membership.Maintenance(endMilliseconds: time + length, reason: RequestOracle.reason(of: lastTicket + 1))
        let change = MembershipChange.maintain(member.id, isBack ? nil : maintenance)
        report.faults.count(.inMaintenance)
        try command(.changeMembership(change), .change(change), at: slot)
    }
}
