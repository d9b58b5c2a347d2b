import Foundation
import Synchronization
import SystemIO

/// A directory on disk that one process at a time can lock.
///
/// The lock is on the directory itself, not on a lock file. So a start that fails, for example on a damaged store, leaves no extra file in
/// the directory. The lock is released when the process exits.
final class LockedFolder: StoreFolder {
    let path: String
    /// The directory's file descriptor, or -1 once it is released.
    private let descriptor: Atomic<Int32>

    /// Creates the directory if it is missing, and locks it.
    ///
    /// - Parameter synchronizeParent: syncs a directory's parent, so that the directory's entry is durable.
    /// - Throws: `LogStorageError.cannotOpen`, `LogStorageError.locked`, or `LogStorageError.cannotWrite` if a sync fails.
    init(
        _ path: String, synchronizeParent: (String) throws(LogStorageError) -> Void = LockedFolder.synchronizeParent
    ) throws(LogStorageError) {
        self.path = path
        try SQLiteVersion.check(file: LockedFolder.storeFile(in: path))
        try LockedFolder.create(path, synchronizeParent)
        let opened = unsafe open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard opened >= 0 else { throw .cannotOpen(file: path, reason: fileReason(errno)) }
        descriptor = Atomic(opened)
        guard flock(opened, LOCK_EX | LOCK_NB) == 0 else {
            throw errno == EWOULDBLOCK ? .locked(folder: path) : .cannotOpen(file: path, reason: fileReason(errno))
        }
    }

    deinit { release() }

    func release() {
        let held = descriptor.exchange(-1, ordering: .acquiringAndReleasing)
        guard held >= 0 else { return }
        // Unlock explicitly. Closing is not enough, because a child that is being spawned shares the descriptor until it calls `exec`.
        flock(held, LOCK_UN)
        close(held)
    }

    func synchronize() throws(LogStorageError) {
        guard fsync(descriptor.load(ordering: .acquiring)) == 0 else { throw .cannotWrite(file: path, reason: fileReason(errno)) }
    }

    func exists(_ file: String) throws(LogStorageError) -> Bool {
        var status = stat()
        guard unsafe lstat(file, &status) == 0 else {
            guard errno == ENOENT else { throw .cannotOpen(file: file, reason: fileReason(errno)) }
            return false
        }
        // Refuse anything but a regular file, because opening a named pipe would block.
        if unsafe stat(file, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
            throw .cannotOpen(file: file, reason: "it is not a regular file")
        }
        return true
    }

    func bytes(of file: String) -> UInt64 {
        var status = stat()
        return unsafe stat(file, &status) == 0 ? UInt64(max(0, status.st_size)) : 0
    }

    func identity(of file: String) -> FileIdentity? {
        var status = stat()
        guard unsafe stat(file, &status) == 0 else { return nil }
        return FileIdentity(device: UInt64(status.st_dev), number: UInt64(status.st_ino))
    }

    func firstByte(of file: String) throws(LogStorageError) -> UInt8? {
        let opened = unsafe open(file, O_RDONLY | O_CLOEXEC)
        guard opened >= 0 else { throw .cannotOpen(file: file, reason: fileReason(errno)) }
        defer { close(opened) }
        var first: UInt8 = 0
        let count = unsafe read(opened, &first, 1)
        guard count >= 0 else { throw .cannotOpen(file: file, reason: fileReason(errno)) }
        return count == 1 ? first : nil
    }

    func checkWritable(_ file: String) throws(LogStorageError) {
        guard unsafe access(file, W_OK) == 0 else { throw .cannotWrite(file: file, reason: fileReason(errno)) }
    }

    func makePrivate(_ file: String) throws(LogStorageError) {
        let opened = unsafe open(file, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw .cannotWrite(file: file, reason: fileReason(errno)) }
        // Ignore a failure. If another user owns the file, this process may write to it but cannot change its mode.
        fchmod(opened, 0o600)
        close(opened)
    }

    func remove(_ file: String) throws(LogStorageError) {
        guard unsafe unlink(file) == 0 || errno == ENOENT else { throw .cannotWrite(file: file, reason: fileReason(errno)) }
    }

    func rename(_ file: String, to name: String) throws(LogStorageError) {
        guard unsafe Foundation.rename(file, name) == 0 else { throw .cannotWrite(file: name, reason: fileReason(errno)) }
    }

    /// Creates a directory with its missing parents, and makes each new directory durable by syncing the directory that contains it.
    ///
    /// Until a store exists, directories that were already there are synced too, because an earlier start may have created them and been
    /// killed before the sync.
    private static func create(_ path: String, _ synchronizeParent: (String) throws(LogStorageError) -> Void) throws(LogStorageError) {
        let folders = folders(upTo: path)
        let missing = folders.filter { unsafe access($0, F_OK) != 0 }
        for folder in missing.reversed() {
            guard unsafe mkdir(folder, 0o700) == 0 || errno == EEXIST else { throw .cannotOpen(file: folder, reason: fileReason(errno)) }
        }
        guard unsafe access(storeFile(in: path), F_OK) != 0 else { return }
        for folder in folders {
            do {
                try synchronizeParent(folder)
            } catch .cannotOpen where !missing.contains(folder) {
                // The parent belongs to another user and is unreadable, so this program cannot have created the directory. Skip the sync.
            }
        }
    }

    /// The directory at `path` and its ancestors, innermost first. The root is left out, and so is the working directory of a relative
    /// path.
    static func folders(upTo path: String) -> [String] {
        let names = path.split(separator: "/")
        let root = path.hasPrefix("/") ? "/" : ""
        return names.indices.reversed().map { root + names[...$0].joined(separator: "/") }
    }

    static func synchronizeParent(of path: String) throws(LogStorageError) {
        let parent = unsafe open(path + "/..", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard parent >= 0 else { throw .cannotOpen(file: path, reason: fileReason(errno)) }
        defer { close(parent) }
        // EROFS and EINVAL are harmless: a read-only file system, or one such as autofs, has nothing to sync.
        guard fsync(parent) == 0 || errno == EROFS || errno == EINVAL else { throw .cannotWrite(file: path, reason: fileReason(errno)) }
    }
}
