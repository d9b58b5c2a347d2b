import Glibc
import LogStorage
import StatusDocuments
import WireFormat

/// What `recover --inspect` finds at a storage path. Scripts decide by its state whether a store may be deleted without a backup.
enum StoreInspection {
    case intact(SavedState)
    /// The path has no store.
    case missing
    /// The store's node has never belonged to a cluster.
    case empty
    case damaged(cause: String)
    /// The store may be intact. For example, it is locked or read-only, or a later version has written it.
    case unreadable(cause: String)

    init(storagePath: String) {
        // Check first, because opening the store would create the directory.
        guard unsafe access(storagePath, F_OK) == 0 || errno != ENOENT else {
            self = .missing
            return
        }
        do {
            self = try SavedState(in: StoppedStore(path: storagePath)).map(StoreInspection.intact) ?? .missing
        } catch let error as RecoveryError {
            self = error == .neverJoined ? .empty : .unreadable(cause: "\(storagePath): \(error)")
        } catch {
            if case LogStorageError.damaged(_, _, mayBeNewer: false) = error {
                self = .damaged(cause: "\(error)")
            } else {
                self = .unreadable(cause: "\(error)")
            }
        }
    }

    /// Table rows, each with the name of a field and its value.
    var rows: [[String]] {
        switch self {
        case .intact(let data): return [["state", "intact"]] + data.summary
        case .missing: return [["state", "missing"]]
        case .empty: return [["state", "empty"]]
        case .damaged(let cause): return [["state", "damaged"], ["cause", cause.printable]]
        case .unreadable(let cause): return [["state", "unreadable"], ["cause", cause.printable]]
        }
    }
}
