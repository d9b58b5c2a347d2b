import ClusterHealth
import Foundation
import Glibc
import Logging
import NodeReplica
import StatusDocuments

/// A file in the storage path that tells the next process that this node's replica stopped because it differed from the cluster.
///
/// It stays until the storage path is emptied, which is also the way to be sure of the replica again.
struct DivergenceMark: Equatable {
    let at: WallTime
    let reason: String

    private static func path(in storagePath: String) -> String { storagePath + "/diverged" }

    /// Writes the mark when that is why the node ended.
    static func leave(after error: any Error, in storagePath: String, logger: Logger) {
        guard case NodeFailure.diverged(let reason, _)? = error as? NodeFailure else { return }
        let mark = DivergenceMark(at: SystemClock.moment().wall, reason: reason)
        do {
            try mark.write(in: storagePath)
        } catch {
            logger.error("\(path(in: storagePath)) cannot be written: \(error); after a restart no metric tells that this replica differed")
        }
    }

    /// The mark of an earlier process, named in the log; nil when there is none.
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

    /// A mark that was damaged still says when it was written, by the file's own time.
    static func read(in storagePath: String) -> DivergenceMark? {
        let path = path(in: storagePath)
        var found = stat()
        // A pipe in its place would block the reader.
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
