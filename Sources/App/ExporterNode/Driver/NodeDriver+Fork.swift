import ClusterHealth
import EventRecord
import Foundation
import LogStorage
import Logging
import NodeReplica
import RaftCore
import Synchronization
import WireFormat

extension NodeDriver {
    private static let backupPrefix: String = "replaced"

    /// Restores `historyReplacedAt` at startup, from the modification time of the newest backup that `keepReplacedHistory` has written.
    /// Otherwise a restart could resolve the `historyReplaced` finding before anybody has seen it.
    nonisolated func recallReplacedHistory(in storagePath: String) {
        do {
            let names: [String] = try FileManager.default.contentsOfDirectory(atPath: storagePath)
            let times: [Date] = try names.filter { $0.hasPrefix(Self.backupPrefix + "-") && $0.hasSuffix(".backup") }.compactMap { name in
                try FileManager.default.attributesOfItem(atPath: storagePath + "/" + name)[.modificationDate] as? Date
            }
            let newest: Int64? = times.max().flatMap { Int64(exactly: ($0.timeIntervalSince1970 * 1_000).rounded()) }
            historyReplacedAt.withLock { $0 = newest.map { WallTime(milliseconds: $0) } }
        } catch {
            logger.warning("\(storagePath) cannot be searched for the backup of a replaced history: \(error)")
        }
    }

    /// Saves the store as a backup before the leader replaces committed entries, because no other store may have those entries.
    func keepReplacedHistory() {
        let now: WallTime = SystemClock.wall()
        historyReplacedAt.withLock { $0 = now }
        let summary: String = "the leader's history lacks committed changes of \(node.own.name)"
        events?.add([RecordedEvent(.node, summary, at: now.milliseconds)])
        store.export(prefix: Self.backupPrefix) { cluster, member, stored in
            BackupFile.encode(try SavedState(clusterName: cluster, memberName: member, stored: stored))
        } completion: { [logger] result in
            switch result {
            case .success(let file): logger.error("\(summary). To see their targets: quorum-exporter watch export --backup \(file)")
            case .failure(let error): logger.error("\(summary), and no backup of them can be written: \(error)")
            }
        }
    }
}
