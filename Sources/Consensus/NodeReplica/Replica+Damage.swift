import ClusterHealth
import RaftCore

extension Replica {
    /// Corrupts a counter of the view, as faulty memory would. Only tests use this.
    package mutating func damageView() {
        var rows = view.rows
        guard let member = rows.nodes.first else { return }
        rows[member]?.transitionsTo[0] &+= 1
        view = ClusterHealthView(
            membership: view.membership, rows: rows, clusterTime: view.clusterTime, wallTime: view.wallTime, transitions: view.transitions,
            links: view.links, unwatched: view.unwatched, unwatchedMilliseconds: view.unwatchedMilliseconds,
            floors: view.floors)
    }
}
