import ClusterRecovery
import MetricsServer
import NodeReplica
import RaftCore

extension AdminRoutes {
    /// The applied view is one value, so the copy is consistent and has only committed changes. It needs no quorum.
    func backup(_ request: WebRequest) async throws -> WebResponse {
        let snapshot = driver.snapshot
        // After a start, the view lacks the log's entries until a leader says that they are committed.
        guard snapshot.caughtUp, let own = snapshot.status.membership?.member(snapshot.status.id) else {
            let text =
                "this node has not caught up with a leader since its start. If the quorum is lost for good, stop it and use 'recover'"
            return try refused(refusal(503, "no_round", text))
        }
        let position = LogPosition(index: snapshot.appliedIndex, term: snapshot.status.term)
        let state = SavedState(clusterName: clusterName, memberName: own.name, position: position, view: snapshot.view)
        return WebResponse(contentType: "application/octet-stream", body: BackupFile.encode(state))
    }
}
