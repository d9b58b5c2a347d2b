import ClusterHealth
import Foundation
import Glibc
import Logging
import NodeReplica
import StatusDocuments

/// A marker file in the storage path. A node writes it when it exits because its replica has diverged from the cluster, so that it can
/// report the divergence after a restart.
///
/// The file stays until the storage path is emptied, which is also the way to make the replica trustworthy again.
struct DivergenceMark: Equatable {
    let at: WallTime
    let reason: String

    private static func path(in storagePath: String) -> String { storagePath + "/diverged" }

    /// Writes the mark if `error` says that the replica has diverged.
    static func leave(after error: any Error, in storagePath: String, logger: Logger) {
        guard case NodeFailure.diverged(let reason, _)? = error as? NodeFailure else { return }
        let mark = DivergenceMark(at: SystemClock.moment().wall, reason: reason)
        do {
            try mark.write(in: storagePath)
        } catch {
            logger.error("\(path(in: storagePath)) cannot be written: \(error); after a restart no metric tells that this replica differed")
        }
    }

    /// Reads and logs the mark that an earlier process has left. Returns nil if there is none.
    static func found(in storagePath: String, of member: String, logger: Logger) -> DivergenceMark? {
        guard let mark = read(in: storagePath) else { return nil }
        logger.warning(
            """
            this replica stopped at \(Timestamp(milliseconds: mark.at.milliseconds)) because it differed from the cluster: \
            \(mark.reason.printable). Unless a store was restored, check the machine's memory and disk. To start from the others' \
            state, \(RepairAdvice.newStore(for: member))
            """)
        return mark
    }

    func write(in storagePath: String) throws {
        let text = "\(Timestamp(milliseconds: at.milliseconds)) \(reason)\n"
        try Data(text.utf8).write(to: URL(filePath: DivergenceMark.path(in: storagePath)), options: .atomic)
    }

    /// Reads the mark. If its content is damaged, the file's modification time dates the mark.
    static func read(in storagePath: String) -> DivergenceMark? {
        let path = path(in: storagePath)
        var found = stat()
        // Read only a regular file, because a named pipe would block.
        guard unsafe stat(path, &found) == 0, found.st_mode & S_IFMT == S_IFREG else { return nil }
        let text = FileManager.default.contents(atPath: path).map { String(decoding: $0.prefix(4_096), as: UTF8.self) } ?? ""
        let words = text.split(separator: " ", maxSplits: 1)
        if let first = words.first, let time = Timestamp(String(first)) {
            let reason = words.dropFirst().joined().trimmingCharacters(in: .newlines)
            return DivergenceMark(at: WallTime(milliseconds: time.milliseconds), reason: reason)
        }
        return DivergenceMark(at: WallTime(milliseconds: Int64(found.st_mtim.tv_sec) * 1_000), reason: "unknown")
    }
}
