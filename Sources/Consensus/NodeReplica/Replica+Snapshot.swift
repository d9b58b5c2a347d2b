import ClusterHealth
import RaftCore

extension Replica {
    /// The `targetsToReplay` at which a snapshot is due. That is after five edits of the longest list, which take less time to replay than
    /// the snapshot takes to load.
    private static let maximumTargetsToReplay: Int = 90_000

    /// Asks the driver to encode a snapshot if one is due, unless another snapshot is still being encoded, or an `apply` job is running.
    mutating func requestSnapshotIfDue() {
        let isDue: Bool = wantsSnapshot || raft.isSnapshotDue || targetsToReplay >= Self.maximumTargetsToReplay
        guard isDue, !isEncodingSnapshot, !applying.awaitsJob, let mark = raft.snapshotMark(at: appliedIndex) else { return }
        isEncodingSnapshot = true
        wantsSnapshot = false
        targetsToReplay = 0
        effects.append(
            .encodeSnapshot(
                SnapshotRequest(position: mark.position, membership: mark.membership, membershipIndex: mark.membershipIndex, view: view)))
    }

    mutating func encoded(_ snapshot: Snapshot) {
        isEncodingSnapshot = false
        if raft.compact(snapshot, now: now) { snapshotTakenAt = moment.wall }
    }

    /// Updates the replica's state after a leader's snapshot has replaced the view.
    mutating func restored(keptHistory: Bool) {
        if keptHistory { wantsSnapshot = true }
        targetsToReplay = 0
        history.restored()
        if let membership = view.membership { removed.applied(membership) }
        age.restored(view, at: now)
        snapshotTakenAt = moment.wall
        if let time = view.clusterTime { clock.applied(time, at: now) }
    }
}
