public import ClusterHealth
public import RaftCore
import WireFormat

/// Why a store or a backup cannot be recovered from. The text follows the name of the file.
public struct RecoveryError: Error, Equatable, CustomStringConvertible {
    public let description: String
}

/// One node's copy of the replicated state, from which a new cluster can start.
public struct SavedState: Equatable, Sendable {
    public let clusterName: String
    /// Of the node that had the copy.
    public let memberName: String
    /// The last entry in the view, and the latest term that the node knew.
    public let position: LogPosition
    public let view: ClusterHealthView

    public init(clusterName: String, memberName: String, position: LogPosition, view: ClusterHealthView) {
        self.clusterName = clusterName
        self.memberName = memberName
        self.position = position
        self.view = view
    }

    /// Applies the whole log of a store. A store does not say which entries are committed, and any of them may be.
    public init(clusterName: String, memberName: String, stored: RecoveredState) throws(RecoveryError) {
        var view = ClusterHealthView()
        var index = stored.snapshot?.position.index ?? .zero
        do throws(WireFormatError) {
            if let snapshot = stored.snapshot { view = try SnapshotCoding.decode(snapshot.bytes) }
            for entry in stored.entries where entry.index > index {
                try view.apply(entry)
                index = entry.index
            }
        } catch {
            throw RecoveryError(description: "has data that this version cannot read: \(error)")
        }
        guard view.membership != nil else { throw RecoveryError.neverJoined }
        let position = LogPosition(index: index, term: stored.hardState.term)
        self.init(clusterName: clusterName, memberName: memberName, position: position, view: view)
    }

    /// The first snapshot of a cluster with this state and one voter. Index and term continue, so that their metrics do not fall.
    ///
    /// - Parameters:
    ///   - member: keeps its incarnation, because its history and the digest of its target files belong to that.
    ///   - clusterID: random. It alone keeps former members out.
    ///   - isFromBackup: whether the member's files may be others than those of this state.
    public func snapshot(for member: Membership.Member, at address: String, clusterID: ClusterID, isFromBackup: Bool = false) -> Snapshot {
        let voter = Membership.Member(
            id: member.id, name: member.name, role: .voter, address: address, webURL: member.webURL, maintenance: member.maintenance,
            extra: member.extra)
        let membership = Membership(clusterID: clusterID, members: [voter])
        var view = view
        view.apply(membership)
        if isFromBackup { view.distrustFiles(of: member.id) }
        let next = LogPosition(index: position.index.next, term: position.term.next)
        return Snapshot(position: next, membership: membership, membershipIndex: next.index, bytes: SnapshotCoding.encode(view))
    }
}

extension RecoveryError {
    /// The store has no membership.
    public static let neverJoined: RecoveryError = RecoveryError(description: "has no data, because its node never belonged to a cluster")
}
