import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import WireFormat

extension AdminRoutes {
    /// Serves a backup, which needs no quorum. The applied view is one value, so the copy is consistent and has only committed changes.
    func backup(_ request: WebRequest) async throws -> WebResponse {
        let (published, unapplied): (ReplicaSnapshot, [LogEntry]) = await driver.snapshotAndUnappliedEntries
        var snapshot: ReplicaSnapshot = published
        // After a restart, the stored log entries are not applied until a leader confirms that they are committed. If there is no leader,
        // `stored=true` includes them in the backup anyway. `watch export` and `backup --stored` send that parameter.
        let takesStored: Bool = !snapshot.caughtUp && snapshot.status.leader == nil && request.queryValue("stored") == "true"
        for entry in takesStored ? unapplied : [] {
            try snapshot.view.apply(entry)
            snapshot.appliedIndex = entry.index
        }
        guard let own = snapshot.status.membership?.member(snapshot.status.id) else {
            throw HTTPError(503, "no_round", "this node is not a member of a cluster yet, so it has no data. Ask another node")
        }
        guard snapshot.caughtUp || takesStored else {
            let text =
                "this node has not caught up with a leader since its start. If the quorum is lost for good, use 'backup --stored', "
                + "or stop the node and use 'recover'"
            throw HTTPError(503, "no_round", text)
        }
        let position = LogPosition(index: snapshot.appliedIndex, term: snapshot.status.term)
        let state = SavedState(clusterName: clusterName, memberName: own.name, position: position, view: snapshot.view)
        return WebResponse(contentType: "application/octet-stream", body: BackupFile.encode(state))
    }
}

extension NodeDriver {
    var snapshotAndUnappliedEntries: (ReplicaSnapshot, [LogEntry]) { (node.published, node.unappliedEntries) }
}
