import ClusterHealth
import RaftCore
import WireFormat

/// Decides which follower may upload a long list to the leader. A follower's Raft replies queue behind its upload, so the leader could
/// commit nothing if all followers uploaded at once. The leader's heartbeats say whose turn it is. An operator's list does not wait for a
/// turn.
struct UploadTurns: Sendable {
    /// The last turn that this node has given as the leader.
    private var given: (member: NodeID, end: MonotonicInstant)?
    /// The member whose turn it is, according to the leader's last heartbeat.
    private var announced: NodeID?

    /// How long a turn lasts after the latest bytes of the upload have arrived.
    private static let afterProgress: Duration = .seconds(3)

    // MARK: On the leader

    func uploader(at now: MonotonicInstant) -> NodeID? { given.flatMap { now < $0.end ? $0.member : nil } }

    /// Call this while the bytes of a member's large message arrive.
    mutating func receiving(from member: NodeID, _ status: RaftStatus, at now: MonotonicInstant) {
        give(to: member, for: UploadTurns.afterProgress, status, at: now)
    }

    /// Call this after the leader has responded to a member's command. The member gets the turn when the leader asks for its list. The turn
    /// ends when the leader has decided about that list, or when it expires.
    mutating func responded(
        _ command: OperatorRequest.Command, of member: NodeID, with outcome: OperatorOutcome, _ status: RaftStatus, at now: MonotonicInstant
    ) {
        if outcome.code == .listNeeded { return give(to: member, for: OwnList.budget, status, at: now) }
        switch command {
        case .changeTargetSet(.offer), .changeTargetSet(.file), .changeTargetSet(.edit): if uploader(at: now) == member { given = nil }
        case .changeTargetSet, .changeMembership, .transferLeadership: break
        }
    }

    /// Begins or extends a member's turn, unless it is another member's turn.
    private mutating func give(to member: NodeID, for duration: Duration, _ status: RaftStatus, at now: MonotonicInstant) {
        guard status.role == .leader, status.membership?.member(member) != nil else { return }
        if let uploader = uploader(at: now), uploader != member { return }
        given = (member, max(given?.end ?? now, now + duration))
    }

    // MARK: On a follower

    mutating func heard(uploader: NodeID?) { announced = uploader }

    func isTurn(of member: NodeID) -> Bool { announced == member }

    func isTurn(ofOtherThan member: NodeID) -> Bool { announced != nil && announced != member }
}
