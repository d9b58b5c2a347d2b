import ClusterHealth
import RaftCore
import WireFormat

/// The right of one follower to upload a long list to the leader. A follower's Raft replies queue behind its upload, so the leader could
/// commit nothing if all followers uploaded at once. The leader's heartbeats say whose turn it is. An operator's list does not wait for a
/// turn.
struct UploadTurn: Equatable, Sendable {
    let member: NodeID
    let end: MonotonicInstant

    /// How long a turn lasts after the latest bytes of the upload have arrived.
    static let afterProgress: Duration = .seconds(3)
}

extension Node {
    // MARK: On the leader

    var uploader: NodeID? { uploadTurn.flatMap { now < $0.end ? $0.member : nil } }

    /// Begins or extends a member's turn to upload (`UploadTurn`), unless it is another member's turn.
    mutating func giveTurn(to member: NodeID, for duration: Duration) {
        guard published.status.role == .leader, published.status.membership?.member(member) != nil else { return }
        guard uploader == nil || uploader == member else { return }
        uploadTurn = UploadTurn(member: member, end: max(uploadTurn?.end ?? now, now + duration))
    }

    /// Updates the `UploadTurn` after the leader has responded to a member's command. The member gets the turn when the leader asks for its
    /// list, unless another member has the turn. The turn ends when the leader has decided about that list, or when it expires.
    mutating func passTurn(after command: OperatorRequest.Command, of member: NodeID, _ outcome: OperatorOutcome) {
        if outcome.code == .listNeeded { return giveTurn(to: member, for: OwnList.budget) }
        switch command {
        case .changeTargetSet(.offer), .changeTargetSet(.file): if uploader == member { uploadTurn = nil }
        case .changeTargetSet, .changeMembership, .transferLeadership: break
        }
    }

    // MARK: On a follower

    /// Whether this node may upload its list now. A leader before 0.5.0 gives no turns, so the node need not wait for one.
    var hasUploadTurn: Bool { toldUploader == own.id || followsFormerVersion }

    var isAnotherUploading: Bool { published.status.role != .leader && toldUploader != nil && toldUploader != own.id }
}
