import RaftCore
import WireFormat

/// Keeps a restarted node out of elections until it knows whether its store is complete.
///
/// A store may be an old copy, from a restored virtual machine, a backup, or a disk that lost confirmed writes. Such a node could vote
/// twice in one term. So a voter that starts with a store waits until it has heard from enough other voters to form a majority with them.
/// At least one voter of that majority has taken part in the newest commits, and so knows how much this node's store must contain (its
/// `StoreFloor`).
///
/// The majority may be of any configuration: this node's own, or one in a peer's hello. Insisting on this node's own could block forever,
/// because it may be old, with voters that are gone for good. So could insisting on the newest, because that configuration may be
/// uncommitted, and known only to the leader that wrote it.
///
/// A whole majority may have been restored together, and then none of them knows the newest floors. So unless there is a leader, the node
/// waits one more election timeout for the remaining voters to connect.
struct Restart: Equatable, Sendable {
    private let id: NodeID
    private var heard: [NodeID]
    /// The distinct lists of voters seen so far: this node's own, and those in the peers' hellos.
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
    /// - Returns: whether this call has ended the wait.
    mutating func end() -> Bool {
        guard isHeldBack, hasHeardMajority else { return false }
        isHeldBack = false
        return true
    }
}
