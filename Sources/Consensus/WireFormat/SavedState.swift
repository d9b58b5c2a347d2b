public import ClusterHealth
public import RaftCore

/// Why a store or a backup cannot be used for a recovery. The description continues a sentence that begins with the file's name.
public struct RecoveryError: Error, Equatable, CustomStringConvertible {
    public let description: String
}

/// One node's copy of the replicated state, from which a new cluster can start.
public struct SavedState: Equatable, Sendable {
    public let clusterName: String
    /// The name of the node from which this copy comes.
    public let memberName: String
    /// The index is that of the last entry applied to the view. The term is the latest that the node knew, and may be above that entry's.
    public let position: LogPosition
    public let view: ClusterHealthView

    public init(clusterName: String, memberName: String, position: LogPosition, view: ClusterHealthView) {
        self.clusterName = clusterName
        self.memberName = memberName
        self.position = position
        self.view = view
    }

    /// Builds the state by applying a store's whole log. A store does not record which entries are committed, so all are assumed to be.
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

    /// Makes the first snapshot of a new cluster with this state and a single voter. The index and the term continue from the old cluster,
    /// so that their metrics do not decrease.
    ///
    /// - Parameters:
    ///   - member: the voter. It keeps its incarnation, because its history and the digest of its target files are stored under that ID.
    ///   - clusterID: a new random ID. The changed ID is all that keeps the former members out of the new cluster.
    ///   - isFromBackup: whether the state comes from a backup. If so, the member's target files may be a template or an old copy, so they
    ///     must not count as an edit of the active list.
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
    /// The error for a store that contains no Raft configuration.
    public static let neverJoined: RecoveryError = RecoveryError(description: "has no data, because its node never belonged to a cluster")
}
