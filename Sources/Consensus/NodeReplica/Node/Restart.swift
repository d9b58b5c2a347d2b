import RaftCore
import WireFormat

/// The time after a start in which a node does not know whether its store is complete.
///
/// A store may be an older copy: of a virtual machine that was restored, of a backup, or of a disk that lost confirmed writes. Such a node
/// could vote a second time in a term. So a node that starts with a store takes no part in elections until it has heard from enough other
/// voters that they form a majority with it. One of them has taken part in the newest commitments, and knows this node's floor.
///
/// The majority may be one of any configuration that they or this node name. This node's own one may be old, and its voters gone for good;
/// and the newest one may have come to nothing, and be known only to the leader that wrote it.
///
/// That majority may have been restored together. So without a leader, the remaining voters get an election timeout to connect.
struct Restart: Equatable, Sendable {
    private let id: NodeID
    private var heard: [NodeID]
    /// The voters of each configuration that was named.
    private var configurations: [[NodeID]]
    private(set) var isHeldBack: Bool

    /// - Parameter replica: as its store was found.
    init(_ replica: Replica) {
        let voters = replica.voters
        id = replica.id
        heard = [id]
        configurations = [voters]
        isHeldBack = voters.contains(id) && voters.count > 1
    }

    var hasHeardMajority: Bool { configurations.contains { $0.count(where: heard.contains) >= Quorum.majority(of: $0.count) } }

    var hasHeardAll: Bool { configurations.joined().allSatisfy(heard.contains) }

    /// Another node has told its floors.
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
