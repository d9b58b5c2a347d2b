import ClusterHealth
import RaftCore
import WireFormat

// A leader before 0.5.0 cannot replace a member by another member, and promotes a learner whose disk hangs. Under such a leader, the node
// that was asked decides both by what it sees itself.

extension Node {
    /// The heartbeats tell it, because the view may still have a sample from before the leader's upgrade or downgrade.
    var followsFormerVersion: Bool { published.tolerance?.faults == nil }

    /// The command that has the wanted effect under the present leader.
    func adapted(_ command: OperatorRequest.Command) throws(MembershipRefusal) -> OperatorRequest.Command {
        guard followsFormerVersion, let membership = published.status.membership else { return command }
        if case .changeMembership(.promote(let node)) = command, !membership.voters.contains(node), hasSlowerDisk(node) { throw .behind }
        guard let (old, successor) = replacementByMember(in: command) else { return command }
        if let refusal = membership.refusal(ofReplacing: old, by: successor, keepsUp: seemsToKeepUp) { throw refusal }
        return .changeMembership(.remove(old))
    }

    private func seemsToKeepUp(_ member: NodeID) -> Bool {
        let isConnected: Bool = member == own.id || published.peers[member]?.isUp == true
        return isConnected && published.view.rows[member]?.isUp != false && !hasSlowerDisk(member)
    }

    /// A disk that is as slow as the leader's is no fault.
    private func hasSlowerDisk(_ member: NodeID) -> Bool {
        func isSlow(_ node: NodeID) -> Bool {
            published.view.rows[node]?.sample?.degradedReasons.contains(HealthSample.slowStorage) == true
        }
        return isSlow(member) && published.status.leader.map(isSlow) != true
    }
}
