import ClusterHealth
import RaftCore

/// How far a follower's log is behind the leader's.
///
/// A new leader knows nothing of a member that has not responded to it, and would take its log for empty. The view then gives an
/// estimate. It is only for the metrics, because commits must rest on what the member itself has acknowledged.
struct Replication: Sendable {
    /// These two are nil while no round has recorded how much the member has stored.
    let matchIndex: UInt64?
    let lagEntries: UInt64?
    let lag: Duration

    /// Nil for the leader.
    init?(of id: NodeID, _ row: MemberRow, in facts: ViewFacts) {
        guard id != facts.tracking.leader, let progress = facts.tracking.progress[id] else { return nil }
        let lastIndex: UInt64 = progress.matchIndex.rawValue &+ progress.lagEntries
        let isEstimate: Bool = progress.matchIndex == .zero
        let stored: UInt64 = isEstimate ? facts.view.floors[id]?.index.rawValue ?? 0 : progress.matchIndex.rawValue
        matchIndex = stored == 0 ? nil : stored
        lagEntries = isEstimate ? matchIndex.map { lastIndex - min($0, lastIndex) } : progress.lagEntries
        guard isEstimate, row.isUp == false, let now = facts.view.clusterTime else {
            lag = progress.lag
            return
        }
        let downSince: ClusterTime = min(now, facts.view.outage(ofMember: id)?.verdictAt ?? row.since)
        lag = max(progress.lag, .milliseconds(Int64(clamping: now.milliseconds - downSince.milliseconds)))
    }
}
