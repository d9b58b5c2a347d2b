import ClusterHealth
import RaftCore
import WireFormat

/// A follower's replies wait behind a long list that it sends to the leader. If all followers sent one at once, the leader could commit
/// nothing. So the leader gives one follower the turn, and its heartbeats say which. An operator's list does not wait for a turn.
struct UploadTurn: Equatable, Sendable {
    let member: NodeID
    let end: MonotonicInstant

    /// A turn lasts this long beyond the last bytes that have arrived.
    static let afterProgress: Duration = .seconds(3)
}

extension Node {
    // MARK: On the leader

    var uploader: NodeID? { uploadTurn.flatMap { now < $0.end ? $0.member : nil } }

    /// Begins or extends a member's turn, unless another member has it.
    mutating func giveTurn(to member: NodeID, for duration: Duration) {
        guard published.status.role == .leader, published.status.membership?.member(member) != nil else { return }
        guard uploader == nil || uploader == member else { return }
        uploadTurn = UploadTurn(member: member, end: max(uploadTurn?.end ?? now, now + duration))
    }

    /// A member gets the turn when the leader asks for its files, and keeps it until the leader has decided about them.
    mutating func passTurn(after command: OperatorRequest.Command, of member: NodeID, _ outcome: OperatorOutcome) {
        if outcome.code == .listNeeded { return giveTurn(to: member, for: OwnList.budget) }
        switch command {
        case .changeRoster(.offer), .changeRoster(.file): if uploader == member { uploadTurn = nil }
        case .changeRoster, .changeMembership, .transferLeadership: break
        }
    }

    // MARK: On a follower

    /// A leader before 0.5.0 gives no turns.
    var hasUploadTurn: Bool { toldUploader == own.id || followsFormerVersion }

    var isAnotherUploading: Bool { published.status.role != .leader && toldUploader != nil && toldUploader != own.id }
}
