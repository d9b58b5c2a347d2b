public import RaftCore

/// The reason why a node stops by itself.
public enum NodeFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// This replica disagrees with the cluster: its view or its decisions differ, or the leader's log contradicts its own. This case also
    /// covers a committed entry or snapshot that the replica cannot read.
    case diverged(String, member: String)
    /// A committed change removed this node.
    case removed
    /// This node's store is an older copy or has lost confirmed writes, and the node cannot heal. The string is the node's name.
    case storeWentBack(String, HealingObstacle)

    /// The exit status of a node that can no longer take part in its cluster. Restarting it usually does not help.
    public static let finalExitStatus: Int32 = 3

    public var exitStatus: Int32 {
        switch self {
        case .diverged: 1
        case .removed, .storeWentBack: NodeFailure.finalExitStatus
        }
    }

    public var description: String {
        switch self {
        case .removed:
            "this node was removed from the cluster and stops; to bring it back, empty its storage path and start it with --cluster.join"
        case .storeWentBack(let name, let obstacle):
            "the data of this node are older than it once was: an older copy was put back, or the disk lost confirmed writes. It "
                + "stops, because \(obstacle.words). \(RepairAdvice.storeCheck(of: name)) If this is a clone and \(name) still runs "
                + "elsewhere, do not remove \(name): leave the clone stopped. If there is no newer store, "
                + "\(RepairAdvice.newStore(for: name, withoutQuorum: obstacle.remedyWithoutQuorum))"
        case .diverged(let reason, let member):
            "this replica differs from the cluster and stops: \(reason). Start it again. If it then stops again, "
                + RepairAdvice.newStore(for: member)
        }
    }
}

extension HealingObstacle {
    fileprivate var words: String {
        switch self {
        case .leaderWorks: "it could vote twice, and the others have a leader without it"
        case .otherVoters: "it could vote twice, and cannot tell who the voters are"
        case .nameTaken: "another process runs under its name"
        }
    }

    fileprivate var remedyWithoutQuorum: String {
        switch self {
        case .leaderWorks, .nameTaken:
            "keep the store and start this node again. It heals once all other voters run. If one of them cannot run again, stop all "
                + "nodes, and run \"quorum-exporter recover\" on the one with the newest data (docs/recovery.md)"
        case .otherVoters: RepairAdvice.withoutQuorum
        }
    }
}
