package import ClusterHealth
package import NodeReplica
package import RaftCore
import WireFormat

/// The target set as of the last entry in a node's store. `/probe` needs it after a restart to obey the label `quorum_probers`, because the
/// node applies its log only once it has a leader.
package struct StoredTargetSet: Sendable {
    private let reading: ViewReading
    private let lastIndex: LogIndex
    private let index: VerdictIndex = VerdictIndex()

    /// Rebuilds the target set from the store. Returns nil if the store is new or has a bad entry, or if no target names its probers with
    /// `quorum_probers`.
    ///
    /// - Complexity: O(entries)
    package init?(_ stored: RecoveredState) {
        do {
            let saved: SavedState = try SavedState(clusterName: "", memberName: "", stored: stored)
            guard saved.view.targetSet.hasNamedProbers else { return nil }
            // Keep only the target set, because the uptime history is large.
            reading = ViewReading(
                ClusterHealthView(
                    membership: nil, rows: NodeMap(), clusterTime: nil, wallTime: nil, transitions: [], targetSet: saved.view.targetSet))
            lastIndex = saved.position.index
        } catch {
            // Either the store is new, or it has a bad entry, which the replica reports when it applies that entry.
            return nil
        }
    }

    /// Applies `VerdictIndex.excludes` to the stored target set. Returns nil once the node has applied all stored entries.
    package func excludes(_ member: String, from target: Target, unlessIn snapshot: ReplicaSnapshot) -> Bool? {
        snapshot.appliedIndex < lastIndex ? index.excludes(member, from: target, in: reading) : nil
    }
}
