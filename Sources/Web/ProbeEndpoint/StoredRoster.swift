package import ClusterHealth
import ClusterRecovery
package import NodeReplica
package import RaftCore

/// The targets that a node's store ends with. A restarted node applies its log only once it has a leader, and until then `/probe` would
/// not know which targets name other probers.
package struct StoredRoster: Sendable {
    private let roster: Roster
    private let lastIndex: LogIndex
    private let index: VerdictIndex = VerdictIndex()

    /// Nil unless a target has named probers.
    ///
    /// - Complexity: O(entries)
    package init?(_ stored: RecoveredState) {
        do {
            let saved: SavedState = try SavedState(clusterName: "", memberName: "", stored: stored)
            guard saved.view.roster.hasNamedProbers else { return nil }
            (roster, lastIndex) = (saved.view.roster, saved.position.index)
        } catch {
            // The store is new, or the replica reports its error when it applies the entry.
            return nil
        }
    }

    /// As `VerdictIndex.excludes`; nil once the node has applied as much.
    package func excludes(_ member: String, from target: Target, unlessIn snapshot: ReplicaSnapshot) -> Bool? {
        snapshot.appliedIndex < lastIndex ? index.excludes(member, from: target, in: roster) : nil
    }
}
