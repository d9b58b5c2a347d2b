import ClusterHealth
import ClusterRecovery
import EventRecord
import LogStorage
import Logging
import NodeReplica
import RaftCore
import Synchronization

extension NodeDriver {
    /// This store may be the only one with the entries that the leader will replace, so it is saved as a backup first.
    func keepReplacedHistory() {
        let now: WallTime = SystemClock.wall()
        historyReplacedAt.withLock { $0 = now }
        let summary: String = "the leader's history lacks committed changes of \(node.own.name)"
        events?.add([RecordedEvent(.node, summary, at: now.milliseconds)])
        store.export(prefix: "replaced") { cluster, member, stored in
            BackupFile.encode(try SavedState(clusterName: cluster, memberName: member, stored: stored))
        } completion: { [logger] result in
            switch result {
            case .success(let file): logger.error("\(summary). To see their targets: quorum-exporter watch export --backup \(file)")
            case .failure(let error): logger.error("\(summary), and no backup of them can be written: \(error)")
            }
        }
    }
}
