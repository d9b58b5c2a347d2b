/// One change of the configuration: at most one voter more or fewer, so that the majorities before and after it overlap.
///
/// Source: thesis §4.1 and §4.2.
public enum MembershipChange: Equatable, Sendable {
    /// Takes in a node, as a learner whatever its role says.
    case add(Membership.Member)
    /// Makes a learner that has caught up a voter.
    case promote(NodeID)
    /// Makes a voter a learner.
    case demote(NodeID)
    case remove(NodeID)
    /// Removes a node and takes in another as a learner, which may have the old one's name: a disk that was wiped.
    /// A node with a new name may have joined by itself already. Then only the removal is left.
    case replace(NodeID, with: Membership.Member)
    /// Members dial a member at another address from now on, and others reach its web port at another URL.
    case relocate(NodeID, address: String, webURL: String)
    /// Puts a member aside until the given end, or takes it back: nil.
    case maintain(NodeID, Membership.Maintenance?)
}

/// Why a change of the configuration was not taken; nothing has changed then.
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
    /// The learner, or the member that is to replace another, does not keep up.
    case behind = 10
    /// The cluster would have no voter left.
    case lastVoter = 11
    /// There are `Membership.maximumVoters` voters already.
    case tooManyVoters = 12
    /// There are `Membership.maximumMembers` members already.
    case tooManyMembers = 13
    /// Too few of the voters afterwards keep up and reach each other: the cluster could not commit any more.
    case quorumAtRisk = 14
    /// Too many entries wait for commitment, or this node's disk does not keep up.
    case overloaded = 15
    /// Another member is dialled at this address, and only one node can answer there.
    case addressTaken = 16
    /// Only a member that was put aside can be taken back.
    case notInMaintenance = 17
    /// A voter that keeps up would go, no node would come, and fewer than three voters would remain.
    case needlessReplacement = 18
}

extension Membership {
    /// How many voters a cluster may have.
    public static let maximumVoters = 7
    /// How many nodes a cluster may have.
    public static let maximumMembers = 1_024

    /// Why a member may not be replaced by a node that is a member already; nil when it may.
    public func refusal(ofReplacing old: NodeID, by successor: NodeID, keepsUp: (NodeID) -> Bool) -> MembershipRefusal? {
        guard member(old) != nil else { return .noSuchMember }
        guard old != successor else { return .alreadyMember }
        let endsTolerance: Bool = voters.contains(old) && Quorum.tolerance(of: voters.count - 1) == 0
        if endsTolerance, keepsUp(old) { return .needlessReplacement }
        return keepsUp(successor) ? nil : .behind
    }
}
