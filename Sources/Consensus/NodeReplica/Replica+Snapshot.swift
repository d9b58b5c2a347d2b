import ClusterHealth
import RaftCore

extension Replica {
    /// Asks the driver to encode a snapshot if one is due, unless another snapshot is still being encoded, or an `apply` job is running.
    mutating func requestSnapshotIfDue() {
        guard !isEncodingSnapshot, !isApplying, wantsSnapshot || raft.isSnapshotDue, let mark = raft.snapshotMark(at: appliedIndex) else {
            return
        }
        (isEncodingSnapshot, wantsSnapshot) = (true, false)
        effects.append(
            .encodeSnapshot(
                SnapshotRequest(position: mark.position, membership: mark.membership, membershipIndex: mark.membershipIndex, view: view)))
    }

    mutating func encoded(_ snapshot: Snapshot) {
        isEncodingSnapshot = false
        if raft.compact(snapshot, now: now) { snapshotTakenAt = moment.wall }
    }

    /// Updates the replica's state after a leader's snapshot has replaced the view.
    mutating func restored(_ snapshot: Snapshot, keptHistory: Bool) {
        invariant(snapshot.position.index > appliedIndex, "snapshot \(snapshot.position) restored over \(appliedIndex)")
        if keptHistory { wantsSnapshot = true }
        history.restored()
        unpublished = []
        if let membership = view.membership { removed.applied(membership) }
        age.restored(view, isOfNewTerm: snapshot.position.term != appliedTerm, at: now)
        appliedIndex = snapshot.position.index
        appliedTerm = snapshot.position.term
        snapshotTakenAt = moment.wall
        if let time = view.clusterTime { clock.applied(time, at: now) }
    }
}
