/// One change of the configuration. It adds or removes at most one voter, so that the majorities before and after the change overlap.
///
/// Source: thesis §4.1 and §4.2.
public enum MembershipChange: Equatable, Sendable {
    /// Adds a node. The node always starts as a learner, whatever role is given.
    case add(Membership.Member)
    /// Turns a learner that has caught up into a voter.
    case promote(NodeID)
    /// Turns a voter into a learner.
    case demote(NodeID)
    case remove(NodeID)
    /// Removes a node and adds another as a learner. The new node may have the old one's name, as after a wiped disk. If the new node has
    /// already joined under another name, the change only removes the old node.
    case replace(NodeID, with: Membership.Member)
    /// Changes a member's cluster address and the URL of its web port.
    case relocate(NodeID, address: String, webURL: String)
    /// Starts a member's maintenance, or ends it if the value is nil.
    case maintain(NodeID, Membership.Maintenance?)
}

/// Why a membership change was refused. A refused change has no effect.
public enum MembershipRefusal: UInt8, Error, Equatable, Sendable, CaseIterable {
    /// This node does not lead.
    case notLeader = 1
    /// Leadership is being handed over.
    case transferring = 2
    /// Another change has not been committed yet.
    case changePending = 3
    /// The leader has not committed an entry of its own term yet. Source: Ongaro, raft-dev, "bug in single-server membership changes".
    case noOwnTermCommit = 4
    /// No member has this identifier.
    case noSuchMember = 5
    /// A member has this identifier already.
    case alreadyMember = 6
    /// Another member has this name.
    case nameTaken = 7
    /// Only a learner can be promoted.
    case notLearner = 8
    /// Only a voter can be demoted.
    case notVoter = 9
    /// The node lags behind the leader. This applies to a learner that is to be promoted, and to a member that is to replace another.
    case behind = 10
    /// The cluster would have no voter left.
    case lastVoter = 11
    /// There are `Membership.maximumVoters` voters already.
    case tooManyVoters = 12
    /// There are `Membership.maximumMembers` members already.
    case tooManyMembers = 13
    /// After the change, too few voters would keep up and reach each other, so the cluster could no longer commit.
    case quorumAtRisk = 14
    /// Too many entries wait for commitment, or this node's disk does not keep up.
    case overloaded = 15
    /// Another member already has this address.
    case addressTaken = 16
    /// The change ends the maintenance of a member that is not in maintenance.
    case notInMaintenance = 17
    /// A replacement would only remove a working voter, because its successor is already a member. Fewer than three voters would remain, so
    /// the cluster could no longer survive a failure.
    case needlessReplacement = 18
}

extension Membership {
    /// How many voters a cluster may have.
    public static let maximumVoters = 7
    /// How many nodes a cluster may have.
    public static let maximumMembers = 1_024

    /// Checks the replacement of `old` by a successor that is already a member. Returns the reason to refuse it, or nil if it is allowed.
    public func refusal(ofReplacing old: NodeID, by successor: NodeID, keepsUp: (NodeID) -> Bool) -> MembershipRefusal? {
        guard member(old) != nil else { return .noSuchMember }
        guard old != successor else { return .alreadyMember }
        let endsTolerance: Bool = voters.contains(old) && Quorum.tolerance(of: voters.count - 1) == 0
        if endsTolerance, keepsUp(old) { return .needlessReplacement }
        return keepsUp(successor) ? nil : .behind
    }
}
