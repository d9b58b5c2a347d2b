package import ClusterHealth
package import RaftCore

/// How far a follower's log is behind the leader's. The metrics, the API, `status` and the status page all show these figures.
///
/// A new leader knows nothing about a member that has not responded to it, and would assume that the member's log is empty. The figures are
/// then estimated from the view. The estimate is only for display, because commits must rest on the member's own acknowledgements.
package struct Replication: Sendable {
    /// `matchIndex` and `lagEntries` are nil if neither the member nor the view has said how much the member has stored.
    let matchIndex: UInt64?
    package let lagEntries: UInt64?
    package let lag: Duration

    /// Takes a member's lag from Raft, or estimates it from the view if the member has acknowledged no entry to this leader.
    ///
    /// - Parameter progress: what the leader knows of the member.
    package init(of id: NodeID, _ progress: RaftStatus.PeerProgress, in view: ClusterHealthView) {
        guard progress.matchIndex == .zero else {
            matchIndex = progress.matchIndex.rawValue
            lagEntries = progress.lagEntries
            lag = progress.lag
            return
        }
        // The view's floor says how much of the log a member has stored. Ignore a learner's floor: only voters' floors are updated, so it
        // dates from the learner's demotion.
        let floor: UInt64 = view.rows[id]?.role == .voter ? view.floors[id]?.index.rawValue ?? 0 : 0
        matchIndex = floor == 0 ? nil : floor
        lagEntries = matchIndex.map { progress.lagEntries - min($0, progress.lagEntries) }
        lag = max(progress.lag, Self.timeDown(id, in: view))
    }

    /// How long the member has been down, by cluster time or wall time, whichever is longer. Either can be too short: cluster time stops
    /// while all nodes are down, and a wall clock can be set back.
    private static func timeDown(_ id: NodeID, in view: ClusterHealthView) -> Duration {
        guard let row = view.rows[id], row.isUp == false, let time = view.clusterTime, let wall = view.wallTime else { return .zero }
        let outage: Outage.Details? = view.outage(ofMember: id)
        let verdictAt: ClusterTime = min(time, outage?.verdictAt ?? row.since)
        let byWall: Int64 = wall.milliseconds &- (outage?.verdictWall ?? row.sinceWall).milliseconds
        return .milliseconds(max(Int64(clamping: time.milliseconds - verdictAt.milliseconds), byWall))
    }
}
