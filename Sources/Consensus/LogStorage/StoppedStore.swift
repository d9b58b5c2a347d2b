import Glibc
public import RaftCore
import SystemIO
import WireFormat

/// The locked storage directory of a stopped node. No node can start there while this value exists.
public struct StoppedStore {
    private let folder: LockedFolder

    private static let maximumKeptStores = 1_000

    /// Creates the directory if it is missing.
    ///
    /// - Throws: `LogStorageError.locked` while a node runs there.
    public init(path: String) throws(LogStorageError) { folder = try LockedFolder(path) }

    /// Checks and reads the store, whichever member it belongs to. Nil when there is none.
    public func read() throws(LogStorageError) -> (cluster: String, member: String, state: RecoveredState)? {
        guard try folder.exists(folder.storeFile) else { return nil }
        let (row, held) = try StoreOpening(folder: folder, cluster: "", member: "", checksNames: false).check()
        return (row.clusterName, row.memberName, held)
    }

    /// Replaces the store by one that holds only a snapshot. The switch is a single rename, so a killed process leaves either the old store
    /// or the new one.
    ///
    /// Call `read` first, so that any unfinished transaction in the old store is rolled back.
    ///
    /// - Returns: the directory that keeps the old store; nil when there was none.
    public func replace(with snapshot: Snapshot, cluster: String, member: Membership.Member) throws(LogStorageError) -> String? {
        let write = StorageWrite(
            number: WriteNumber(1), hardState: HardState(term: snapshot.position.term),
            snapshot: SnapshotWrite(snapshot: snapshot, log: .replace))
        try StoreOpening(folder: folder, cluster: cluster, member: member.name).prepare(incarnation: member.id, writes: [write])
        try giveToOwner(folder.newStoreFile)
        let kept = try keepOldStore()
        // Remove the old store's journal, because SQLite would otherwise replay it into the new store.
        try folder.remove(folder.journalFile)
        try folder.synchronize()
        try folder.rename(folder.newStoreFile, to: folder.storeFile)
        try folder.synchronize()
        return kept
    }

    /// Keeps the old store in a new directory `before-recovery-N`. It uses hard links, which need no space and also work for an unreadable
    /// file.
    private func keepOldStore() throws(LogStorageError) -> String? {
        guard try folder.exists(folder.storeFile) else { return nil }
        let prefix = folder.path + (folder.path.hasSuffix("/") ? "" : "/") + "before-recovery-"
        guard let number = (1...Self.maximumKeptStores).first(where: { unsafe access(prefix + String($0), F_OK) != 0 }) else {
            throw .cannotWrite(file: folder.path, reason: "it keeps \(Self.maximumKeptStores) old stores already")
        }
        let kept = try LockedFolder(prefix + String(number))
        try giveToOwner(kept.path)
        for (file, name) in [(folder.journalFile, kept.journalFile), (folder.storeFile, kept.storeFile)] {
            guard unsafe link(file, name) == 0 || errno == ENOENT else { throw .cannotWrite(file: name, reason: fileReason(errno)) }
        }
        try kept.synchronize()
        return kept.path
    }

    /// If this process runs as root, changes a file's owner to the user that the node will run as. That user is the owner of the old store,
    /// or the owner of the directory if there is no store.
    public func giveToOwner(_ file: String) throws(LogStorageError) {
        guard geteuid() == 0 else { return }
        var owner = stat()
        guard unsafe stat(folder.storeFile, &owner) == 0 || stat(folder.path, &owner) == 0,
            unsafe owner.st_uid == 0 || lchown(file, owner.st_uid, owner.st_gid) == 0
        else { throw .cannotWrite(file: file, reason: fileReason(errno)) }
    }
}
