/// Why a store cannot be opened or written. Each error's description is one line that names the file.
public enum LogStorageError: Error, Equatable, Sendable {
    /// Another process, or another part of this one, has the store open.
    case locked(folder: String)
    /// The directory or the file cannot be created, opened or read.
    case cannotOpen(file: String, reason: String)
    /// A change cannot be made durable: no space, no permission, a failing disk.
    case cannotWrite(file: String, reason: String)
    /// The store is corrupt, or lacks writes that it has confirmed. `mayBeNewer` is true if a row has a value that this version does
    /// not know, so that a later version may be able to read the store.
    case damaged(file: String, reason: String, mayBeNewer: Bool = false)
    /// The store belongs to another cluster.
    case otherCluster(file: String, found: String, expected: String)
    /// The store belongs to another member.
    case otherMember(file: String, found: String, expected: String)
    /// Made by a later version of the program.
    case newerFormat(file: String, found: UInt32, supported: UInt32)
    /// A write is inconsistent with the stored log, or would lower the term. This is a bug in the caller.
    case impossibleWrite(file: String, reason: String)
    /// The store was closed, or an earlier write failed: nothing more is written.
    case closed(file: String)
}

extension LogStorageError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .locked(let folder): return "\(folder): in use by another process"
        case .cannotOpen(let file, let reason): return "\(file): cannot be opened: \(reason)"
        case .cannotWrite(let file, let reason): return "\(file): cannot be written: \(reason)"
        case .damaged(let file, let reason, _): return "\(file): damaged, not used and not changed: \(reason). See docs/recovery.md"
        case .otherCluster(let file, let found, let expected):
            return "\(file): contains data of the cluster \"\(found)\", not of \"\(expected)\". \(remedy("--cluster.name", found))"
        case .otherMember(let file, let found, let expected):
            return "\(file): contains data of the member \"\(found)\", not of \"\(expected)\". \(remedy("--cluster.member", found))"
        case .newerFormat(let file, let found, let supported):
            return "\(file): has format \(found), and this version reads up to \(supported): made by a later version"
        case .impossibleWrite(let file, let reason): return "\(file): impossible write: \(reason)"
        case .closed(let file): return "\(file): closed, or an earlier write failed"
        }
    }

    private func remedy(_ flag: String, _ stored: String) -> String {
        "To keep its targets and history, use \(flag)=\(stored), and that name in any certificate. A single node grows as in "
            + "docs/operating.md#from-one-node-to-three. If the store is not this node's, give this node a --storage.path of its own"
    }
}
