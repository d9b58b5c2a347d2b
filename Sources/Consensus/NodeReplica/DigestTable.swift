import ClusterHealth
import RaftCore

/// Compares checksums of the view (digests) between nodes. It holds this node's recent digests, the digests that other voters report, and
/// the digest on which a majority of the voters agrees.
///
/// Replicas that applied the same entries hold the same view. A replica whose view differs has a bug or faulty memory, and must exit.
struct DigestTable: Equatable, Sendable {
    /// This node's own digests, sorted by index. At most `maximumKept` are kept.
    private var own: [ViewDigest] = []
    /// The newest digest that each other voter has reported.
    private var reported = NodeMap<ViewDigest>()
    /// The newest digest on which a majority of the voters agrees, as counted by this node or announced by the leader.
    private(set) var agreed: ViewDigest?
    /// The last index for which `Comparison.doubt` was returned, so that each index is reported only once.
    private var lastDoubt = LogIndex.zero

    /// The result of comparing digests.
    enum Comparison: Equatable, Sendable {
        case nothing
        /// This node's view is not the one a majority has.
        case selfDiffers(at: LogIndex)
        /// The nodes' views differ, and no view is shared by a majority.
        case doubt(at: LogIndex)
    }

    /// A digest is taken at every index that is a multiple of this number, so that all nodes take theirs at the same indexes.
    static let interval: UInt64 = 8
    static let maximumKept = 64

    /// This node's newest digest.
    var newest: ViewDigest? { own.last }

    mutating func applied(_ digest: ViewDigest) {
        own.append(digest)
        own.removeFirst(max(0, own.count - DigestTable.maximumKept))
    }

    /// On a follower, compares this node's digest with the majority's, which the leader has sent.
    mutating func told(_ digest: ViewDigest) -> Comparison {
        agreed = digest
        return comparison(with: digest)
    }

    /// On the leader, records another node's digest, and looks for a majority among the voters' digests at that index.
    mutating func reported(_ digest: ViewDigest, by node: NodeID, id: NodeID, voters: [NodeID]) -> Comparison {
        reported[node] = digest
        reported.keep { peer, _ in voters.contains(peer) }
        guard voters.contains(node) else { return .nothing }
        var votes = voters.compactMap { voter in voter == id ? mine(at: digest) : reported[voter] }
        votes.removeAll { $0.index != digest.index || $0.format != digest.format }
        for candidate in votes where votes.count(where: { $0 == candidate }) >= Quorum.majority(of: voters.count) {
            if agreed.map({ $0.index <= candidate.index || $0.format != candidate.format }) ?? true { agreed = candidate }
            return comparison(with: candidate)
        }
        guard votes.contains(where: { $0 != votes.first }), digest.index > lastDoubt else { return .nothing }
        lastDoubt = digest.index
        return .doubt(at: digest.index)
    }

    /// Forgets the reported and agreed digests. Called when this node becomes the leader.
    mutating func forgetOthers() {
        reported = NodeMap()
        agreed = nil
    }

    private func mine(at other: ViewDigest) -> ViewDigest? { own.last { $0.index == other.index && $0.format == other.format } }

    private func comparison(with digest: ViewDigest) -> Comparison {
        guard let mine = mine(at: digest), mine != digest else { return .nothing }
        return .selfDiffers(at: digest.index)
    }
}
