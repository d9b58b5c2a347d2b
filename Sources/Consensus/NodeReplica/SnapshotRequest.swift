public import ClusterHealth
public import RaftCore
import WireFormat

/// A view to encode as a snapshot. Encoding a large view is slow, so it runs off the thread that handles inputs.
public struct SnapshotRequest: Equatable, Sendable {
    public let position: LogPosition
    public let membership: Membership
    public let membershipIndex: LogIndex
    public let view: ClusterHealthView

    init(position: LogPosition, membership: Membership, membershipIndex: LogIndex, view: ClusterHealthView) {
        self.position = position
        self.membership = membership
        self.membershipIndex = membershipIndex
        self.view = view
    }

    /// Encodes the snapshot. Pass the result to the replica as `ReplicaInput.snapshotEncoded`.
    public func encoded() -> Snapshot {
        Snapshot(position: position, membership: membership, membershipIndex: membershipIndex, bytes: SnapshotCoding.encode(view))
    }
}
