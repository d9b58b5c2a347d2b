import ClusterHealth
import RaftCore
import WireFormat

// Compatibility with leaders before 0.5.0. Such a leader refuses a `replace` if the new node is already a member, and would promote a
// learner whose disk hangs. So the node that receives an operator's `replace` or `promote` checks the command itself, as far as its own
// state allows.

extension Node {
    /// Whether the leader is older than 0.5.0, judging by the absence of `FailureTolerance.faults` in its heartbeats. The leader's version
    /// in the view is not used, because it may date from before an upgrade or downgrade.
    var followsFormerVersion: Bool { published.tolerance?.faults == nil }

    /// Translates a command into one that has the requested effect under the current leader's version.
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

    /// Whether a member reports a slow disk and the leader does not. A disk that is as slow as the leader's is not a fault.
    private func hasSlowerDisk(_ member: NodeID) -> Bool {
        func isSlow(_ node: NodeID) -> Bool {
            published.view.rows[node]?.sample?.degradedReasons.contains(HealthSample.slowStorage) == true
        }
        return isSlow(member) && published.status.leader.map(isSlow) != true
    }
}
