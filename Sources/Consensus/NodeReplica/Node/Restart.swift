import RaftCore
import WireFormat

/// Keeps a restarted node out of elections until it knows whether its store is complete.
///
/// A store may be an old copy, from a restored virtual machine, a backup, or a disk that lost confirmed writes. Such a node could vote
/// twice in one term. So a node that starts with a store waits until it has heard from enough other voters to form a majority with them.
/// One of those has taken part in the newest commits, and knows this node's floor.
///
/// It is enough to hear a majority of any configuration that this node or a peer names. This node's own configuration cannot be required,
/// because it may be old, with voters that are gone for good. The newest one cannot be required either, because it may never have been
/// committed, and only the leader that wrote it may know it.
///
/// A whole majority may have been restored together, and then none of them knows the newest floors. So unless there is a leader, the node
/// waits one more election timeout for the remaining voters to connect.
struct Restart: Equatable, Sendable {
    private let id: NodeID
    private var heard: [NodeID]
    /// The voters of this node's own configuration, and of each different one that a peer's hello has named.
    private var configurations: [[NodeID]]
    private(set) var isHeldBack: Bool

    /// - Parameter replica: the replica as it was recovered from the store.
    init(_ replica: Replica) {
        let voters = replica.voters
        id = replica.id
        heard = [id]
        configurations = [voters]
        isHeldBack = voters.contains(id) && voters.count > 1
    }

    var hasHeardMajority: Bool { configurations.contains { $0.count(where: heard.contains) >= Quorum.majority(of: $0.count) } }

    var hasHeardAll: Bool { configurations.joined().allSatisfy(heard.contains) }

    /// Records a peer whose hello, with its floors, has arrived.
    mutating func heard(_ hello: Hello) {
        if !heard.contains(hello.incarnation) { heard.append(hello.incarnation) }
        if !hello.voters.isEmpty, !configurations.contains(hello.voters) { configurations.append(hello.voters) }
    }

    /// Ends the wait if a majority has been heard.
    ///
    /// - Returns: whether this node may take part from now on.
    mutating func end() -> Bool {
        guard isHeldBack, hasHeardMajority else { return false }
        isHeldBack = false
        return true
    }
}
